internal import CIB
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import Scheduler
internal import XMLTree

/// The temporary settings that make it safe to stop a node's daemon: standby for the node, or maintenance mode.
///
/// Maintenance mode applies to the whole cluster. Otherwise the resources on other nodes would be stopped if they
/// depend on one whose daemon is away.
struct UpgradeHold {
    let node: String
    let drains: Bool
    /// The CIB without these settings.
    let original: ObservedCIB

    private static let prefix = "lockstep-rolling-upgrade"

    func apply(to draft: inout ConfigurationDraft) throws(CommandFailure) {
        if drains { return try draft.setValue("standby", "on", in: "instance_attributes", ofNode: node) }
        try setMaintenanceMode("true", in: &draft)
        pin(in: &draft)
    }

    /// Restores standby or maintenance mode to what the administrator had set.
    func release(in draft: inout ConfigurationDraft) throws(CommandFailure) {
        guard drains else { return try setMaintenanceMode(original.option("maintenance-mode"), in: &draft) }
        guard draft.nodeNames.contains(node) else { return }
        let entry = try ConfigurationDraft(original.document).requireNode(node)
        let value = entry.values(in: "instance_attributes").first { $0.name == "standby" }?.value
        try draft.setValue("standby", value, in: "instance_attributes", ofNode: node)
        // `apply` may have had to create the attribute set.
        _ = draft.configuration.editDescendant("node", id: entry.id ?? "") {
            $0.removeChildren { $0.children.isEmpty && entry.childIndex($0.name, id: $0.id) == nil }
        }
    }

    /// Fence devices stop with the daemon. Everything stays in place until they have started on the same node again,
    /// because the scheduler would otherwise move resources without stickiness to balance the nodes.
    private func pin(in draft: inout ConfigurationDraft) {
        Self.unpin(in: &draft)
        let devices = original.instances(on: node).filter(\.isFenceDevice)
        guard !devices.isEmpty else { return }
        let locations = devices.filter { draft.resource($0.id) != nil }.map {
            XMLElement("rsc_location", ["id": "\(Self.prefix)-on-\($0.id)", "rsc": $0.id, "node": node, "score": "1"])
        }
        let stickiness = XMLElement(
            "nvpair", ["id": "\(Self.prefix)-stickiness", "name": "resource-stickiness", "value": "INFINITY"])
        let defaults = XMLElement("meta_attributes", ["id": Self.prefix, "score": "INFINITY"], children: [stickiness])
        draft.configuration.withChild("constraints") { $0.children += locations }
        draft.configuration.withChild("rsc_defaults") { $0.children.append(defaults) }
    }

    /// Removes the settings that keep resources in place after `release`.
    static func unpin(in draft: inout ConfigurationDraft) {
        for name in ["constraints", "rsc_defaults"] where draft.configuration.child(name) != nil {
            draft.configuration.withChild(name) { $0.removeChildren { $0.id?.hasPrefix(prefix) == true } }
        }
    }

    private func setMaintenanceMode(_ value: String?, in draft: inout ConfigurationDraft) throws(CommandFailure) {
        let name = "maintenance-mode"
        guard draft.clusterOption(name) != value else { return }
        guard let value else { return try draft.removeOptions([name], from: .clusterOptions) }
        let set = original.propertySets.first { $0.children.contains { $0["name"] == name } }
        let pair = XMLElement("nvpair", ["name": name, "value": value])
        try draft.mergeOptions(
            XMLElement("cluster_property_set", ["id": set?.id], children: [pair]), into: .clusterOptions)
    }
}

extension ObservedCIB {
    func instances(on node: String) -> [ResourceCondition] {
        status.instances.filter { $0.places.contains { $0.node == node } }
    }

    /// Returns this CIB as it would be after a change to its configuration.
    func changed(by change: (inout ConfigurationDraft) throws -> Void) throws -> ObservedCIB {
        var draft = ConfigurationDraft(document)
        try change(&draft)
        var root = document.root
        root.withChild("configuration") { $0 = draft.configuration }
        return ObservedCIB(try CIBDocument(root), at: now)
    }
}
