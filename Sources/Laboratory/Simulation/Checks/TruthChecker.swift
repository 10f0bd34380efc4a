internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import ResourceManager
internal import Scheduler
internal import XMLTree

/// Checks that a quiet cluster tells the truth: the status shows what the hosts really run, and they run it with the
/// configured parameters. It must also have nothing left to do.
///
/// It compares only present states, so it does not depend on how the cluster got there.
final class TruthChecker {
    /// Long enough for every monitor to run twice, so that it can notice a difference and report it.
    private static let quietTime = Duration.seconds(7)

    private unowned let cluster: SimulatedCluster
    /// The resources whose history the operator has cleared while they were deleted. That tells the cluster to leave
    /// them running.
    private var released: Set<String> = []

    init(_ cluster: SimulatedCluster) { self.cluster = cluster }

    /// Notes a cleanup or refresh of one resource, or of all if it is `nil`, on a host with this CIB.
    func historyCleared(of resource: String?, in document: CIBDocument) {
        let names = resource.map { [$0] } ?? cluster.nodes.flatMap(\.machine.active)
        released.formUnion(names.filter { document.section(.resources)?.firstDescendant(id: $0) == nil })
    }

    /// Waits until the cluster is quiet, and then checks it. Returns `false` if it was not quiet within `limit`.
    @discardableResult
    func checkWhenQuiet(within limit: Duration) -> Bool {
        var (version, since) = (idleVersion, cluster.now)
        let isQuiet = cluster.advance(by: .milliseconds(250), atMost: limit + Self.quietTime) {
            if case let present = idleVersion, present == nil || present != version {
                (version, since) = (present, cluster.now)
            }
            return cluster.now - since >= Self.quietTime
        }
        guard isQuiet, let document = cluster.nodes[0].manager?.core.document else { return false }
        let status = readClusterStatus(SchedulerInput(cib: document.root, now: cluster.wallTime(on: 0)))
        let lies = cluster.nodes.indices.flatMap { self.lies(about: $0, in: status) }
        if !lies.isEmpty { cluster.trace(0, "has this CIB:\n\(document.root.formatted())") }
        cluster.violations += lies.map { Violation(.truth, at: cluster.now, $0) }
        if lies.isEmpty { checkThatNothingIsDue() }
        return true
    }

    /// Makes the DC run the scheduler once more. Whatever that starts or stops, it should have done without being asked.
    private func checkThatNothingIsDue() {
        guard cluster.nodes.allSatisfy({ $0.manager?.core.status.retries.isEmpty == true }) else { return }
        func counts() -> [Int] { cluster.nodes.map(\.machine.actions.count) }
        let before = counts()
        for node in cluster.nodes.indices { cluster.scheduleForManager(node, .input(.timerFired(.recheck))) }
        cluster.advance(to: cluster.now + .milliseconds(100))
        cluster.advance(by: .milliseconds(100), atMost: .seconds(2)) { idleVersion != nil }
        guard counts() != before else { return }
        cluster.violations.append(Violation(.truth, at: cluster.now, "the DC was idle, although an action was due"))
    }

    /// Refreshes a healthy resource on one node of a cluster without failures. That must not restart it.
    func checkThatRefreshIsHarmless(client: OperatorClient) {
        var generator = SeededGenerator(seed: cluster.options.seed ^ 0x7265_6672)
        let (resource, node) = (generator.pick(cluster.resources), generator.below(cluster.nodes.count))
        guard cluster.site?.hasGuests == true, resource != MachineState.replicated else { return }
        func counts() -> [Int?] { cluster.nodes.map { $0.machine.actions.countsByResource[resource] } }
        let before = counts()
        cluster.trace(node, "operator refreshes \(resource)")
        client.send(.refresh(resource: resource, node: cluster.name(node)), to: node)
        cluster.advance(to: cluster.now + .seconds(1))
        guard counts() != before else { return }
        let text = "a refresh on \(cluster.name(node)) has disturbed \(resource)"
        cluster.violations.append(Violation(.restraint, at: cluster.now, text))
    }

    /// The version of the CIB, if all hosts are members that have it and nothing is in progress.
    private var idleVersion: CIBVersion? {
        let version = cluster.nodes[0].manager?.core.document.version
        let isIdle = cluster.nodes.allSatisfy { host in
            guard let status = host.manager?.core.status, host.machine.actions.isEmpty else { return false }
            return status.activity == .idle && status.cibVersion == version
                && status.memberNodes.count == cluster.nodes.count
        }
        return isIdle ? version : nil
    }

    private func lies(about node: Int, in status: ClusterStatus) -> [String] {
        let (name, machine) = (cluster.name(node), cluster.nodes[node].machine)
        let shown = status.instances.filter { $0.places.contains { $0.node == name } }
        var lies: [String] = []
        for resource in machine.active where !released.contains(resource) {
            // Its monitor has the new parameters, in case the administrator has applied them by hand.
            let isOutdated = status.instances.contains {
                $0.name == resource && !$0.isManaged
                    && machine.parameters[resource] != [Self.parameter(in: $0.definition)]
            }
            let isDoubted = status.heldBack.contains { $0.name == resource && $0.node == name }
            if !isOutdated, !isDoubted, !shown.contains(where: { $0.name == resource }) {
                lies.append("\(resource) runs on \(name), but the status does not show it there")
            }
        }
        // The status marks a node that awaits fencing as unclean, and keeps showing whatever may run there.
        if status.nodes.contains(where: { $0.name == name && $0.isUnclean }) { return lies }
        // Nothing monitors or restarts a resource in maintenance mode, or one that has been deleted.
        for resource in shown where !resource.isInMaintenance && !resource.isOrphaned && !resource.hasFailed {
            let id = resource.name
            guard id != "fence", !status.summary.options.isInMaintenance else { continue }
            // Neither can an agent that cannot be launched. The status says so, and shows what was last known.
            let lacksAgent = status.failures.contains {
                $0.status == .notInstalled && $0.node == name && $0.name.resource == id
            }
            if resource.isBlocked, lacksAgent { continue }
            if id == MachineState.replicated {
                guard !machine.hasReplica || machine.runs(id) != (resource.role == .promoted) else { continue }
                lies.append("the status shows \(id) as \(resource.role) on \(name), but it is not")
            } else if !machine.runs(id) {
                lies.append("the status shows \(id) as started on \(name), but it does not run there")
            } else if resource.isManaged, case let wanted = Self.parameter(in: resource.definition),
                machine.parameters[id] != [wanted]
            {
                let actual = machine.parameters[id, default: []].sorted()
                lies.append("\(id) runs on \(name) with state \(actual), but \"\(wanted)\" is configured")
            }
        }
        return lies
    }

    private static func parameter(in definition: XMLElement) -> String {
        definition.child("instance_attributes")?.children.first?["value"] ?? ""
    }
}
