package import ClusterTypes

/// Decides when the resource manager's messages are sent: immediately under light load, and in batches under heavy
/// load.
///
/// When hundreds of operations start and finish, messages are held for a few milliseconds so that they share packets.
/// Each packet causes several token rotations on all nodes, which would cost more than the operations themselves.
package struct SendBatching {
    /// The minimum time between packets once the burst allowance is used up.
    package static let pause = Duration.milliseconds(4)
    /// The maximum idle time that is saved up for sending a burst of packets without pauses. Each `pause` of idle time
    /// allows one packet, so a burst is more than enough to recover a few resources.
    private static let arrears = Duration.milliseconds(128)

    /// The time at which the next packet is due. It is in the past while some burst allowance remains.
    private var due = Instant.origin

    package init() {}

    /// Returns the earliest time at which the next packet may be sent.
    package func next(at now: Instant) -> Instant { max(now, due) }

    package mutating func sent(at now: Instant) {
        due = now - due > Self.arrears ? now + (Self.pause - Self.arrears) : due + Self.pause
    }
}
