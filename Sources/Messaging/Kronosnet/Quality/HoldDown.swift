internal import Basics

/// Keeps data off a link for a while after it has recovered. The time doubles with each failure, so that a link that
/// flaps disturbs the cluster less and less often.
///
/// - Source: route flap damping, RFC 2439.
struct HoldDown {
    private static let shortest: Duration = .seconds(2)
    /// With this many doublings, the longest hold-down is 128 s.
    private static let doublingLimit = 6
    /// Failures are forgotten after this long without one.
    private static let memory: Duration = .seconds(600)

    private var failures: UInt8 = 0
    private var recoveredAt = Instant.origin
    /// When the hold-down ends; `nil` if the link is not being held down.
    private(set) var end: Instant?

    func recentFailures(now: Instant) -> UInt8 { now - recoveredAt < Self.memory ? failures : 0 }

    /// Records that the link works again after a failure, and starts the hold-down.
    mutating func recovered(now: Instant) {
        let earlier = recentFailures(now: now)
        (failures, recoveredAt) = (min(earlier, .max - 1) + 1, now)
        end = now + Self.shortest * (1 << min(Int(earlier), Self.doublingLimit))
    }

    mutating func advance(now: Instant) { if let time = end, time <= now { end = nil } }
}
