internal import Basics

/// The phase of the ring protocol that a node is in, with the state that is valid in that phase only.
enum RingPhase: Sendable {
    /// The node has not started yet.
    case idle
    /// The node is looking for the members of a new ring.
    ///
    /// - `since`: when this phase began.
    /// - `linkDeadline`: set only after startup. Until this time, the node waits for its links to come up instead of
    ///   forming a ring by itself.
    /// - `interruptedAt`: when the previous ring stopped working, if there was one.
    case gathering(since: Instant, linkDeadline: Instant?, interruptedAt: Instant?)
    /// The nodes have agreed on the membership, and the commit token is circulating among them. `interruptedAt` is when
    /// the previous ring stopped working, if there was one.
    case committing(interruptedAt: Instant?)
    /// The members are exchanging the messages of their old rings.
    case recovering(Recovery, interruptedAt: Instant?)
    case operational(since: Instant)
    case left

    var state: RingProtocol.State {
        switch self {
        case .idle: .idle
        case .gathering: .gathering
        case .committing: .committing
        case .recovering: .recovering
        case .operational: .operational
        case .left: .left
        }
    }

    /// When the previous ring stopped working; `nil` unless a ring is being formed to replace one.
    var interruptedAt: Instant? {
        switch self {
        case .gathering(_, _, let moment), .committing(let moment), .recovering(_, let moment): moment
        case .idle, .operational, .left: nil
        }
    }

    /// Changes the recovery state in place. Returns `nil` without calling `body` in any other phase.
    mutating func withRecovery<Result>(_ body: (inout Recovery) -> Result?) -> Result? {
        guard case .recovering(var recovery, let interruptedAt) = self else { return nil }
        self = .idle  // Drops the second reference to the payload, so that its buffers are not copied.
        defer { self = .recovering(recovery, interruptedAt: interruptedAt) }
        return body(&recovery)
    }
}
