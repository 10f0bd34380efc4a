package import Basics

/// Limits each distinct log message to once a minute, because unauthenticated peers could otherwise flood the log.
package struct LogRateLimiter {
    private static let interval: Duration = .seconds(60)
    /// The maximum number of distinct messages that are tracked. Further messages are suppressed until an entry
    /// expires.
    private static let limit = 32

    private var lastPassed: [String: Instant] = [:]

    package init() {}

    /// Returns whether a message should be logged now.
    package mutating func admits(_ text: String, at now: Instant) -> Bool {
        if let last = lastPassed[text], now - last < Self.interval { return false }
        if lastPassed.count >= Self.limit {
            lastPassed = lastPassed.filter { now - $0.value < Self.interval }
            if lastPassed.count >= Self.limit { return false }
        }
        lastPassed[text] = now
        return true
    }
}
