internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import Scheduler
internal import ToolSupport
internal import TransitionGraph
internal import XMLTree

/// A CIB from Lockstep or Pacemaker, with what the scheduler concludes from it.
struct ObservedCIB {
    let document: CIBDocument
    let facts: ControllerFacts
    let status: ClusterStatus
    private let input: SchedulerInput

    init(_ document: CIBDocument, at now: WallTime, facts: ControllerFacts = ControllerFacts()) {
        self.document = document
        self.facts = facts
        let clock = CivilClock(local: now)
        input = SchedulerInput(cib: ClusterPicture(document, facts).schedulerCIB(at: clock), at: clock)
        status = readClusterStatus(input)
    }

    var now: WallTime { input.now }
    var propertySets: [XMLElement] { document.configuration.child("crm_config")?.children ?? [] }
    var isInMaintenance: Bool { status.summary.options.isInMaintenance }
    var members: [NodeCondition] { status.nodes.filter { $0.kind == .member } }
    var tickets: [XMLElement] { document.status.child("tickets")?.children ?? [] }

    func option(_ name: String) -> String? { propertySets.flatMap(\.children).first { $0["name"] == name }?["value"] }

    /// Returns the transient attributes, except those that describe the daemons or that ask for a shutdown or fencing.
    ///
    /// - Parameter rebooted: The IDs of nodes whose attributes are no longer valid.
    func transientAttributes(except rebooted: Set<String>) -> [(node: String, name: String, value: String)] {
        members.filter { !rebooted.contains($0.id) }.flatMap { node in
            let attributes = document.recordedNode(id: node.id)?.attributes ?? RecordedAttributes()
            return attributes.compactMap { each -> (node: String, name: String, value: String)? in
                guard !each.isUtilization, let value = each.value, !value.isEmpty,
                    !["#feature-set", "shutdown", "terminate"].contains(each.name)
                else { return nil }
                return (node.name, each.name, value)
            }
        }
    }

    /// The settings that make it unsafe to restart a daemon in maintenance mode.
    var maintenanceObstacles: [String] {
        var errors: [String] = []
        let sets = propertySets.filter { $0.children.contains { $0["name"] == "maintenance-mode" } }
        if sets.count > 1 || sets.first?.child("rule") != nil {
            errors.append("maintenance-mode is set more than once or depends on a rule. Remove those settings.")
        }
        if Bool(flagText: option("enable-startup-probes") ?? "") == false {
            errors.append("enable-startup-probes is false, so running resources would not be found. Set it to true.")
        }
        return errors
    }

    // MARK: - Verification

    /// What the cluster is still waiting for, or `nil` if all nodes are online and have probed all resources.
    var unfinishedWork: String? {
        if let node = members.first(where: { !$0.isOnline || $0.isPending || $0.isUnclean }) {
            return "\(node.name) is not online"
        }
        if status.controller == nil || !status.summary.isQuorate { return "the cluster has no DC or no quorum" }
        if let busy = status.instances.first(where: { $0.pending != nil }) { return "\(busy.id) is busy" }
        // The DC is busy until it has verified what a node has reported.
        let probe = schedule(input).graph.actions.first {
            $0.operationKey.hasSuffix("_monitor_0") && $0[UnverifiedHistory.probeAttribute] == nil
        }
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
    func differences(from before: ObservedCIB, rebooted: Set<String>) -> [String] {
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
    var agent: AgentName? { if case .primitive(let agent) = kind { agent } else { nil } }
}
