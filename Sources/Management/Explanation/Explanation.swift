package import Basics

/// The explanation of a resource's placement, independent of the output format.
package struct Explanation: Sendable {
    /// The resource named in the request.
    package var resource: String
    /// The node given with `--why-not`.
    package var whyNotNode: String?
    /// One explanation per primitive: the requested resource itself, or each member or instance of a group, clone or
    /// bundle.
    package var subjects: [SubjectExplanation]
    /// The simulated changes that would each, on its own, alter what happens to the resource. The least invasive comes
    /// first.
    package var alterations: [WhatIfResult]
    /// A minimal set of changes that together would alter what happens to the resource. It is `nil` if a single change
    /// is enough, or if no such set was found.
    package var combination: FoundCombination?
    /// The lowest location score that would move the resource to another node. That node is the one given with
    /// `--why-not` or, without that option, the second-best node.
    package var neededPreference: NeededPreference?
    /// The number of candidate changes that were simulated one at a time to find `alterations`.
    package var triedCount: Int
    /// Whether the search has reached a limit, so that there may be changes that it has not found.
    package var isCutShort: Bool
    /// Whether a search without `limitsWork` would go further.
    package var offersFullSearch: Bool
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
    /// Sentences that explain why the resource was assigned to its node, or why it cannot run on any.
    package var place: [String]
    /// Why the resource moves, stops or starts now. Empty if nothing happens to it.
    package var actions: [String]
    /// Sentences about the resource's other actions in the transition: probes, recurring monitors that are started or
    /// cancelled, and cleanups of its history or fail count.
    package var otherActions: [String]
    /// The most important reasons, in one or two sentences.
    package var brief: [String]
    /// The candidate nodes, best first.
    package var candidates: [Candidate]
    /// If the resource's node is dictated by the previous member of its group, the ID of that member; otherwise `nil`.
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
    /// The resource's score on the node, or `nil` if it has none there, as in an asymmetric cluster without a location
    /// constraint for the node.
    package var score: Score?
    package var isChosen: Bool
    package var isCurrent: Bool
    /// Whether the node can run resources at all (online, not in standby, and so on).
    package var isUsable: Bool
    /// Why the node was chosen or rejected.
    package var verdict: String
    /// The verdict without its cause, if a ban or a negative score rules the node out.
    var exclusion: String?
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
    /// The change worded as the start of a sentence, such as "without location constraint prefers-n1".
    package var text: String
    /// What would happen to the resource after the change.
    package var result: String
    /// A command that makes the change, if there is one.
    package var command: String?
    /// A milder alternative to removing a constraint: the score closest to the configured one that has the same effect
    /// as the removal. It is `nil` for other kinds of change, and for constraints with an infinite score.
    package var threshold: Score?
}

/// Several simulated changes that alter what happens to a resource only if they are all made together.
package struct FoundCombination: Sendable, Equatable {
    package var texts: [String]
    package var result: String
}

/// The location score needed to move a resource to a node.
package struct NeededPreference: Sendable, Equatable {
    /// The resource to create the location constraint for. It is the resource being explained (or its group or clone),
    /// or a resource that it must be colocated with.
    package var resource: String
    package var node: String
    /// The location score needed, or `nil` if even INFINITY is not enough.
    package var score: Score?
}
