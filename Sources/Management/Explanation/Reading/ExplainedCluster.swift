import Agents
import Basics
import Scheduler
import XMLTree

/// The data that explanations are built from: the result of one scheduler run, the reasons recorded during that run
/// (`ledger`), and indexes of the CIB's constraints and failures.
struct ExplainedCluster {
    let input: SchedulerInput
    let output: SchedulerOutput
    let ledger: Ledger
    let configuration: ConstraintIndex
    let history: FailureHistory
    /// The nodes that the transition fences or unfences.
    let fencedNodes: [Int]
    /// The score contributions of each resource, in the order they were applied.
    private let contributions: [[Ledger.Contribution]]
    /// Each resource's actions, as indices into `ledger.actions`.
    private let actions: [[Int]]

    init(_ input: SchedulerInput) {
        var input = input
        input.options.explains = true
        let output = schedule(input)
        let ledger = output.ledger ?? .empty
        self.input = input
        self.output = output
        self.ledger = ledger
        fencedNodes = ledger.actions.filter { $0.task == "stonith" && $0.isRequired }.compactMap(\.node)
        configuration = ConstraintIndex(input.cib)
        history = FailureHistory(input.cib)
        var contributions = [[Ledger.Contribution]](repeating: [], count: ledger.resources.count)
        for contribution in ledger.contributions { contributions[contribution.resource].append(contribution) }
        self.contributions = contributions
        var actions = [[Int]](repeating: [], count: ledger.resources.count)
        for (position, action) in ledger.actions.enumerated() {
            if let resource = action.resource { actions[resource].append(position) }
        }
        self.actions = actions
    }

    func node(named name: String) -> Int? { ledger.nodes.firstIndex { NodeName(name).matches($0.name) } }

    /// Returns the indices of all primitives in a group, clone or bundle. For a primitive, returns only its own index.
    func leaves(of resource: Int) -> [Int] {
        let children = ledger.resources[resource].children
        if ledger.resources[resource].kind != .primitive {
            return children.flatMap { leaves(of: $0) }
        }
        return [resource]
    }

    /// Whether a resource is, or will be, on a node.
    func isOn(_ resource: Int, _ node: Int) -> Bool {
        ledger.resources[resource].assigned == node || ledger.resources[resource].activeNodes.contains(node)
    }

    /// Returns the node on which a resource is considered to be running.
    func current(_ resource: Int) -> Int? {
        let entry = ledger.resources[resource]
        if let source = entry.migrationSource, entry.activeNodes.contains(source) { return source }
        return entry.activeNodes.first { ledger.nodes[$0].state.contains(.online) } ?? entry.activeNodes.first
    }

    func contributions(to resource: Int) -> [Ledger.Contribution] { contributions[resource] }

    func contributions(to resource: Int, on node: Int) -> [Ledger.Contribution] {
        contributions[resource].filter { $0.node == node }
    }

    /// Returns a resource's non-recurring actions for one task, optionally on one node only, as indices into
    /// `ledger.actions`.
    func actions(of resource: Int, _ task: String, on node: Int? = nil) -> [Int] {
        actions[resource].filter {
            ledger.actions[$0].task == task && ledger.actions[$0].interval == 0
                && (node == nil || ledger.actions[$0].node == node)
        }
    }

    /// Returns all actions of a resource, including optional ones, as indices into `ledger.actions`.
    func actions(of resource: Int) -> [Int] { actions[resource] }

    /// Returns the resource and its ancestors, innermost first.
    func selfAndAncestors(_ resource: Int) -> [Int] {
        var result = [resource]
        while let parent = ledger.resources[result[result.count - 1]].parent { result.append(parent) }
        return result
    }

    /// Returns all IDs by which a constraint could refer to a resource: its own and those of its ancestors, with and
    /// without clone instance numbers.
    func names(_ resource: Int) -> Set<String> {
        Set(selfAndAncestors(resource).flatMap { [name($0), ledger.resources[$0].configurationID] })
    }

    func name(_ resource: Int) -> String { ledger.resources[resource].id }

    func nodeName(_ node: Int) -> String { ledger.nodes[node].name }

    /// Whether the resource's history contains a live migration.
    func hasMigrationHistory(_ name: String) -> Bool { migrationTarget(name) != nil }

    /// Returns the target node of the migration in a resource's history, or `nil` if there is no migration.
    func migrationTarget(_ name: String) -> String? { history.migrationTargets[baseName(name)] }

    /// Returns sentences about cluster-wide conditions that affect every resource, such as maintenance mode or pending
    /// fencing. Loss of quorum is included only if `mentionsQuorum` is true.
    func remarks(mentionsQuorum: Bool) -> [String] {
        var result: [String] = []
        let cluster = ledger.cluster
        if mentionsQuorum, !cluster.isQuorate, cluster.quorumPolicy != "ignore" {
            result.append(
                "This partition has no quorum. With no-quorum-policy=\(cluster.quorumPolicy), "
                    + (cluster.quorumPolicy == "freeze"
                        ? "no additional resources are started" : "resources that require quorum cannot run")
                    + ". To see the votes, run: corosync-quorumtool -s (the log shows what the node is waiting for)")
        }
        if cluster.isInMaintenance {
            result.append("maintenance-mode is enabled, so the cluster is not managing any resources")
        }
        if cluster.stopsAll { result.append("stop-all-resources is enabled, so all resources will be stopped") }
        if cluster.isFencingEnabled, !cluster.hasFencing {
            result.append(
                "No fence device is configured, so no resources are started or stopped. To configure fencing, run: crm fencing setup"
            )
        }
        for action in ledger.actions where action.task == "stonith" && action.isRequired && action.detail != "on" {
            guard let node = action.node, let reason = action.reason else { continue }
            result.append("\(nodeName(node)) will be fenced: \(reason)")
        }
        return result
    }
}
