/// A deadline on the monotonic clock.
package struct WaitDeadline {
    private let end: ContinuousClock.Instant

    package init(_ limit: Duration) { end = ContinuousClock.now + limit }

    package var isOver: Bool { ContinuousClock.now >= end }
    /// The time remaining.
    package var rest: Duration { max(.zero, ContinuousClock.now.duration(to: end)) }
}
