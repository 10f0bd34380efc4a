internal import Basics
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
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

    private static let prefix = OperationalState.upgradePrefix

    func apply(to draft: inout ConfigurationDraft) throws(CommandFailure) {
        try begin(in: &draft)
        if !drains { pin(in: &draft) }
    }

    /// Restores standby or maintenance mode to what the administrator had set, unless it has been changed since.
    func release(in draft: inout ConfigurationDraft) throws(CommandFailure) {
        var held = ConfigurationDraft(original.document)
        try begin(in: &held)
        draft.configuration =
            ThreeWayMerge(from: held.configuration, to: held.base.configuration, onto: draft.configuration).result
    }

    /// Whether the node is in standby, or the cluster in maintenance mode.
    func isInEffect(in document: CIBDocument) -> Bool {
        let draft = ConfigurationDraft(document)
        let value =
            drains
            ? (try? draft.requireNode(node))?.values(in: "instance_attributes").first { $0.name == "standby" }?.value
            : draft.clusterOption("maintenance-mode")
        return Bool(flagText: value ?? "") == true
    }

    private func begin(in draft: inout ConfigurationDraft) throws(CommandFailure) {
        if drains { return try draft.setValue("standby", "on", in: "instance_attributes", ofNode: node) }
        let name = "maintenance-mode"
        guard draft.clusterOption(name) != "true" else { return }
        let set = original.propertySets.first { $0.children.contains { $0["name"] == name } }
        let pair = XMLElement("nvpair", ["name": name, "value": "true"])
        try draft.mergeOptions(
            XMLElement("cluster_property_set", ["id": set?.id], children: [pair]), into: .clusterOptions)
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
}

extension ObservedCIB {
    func instances(on node: String) -> [ResourceCondition] {
        status.instances.filter { $0.places.contains { $0.node == node } }
    }

    /// Returns the transient attributes that a node had in `saved`, and that it lacks or that differ now.
    ///
    /// - Parameter keepsValues: Whether the current values are newer than the saved ones. Just after a restart they are
    ///   not, because they come from probes that ran without the saved values.
    func attributesToRestore(on node: String, from saved: ObservedCIB, keepsValues: Bool) -> [(
        name: String, value: String
    )] {
        func set(_ cib: ObservedCIB) -> XMLElement {
            let pairs = cib.transientAttributes(except: []).filter { $0.node == node }
            return XMLElement(
                "instance_attributes",
                children: pairs.map { XMLElement("nvpair", ["name": $0.name, "value": $0.value]) })
        }
        let present = set(self)
        // The restart erased all attributes.
        let base = keepsValues ? XMLElement("instance_attributes") : present
        return ThreeWayMerge(from: base, to: set(saved), onto: present).result.children
            .filter { !present.children.contains($0) }.map { ($0["name"] ?? "", $0["value"] ?? "") }
    }

    /// Returns this CIB as it would be after a change to its configuration.
    func changed(by change: (inout ConfigurationDraft) throws -> Void) throws -> ObservedCIB {
        var draft = ConfigurationDraft(document)
        try change(&draft)
        var root = document.root
        root.withChild("configuration") { $0 = draft.configuration }
        return ObservedCIB(try CIBDocument(root), at: now, facts: facts)
    }
}
