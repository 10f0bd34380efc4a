internal import APIMessages
internal import Agents
internal import NetworkConditions
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Collects the reasons why restarting the daemon on one node would interrupt a service.
struct UpgradeChecks {
    private let node: String
    /// Problems that prevent the restart.
    private(set) var errors: [String] = []
    /// Problems that `--force` accepts.
    private(set) var risks: [String] = []

    init(node: String) { self.node = node }

    func problems(forces: Bool) -> [String] { errors + (forces ? [] : risks) }

    /// - Parameters:
    ///   - remaining: The votes that the cluster has without the node.
    ///   - needed: The votes that quorum requires.
    mutating func checkQuorum(remaining: Int, needed: Int) {
        guard remaining < needed else { return }
        risks.append(
            "the cluster would lose quorum without \(node) (\(remaining) of the \(needed) votes that it needs). Add a "
                + "node or a quorum device, or set two_node in corosync.conf.")
    }

    /// Checks that the other members can reach each other without the node.
    mutating func checkRelaying(_ activity: NodeStatus) {
        guard let dependence = activity.network?.dependence(of: activity.members, on: [node]) else { return }
        risks.append("\(dependence). Repair the network first; to see its faults, run: lockstep cluster network")
    }

    /// Checks that the node's resources can keep running without its daemon.
    mutating func checkInPlace(_ cib: ObservedCIB) {
        errors += cib.maintenanceObstacles
        for instance in cib.instances(on: node) {
            if instance.agent?.provider == "pacemaker", instance.agent?.type == "remote" {
                errors.append(
                    "\(node) connects to the remote or guest node \(instance.id), and that connection cannot be "
                        + "restored in maintenance mode. Use --drain.")
            } else if instance.agent?.type == "AMFComponent" {
                errors.append("the AMF component \(instance.name) would exit with the daemon on \(node). Use --drain.")
            }
        }
        if cib.members.count == 1, cib.tickets.contains(where: { $0["granted"] == "true" }) {
            risks.append("\(node) is the only node, so its tickets would have to be granted again.")
        }
    }

    /// Checks that other nodes can take over the node's resources.
    mutating func checkDrain(_ cib: ObservedCIB) throws {
        let unmanaged = cib.instances(on: node).filter { !$0.isManaged && !$0.isFenceDevice }.map(\.name)
        guard unmanaged.isEmpty else {
            return errors.append(
                "\(list(unmanaged, last: "and")) cannot move off \(node) while unmanaged or in maintenance mode.")
        }
        let hold = UpgradeHold(node: node, drains: true, original: cib)
        let actions = try cib.changed { try hold.apply(to: &$0) }.lockstepActions
        func targets(_ verbs: String...) -> Set<String> {
            Set(actions.filter { verbs.contains($0["action"] ?? "") }.compactMap { $0["resource"] })
        }
        let (stopped, demoted, promoted) = (targets("stop"), targets("stop", "demote"), targets("promote"))
        for (id, instances) in cib.instancesByResource.sorted(by: { $0.key < $1.key }) {
            let active = instances.filter { $0.isActive && !$0.isFenceDevice }
            let primaries = active.filter { $0.role == .promoted }.map(\.id)
            if !active.isEmpty, stopped.isSuperset(of: active.map(\.id)) {
                risks.append("\(id) would stop while \(node) is drained, because no other node can run it.")
            } else if !primaries.isEmpty, demoted.isSuperset(of: primaries),
                promoted.isDisjoint(with: instances.map(\.id))
            {
                risks.append("no instance of \(id) could be promoted while \(node) is drained.")
            }
        }
    }

    mutating func checkInstallation(_ facts: NodeFacts, id: String) {
        if let error = facts.startError(on: node) { errors.append(error) }
        if facts[.nodeID] != [id] {
            errors.append("the host that answers as \(node) does not have node ID \(id). Check its name resolution.")
        }
    }

    /// Checks for programs that do not survive a restart of the daemon.
    mutating func checkClients(_ facts: NodeFacts, isDrained: Bool) {
        let remedy = isDrained ? "Stop them first." : "Stop them first, or use --drain if they are resources."
        if facts.usesDLM {
            errors.append("DLM and its users on \(node) do not survive a restart of the daemon. \(remedy)")
        }
        risks += facts.clientGroups.filter { !$0.hasPrefix("dlm:") }.map {
            "the programs in the process group \($0) on \(node) would lose their connection. \(remedy)"
        }
        if !facts[.aisClient].isEmpty {
            risks.append("programs on \(node) would lose their locks and other AIS services. \(remedy)")
        }
        if isDrained { return }
        errors += facts.killModeErrors(on: node)
        risks += facts.affectedUnits.map { "systemd would restart \($0) on \(node) with lockstepd. Use --drain." }
        risks += facts[.disklessSBD].map { _ in "diskless SBD could reset \(node) during the restart. Use --drain." }
    }
}

extension NodeFacts {
    /// Why `lockstepd --check` has failed, or `nil` if it has succeeded.
    func startError(on node: String) -> String? {
        self[.rejection].first.map { "the installed lockstepd cannot start on \(node): \($0)" }
    }
}
