package import ClusterTypes

/// When what the resource manager says may leave the node: at once as long as it says little. When hundreds of operations begin and end,
/// their messages wait for each other for some milliseconds: each packet has the token go round a few times, on all nodes, which costs
/// more than what the operations themselves need.
package struct SendingPace {
    /// Between two packets, once so many went out that nobody waits for any single one.
    package static let pause = Duration.milliseconds(4)
    /// So long a silence is made up for, by packets that go at once: more of them than the recovery of a few services takes.
    private static let arrears = Duration.milliseconds(128)

    /// When the next packet would have been due, had there been no silence.
    private var due = Instant.origin

    package init() {}

    /// When the next packet may leave.
    package func next(at now: Instant) -> Instant { max(now, due) }

    package mutating func sent(at now: Instant) {
        due = now - due > Self.arrears ? now + (Self.pause - Self.arrears) : due + Self.pause
    }
}
