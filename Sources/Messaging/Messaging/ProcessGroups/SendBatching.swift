package import Basics

/// Decides when the resource manager's messages are sent: immediately under light load, and in batches under heavy
/// load.
///
/// When hundreds of operations start and finish, messages are held for a few milliseconds so that they share packets.
/// Each packet causes several token rotations on all nodes, which would cost more than the operations themselves.
package struct SendBatching {
    /// The minimum time between packets under sustained load. After an idle period, a limited burst of packets may be
    /// sent without this delay.
    package static let pause = Duration.milliseconds(4)
    /// The maximum idle time that counts toward a burst. For every `pause` (4 ms) of idle time, one packet may later be
    /// sent without delay. The resulting burst of 32 packets is more than enough to recover a few resources.
    private static let burstLimit = Duration.milliseconds(128)

    /// The earliest time for sending the next packet. Each packet moves it forward by `pause`. After an idle period it
    /// lies in the past, which allows a burst of packets without delay.
    private var due = Instant.origin

    package init() {}

    /// Returns the earliest time at which the next packet may be sent.
    package func next(at now: Instant) -> Instant { max(now, due) }

    package mutating func sent(at now: Instant) {
        due = now - due > Self.burstLimit ? now + (Self.pause - Self.burstLimit) : due + Self.pause
    }
}
