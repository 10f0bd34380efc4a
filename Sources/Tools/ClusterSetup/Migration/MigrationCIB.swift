internal import CIB
internal import ClusterTypes
internal import Scheduler
internal import ToolReports
internal import TransitionGraph
internal import XMLTree

/// A CIB from either cluster stack, and the documents that a migration derives from it.
struct MigrationCIB {
    /// The ID of an empty property set that identifies a staging CIB.
    private static let stagingMark = "migration-in-progress"

    let document: CIBDocument
    let status: ClusterStatus
    private let input: SchedulerInput

    init(_ document: CIBDocument, at now: WallTime) {
        self.document = document
        var input = SchedulerInput(
            cib: NormalizedConfiguration(document).snapshot(of: document), now: now, options: SchedulerOptions())
        input.utcOffset = TimeText.local.offset(now.seconds)
        self.input = input
        status = readClusterStatus(input)
    }

    var propertySets: [XMLElement] { document.configuration.child("crm_config")?.children ?? [] }
    var isStaging: Bool { propertySets.contains { $0.id == Self.stagingMark } }
    var isInMaintenance: Bool { status.summary.options.isInMaintenance }
    var members: [NodeCondition] { status.nodes.filter { $0.kind == .member } }
    var tickets: [XMLElement] { document.status.child("tickets")?.children ?? [] }

    func option(_ name: String) -> String? { propertySets.flatMap(\.children).first { $0["name"] == name }?["value"] }

    // MARK: - What is carried over

    /// Returns the CIB with which `stack` starts. It has no resources except fence devices, and fencing is disabled.
    ///
    /// Without resources, nothing is probed before the transient attributes are back; some agents would report a
    /// failure. The fence devices start where they ran before, because they count when resources are balanced.
    func staging(for stack: ClusterStack) -> XMLElement {
        let options = [
            ("stonith-enabled", "false"), ("no-quorum-policy", "ignore"), ("stop-orphan-resources", "false"),
            ("symmetric-cluster", "false"), ("enable-acl", option("enable-acl") ?? "false"), ("dc-deadtime", "5s"),
        ].map { XMLElement("nvpair", ["id": "cib-bootstrap-options-\($0)", "name": $0, "value": $1]) }
        let sets = [
            XMLElement("cluster_property_set", ["id": "cib-bootstrap-options"], children: options),
            XMLElement("cluster_property_set", ["id": Self.stagingMark]),
        ]
        let devices = standaloneFenceDevices
        let locations = devices.map { device, node in
            let id = device.id ?? ""
            return XMLElement(
                "rsc_location", ["id": "\(Self.stagingMark)-\(id)", "rsc": id, "node": node, "score": "INFINITY"])
        }
        let sections = [
            XMLElement("crm_config", children: sets),
            XMLElement("nodes", children: members.map { XMLElement("node", ["id": $0.id, "uname": $0.name]) }),
            XMLElement("resources", children: devices.map(\.device)), XMLElement("constraints", children: locations),
        ]
        var root = document.storageForm
        root.children = [XMLElement("configuration", children: sections)]
        for name in ["dc-uuid", "have-quorum", "no-quorum-panic"] { root[name] = nil }
        // Pacemaker refuses a feature set that is newer than its own, and fills in a missing one.
        root["crm_feature_set"] = stack == .lockstep ? CIBDocument.featureSet : nil
        return root
    }

    /// The running fence devices that are valid without the rest of the configuration, with their nodes.
    private var standaloneFenceDevices: [(device: XMLElement, node: String)] {
        (document.section(.resources)?.children("primitive") ?? []).compactMap { primitive in
            var device = primitive
            device.removeChildren { !["instance_attributes", "operations"].contains($0.name) }
            var hasReferences = false
            device.forEachDescendant { if $0["id-ref"] != nil { hasReferences = true } }
            guard device["class"] == "stonith", !hasReferences,
                let place = status.resources(named: device.id ?? "").first?.places.first
            else { return nil }
            return (device, place.node)
        }
    }

    /// Returns the transient attributes, except those that describe the daemons or that ask for a shutdown or fencing.
    ///
    /// - Parameter rebooted: The IDs of nodes whose attributes are no longer valid.
    func transientAttributes(except rebooted: Set<String>) -> [(node: String, name: String, value: String)] {
        members.filter { !rebooted.contains($0.id) }.flatMap { node in
            let state = document.status.children("node_state").first { $0.id == node.id }
            let sets = state?.child("transient_attributes")?.children("instance_attributes") ?? []
            return sets.flatMap(\.children).compactMap { pair -> (node: String, name: String, value: String)? in
                guard let name = pair["name"], let value = pair["value"], !value.isEmpty,
                    !["#feature-set", "shutdown", "terminate"].contains(name)
                else { return nil }
                return (node.name, name, value)
            }
        }
    }

    /// Returns the tickets that a cluster would still have: none if all nodes have rebooted, and none whose booth lease
    /// has expired. Another site may hold those by now.
    func validTickets(rebooted: Set<String>) -> [XMLElement] {
        if members.allSatisfy({ rebooted.contains($0.id) }) { return [] }
        return tickets.filter { Int64($0["expires"] ?? "") ?? .max > input.now.seconds }
    }

    /// Returns the whole CIB with new values for options that it already has.
    func replacingOptions(_ values: [String: String]) -> XMLElement {
        var sets = propertySets
        for set in sets.indices {
            for (index, pair) in sets[set].children.enumerated() {
                if let value = values[pair["name"] ?? ""] { sets[set].children[index]["value"] = value }
            }
        }
        var root = document.root
        root.withChild("configuration") { $0.withChild("crm_config") { $0.children = sets } }
        return root
    }

    /// Returns this CIB with the configuration and ticket changes that were made in `live` since it was saved.
    func updated(from live: MigrationCIB) throws(CIBFailure) -> CIBDocument {
        var root = live.document.root
        root.withChild("status") { status in
            status = document.status
            let unchanged = tickets.filter { saved in !live.tickets.contains { $0.id == saved.id } }
            status.withChild("tickets") { $0.children = unchanged + live.tickets }
        }
        return try CIBDocument(root)
    }

    // MARK: - Verification

    /// What the cluster is still waiting for, or `nil` if all nodes are online and have probed all resources.
    var unfinishedWork: String? {
        if let node = members.first(where: { !$0.isOnline || $0.isPending || $0.isUnclean }) {
            return "\(node.name) is not online"
        }
        if status.controller == nil || !status.summary.isQuorate { return "the cluster has no DC or no quorum" }
        if let busy = status.instances.first(where: { $0.pending != nil }) { return "\(busy.id) is busy" }
        let probe = schedule(input).graph.actions.first { $0.operationKey.hasSuffix("_monitor_0") }
        return probe.map { "\($0.operationKey) has not run on \($0.node ?? "a node")" }
    }

    /// What Lockstep's scheduler would do, in the format of `crm_simulate --output-as=xml`.
    var lockstepActions: [XMLElement] { schedule(input).summary.elements }

    /// Describes the planned actions that affect a service or a node. Actions on fence devices affect neither.
    func disruptions(among actions: [XMLElement]) -> [String] {
        let devices = Set(status.instances.filter(\.isFenceDevice).map { baseName($0.id) })
        return actions.compactMap { action in
            let node = (action["node"] ?? action["source"] ?? action["dest"]).map { " on \($0)" } ?? ""
            let reason = action["reason"].map { " (\($0))" } ?? ""
            if action.name == "node_action" { return (action["task"] ?? "").lowercased() + node + reason }
            guard action.name == "rsc_action", action["blocked"] == nil, let verb = action["action"], verb != "leave",
                let resource = action["resource"].map(baseName), !devices.contains(resource)
            else { return nil }
            return "\(verb) \(resource)\(node)\(reason)"
        }
    }

    /// Describes how the state of the resources differs from that in `before`. What ran on the nodes with the IDs in
    /// `rebooted` is expected to be gone.
    func differences(from before: MigrationCIB, rebooted: Set<String>) -> [String] {
        let (old, new) = (before.roles(except: rebooted), roles(except: rebooted))
        return old.subtracting(new).sorted().map { "no longer found: \($0)" }
            + new.subtracting(old).sorted().map { "newly found: \($0)" }
            + Set(failures).subtracting(before.failures).sorted()
    }

    var failures: [String] { status.failures.map { "\($0.key) failed on \($0.node)" } }

    private func roles(except nodes: Set<String>) -> Set<String> {
        Set(
            status.instances.filter { !$0.isFenceDevice && !$0.isOrphaned }.flatMap { instance in
                instance.places.filter { !nodes.contains($0.id) }.map {
                    "\(baseName(instance.id)) (\(instance.role)) on \($0.node)"
                }
            })
    }

    /// Returns the agents of the resources that are active on a node, as `CLASS[:PROVIDER]:TYPE`.
    func activeAgents(onNode id: String) -> [String] {
        let active = status.instances.filter { $0.places.contains { $0.id == id } }.compactMap(\.agent)
        return Set(active.map { [$0.standard, $0.provider, $0.type].compactMap(\.self).joined(separator: ":") })
            .sorted()
    }
}

extension ResourceCondition {
    fileprivate var agent: AgentName? { if case .primitive(let agent) = kind { agent } else { nil } }
    fileprivate var isFenceDevice: Bool { agent?.standard == "stonith" }
}
