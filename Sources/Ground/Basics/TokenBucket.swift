/// A rate limit that allows a burst of `capacity` uses, and then one use per `refill` period.
///
/// - Source: the generic cell rate algorithm (ITU-T I.371), which is equivalent to a token bucket.
package struct TokenBucket: Sendable, Equatable {
    private let refill: Duration
    private let burst: Duration
    /// The earliest time at which the next use is allowed. It is in the past while the bucket has tokens.
    package private(set) var availableAt = Instant.origin

    /// Creates a full bucket. `capacity` must be at least 1.
    package init(capacity: Int, refill: Duration) {
        self.refill = refill
        burst = refill * (capacity - 1)
        availableAt = .origin + (.zero - burst)
    }

    /// Records a use. The caller must wait until `availableAt`.
    package mutating func take(at now: Instant) {
        availableAt = max(availableAt, now + (.zero - burst)) + refill
    }
}
