package import ClusterTypes

/// The explanation of a resource's placement, independent of the output format.
package struct Explanation: Sendable {
    /// The resource named in the request.
    package var resource: String
    /// The node given with `--why-not`.
    package var absentFrom: String?
    /// The resource itself, or each member or instance of a collective resource.
    package var subjects: [SubjectExplanation]
    /// Single changes that would alter the decision, least invasive first.
    package var alterations: [WhatIfResult]
    /// A minimal set of changes that alter the decision together. Set only if no single change does.
    package var combination: FoundCombination?
    /// The lowest location score that would move the resource to the `--why-not` node, or else to the second-best node.
    package var neededPreference: NeededPreference?
    /// The number of single changes that the what-if search simulated.
    package var triedCount: Int
    /// Notes on cluster-wide conditions, such as loss of quorum or maintenance mode.
    package var remarks: [String]
}

/// The explanation for one primitive or clone instance.
package struct SubjectExplanation: Sendable {
    /// The resource or instance ID, such as `web` or `ping:1`.
    package var name: String
    /// The resource agent, such as `ocf:heartbeat:IPaddr2`, or `nil` if it is unknown.
    package var agent: String?
    package var outcome: Outcome
    /// What happens to the resource, such as "will move from n1 to n2". It is printed after the resource name and has
    /// no final period.
    package var headline: String
    /// Why the node was chosen, or why no node was.
    package var place: [String]
    /// Why the resource moves, stops or starts now. Empty if nothing happens to it.
    package var actions: [String]
    /// Additional actions: probes, recurring monitors that are started or cancelled, and cleanups of history or fail
    /// counts.
    package var besides: [String]
    /// The most important reasons, in one or two sentences.
    package var brief: [String]
    /// The candidate nodes, best first.
    package var candidates: [Candidate]
    /// The previous group member, if it alone determines this resource's node; otherwise `nil`.
    package var follows: String?
}

/// The effect of the transition on a resource.
package enum Outcome: String, Sendable {
    case stays, starts, stops, moves, migrates, restarts, recovers, reloads, promotes, demotes
    case staysStopped = "stays-stopped"
    /// The resource has migrated live, and only the stop on the source node remains.
    case completesMigration = "completes-migration"
    /// The resource should start, but the start is blocked.
    case cannotStart = "cannot-start"
    /// The resource should stop, but the stop is blocked.
    case cannotStop = "cannot-stop"
    /// The cluster does not manage the resource.
    case unmanaged

    /// Whether the cluster acts on the resource, or would if it were not blocked.
    package var isChange: Bool {
        switch self {
        case .stays, .staysStopped, .unmanaged: false
        case .starts, .stops, .moves, .migrates, .completesMigration, .restarts, .recovers, .reloads, .promotes,
            .demotes, .cannotStart,
            .cannotStop:
            true
        }
    }
}

/// A node that was considered for a resource.
package struct Candidate: Sendable, Equatable {
    package var node: String
    /// The node's score, or `nil` if the node was not a candidate.
    package var score: Score?
    package var isChosen: Bool
    package var isCurrent: Bool
    /// Whether the node can run resources at all (online, not in standby, and so on).
    package var isUsable: Bool
    /// Why the node was chosen or rejected.
    package var verdict: String
    package var terms: [ScoreTerm]
}

/// One contribution to a node's score.
package struct ScoreTerm: Sendable, Equatable {
    package var amount: Score
    /// A description of the contribution's source.
    package var text: String
    /// The ID of the constraint that causes the contribution.
    package var constraint: String?
    /// Whether the contribution affects promotion rather than placement.
    package var isForPromotion: Bool
}

/// A simulated change to the configuration or cluster state, and its result.
package struct WhatIfResult: Sendable, Equatable {
    /// The kind of change, such as `remove-constraint`, `resource-stickiness` or `standby`.
    package var kind: String
    /// The constraint, resource, node, ticket or option that changes.
    package var object: String
    /// The change as a condition, such as `without location constraint prefers-n1`.
    package var text: String
    /// What would happen to the resource after the change.
    package var result: String
    /// A command that makes the change, if there is one.
    package var command: String?
    /// If the change removes a constraint with a finite score, the score closest to the current one that would have the
    /// same effect as removing it; otherwise `nil`.
    package var threshold: Score?
}

/// Several changes that alter the decision only together.
package struct FoundCombination: Sendable, Equatable {
    package var texts: [String]
    package var result: String
}

/// The location score needed to move a resource to a node.
package struct NeededPreference: Sendable, Equatable {
    /// The resource that needs the location constraint: the requested one, or one that it is colocated with.
    package var resource: String
    package var node: String
    /// The location score needed, or `nil` if even INFINITY is not enough.
    package var score: Score?
}
