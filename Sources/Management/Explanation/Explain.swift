package import Scheduler

/// The resource to explain, and the options of `lockstep explain`.
package struct ExplanationRequest: Sendable, Equatable {
    /// The ID of a resource of any kind, or of one clone instance (`web:0`).
    package var resource: String
    /// Restricts the answer to the instances that are or will be on this node.
    package var node: String?
    /// The node given with `--why-not`. The answer explains why the resource is not there, and what would move it
    /// there.
    package var whyNotNode: String?
    /// The maximum number of scheduler runs for the what-if search. The default is 300; 0 disables the search.
    package var searchLimit: Int
    /// Whether the search also ends after a fixed amount of work, which makes it shorter in a large cluster.
    package var limitsWork = true
    /// Whether to add a note when the partition has no quorum. Callers that can give a more detailed reason turn this
    /// off.
    package var mentionsQuorum = true

    package init(_ resource: String, on node: String? = nil, whyNotNode: String? = nil, searchLimit: Int = 300) {
        self.resource = resource
        self.node = node
        self.whyNotNode = whyNotNode
        self.searchLimit = searchLimit
    }
}

/// An error for a request that cannot be answered, worded for the user.
package struct ExplanationFailure: Error, Equatable, CustomStringConvertible {
    package var description: String
    /// The names of the existing resources or nodes, for suggesting an alternative to an unknown name.
    package var known: [String]

    package init(_ description: String, known: [String] = []) {
        self.description = description
        self.known = known
    }
}

/// Explains why the scheduler places a resource on its node and not on the others, and what would change that.
///
/// The result depends only on the CIB and the time in `input`.
package func explain(_ request: ExplanationRequest, _ input: SchedulerInput) throws(ExplanationFailure) -> Explanation {
    let cluster = ExplainedCluster(input)
    let resources = cluster.ledger.resources(named: request.resource)
    guard !resources.isEmpty else {
        throw ExplanationFailure(
            "resource \"\(request.resource)\" does not exist", known: cluster.ledger.resources.map(\.id))
    }
    var leaves = resources.flatMap { cluster.leaves(of: $0) }
    var wanted: Int?
    for name in [request.node, request.whyNotNode].compactMap({ $0 }) {
        guard let node = cluster.node(named: name) else {
            throw ExplanationFailure("node \"\(name)\" does not exist", known: cluster.ledger.nodes.map(\.name))
        }
        wanted = node
    }
    if request.node != nil, let node = wanted {
        leaves = leaves.filter { cluster.isOn($0, node) }
        guard !leaves.isEmpty else {
            throw ExplanationFailure(
                "\(request.resource) is not running on \(cluster.ledger.nodes[node].name) and will not start there. "
                    + "To find out why, use --why-not \(cluster.ledger.nodes[node].name)")
        }
    }
    let subjects = leaves.map { Reasoning(cluster, $0).explained() }
    let goal: SearchGoal = request.whyNotNode == nil ? .differs : wanted.map { .runs(on: $0) } ?? .differs
    let search =
        request.searchLimit > 0
        ? WhatIfSearch(cluster, leaves, goal: goal, limit: request.searchLimit, limitsWork: request.limitsWork).run()
        : WhatIfSearch.Result()
    return Explanation(
        resource: request.resource, whyNotNode: request.whyNotNode, subjects: subjects,
        alterations: search.alterations, combination: search.combination, neededPreference: search.neededPreference,
        triedCount: search.triedCount, isCutShort: search.isCutShort,
        offersFullSearch: search.isCutShort && request.limitsWork,
        remarks: cluster.remarks(mentionsQuorum: request.mentionsQuorum))
}

/// What the transition does to a node, and why. `sentence` is printed after the node name, so it has no subject. An
/// example is "will shut down as requested."
package struct NodeExplanation: Sendable, Equatable {
    package var node: String
    package var sentence: String
}

/// Explains each node that will be fenced or shut down, or that needs fencing but cannot be fenced.
package func explainNodes(_ input: SchedulerInput) -> [NodeExplanation] {
    let cluster = ExplainedCluster(input)
    return cluster.ledger.actions.compactMap { action in
        guard action.isRequired, let node = action.node else { return nil }
        let name = cluster.nodeName(node)
        let because = action.reason.map { ": \($0)" } ?? ""
        switch action.task {
        case "stonith" where action.detail == "on":
            return NodeExplanation(
                node: name, sentence: "will be unfenced (its fence device restores its access)\(because).")
        case "stonith" where action.isRunnable:
            return NodeExplanation(node: name, sentence: "will be fenced\(because).")
        case "stonith":
            let obstacle = action.blockedBy.map { "\(cluster.ledger.actions[$0].task) cannot run" }
            return NodeExplanation(
                node: name,
                sentence: "needs fencing\(because). It cannot be fenced\(obstacle.map { " because \($0)" } ?? "").")
        case "do_shutdown": return NodeExplanation(node: name, sentence: "will shut down as requested.")
        default: return nil
        }
    }
}

/// Explains each resource that has an action in the transition.
package func explainChanges(_ input: SchedulerInput) -> [SubjectExplanation] {
    explainAll(input).filter { $0.outcome.isChange || !$0.otherActions.isEmpty }
}

/// Explains the placement of every primitive and clone instance.
package func explainAll(_ input: SchedulerInput) -> [SubjectExplanation] {
    let cluster = ExplainedCluster(input)
    return cluster.ledger.topLevel.flatMap { cluster.leaves(of: $0) }.map { Reasoning(cluster, $0).explained() }
}
