/// Slows down password guessing: each failed login doubles the delay before the next attempt from the same address.
///
/// Failed logins for the same user from other addresses also count, but only at an address where that user has already
/// failed to log in. An attacker therefore cannot lock a user out from elsewhere. Times are in seconds on a monotonic
/// clock.
package struct LoginThrottle: Sendable {
    private enum Key: Hashable {
        case address(String)
        case user(String)
        /// Counts the failed logins for one user name from one client address. Logging in as another user from that
        /// address does not reset the count.
        case userAtAddress(String, String)
    }

    private struct Failures: Sendable {
        var count: Int
        var last: Int64
    }

    /// The number of failures that cause no delay, to allow for typing errors.
    private static let free = 3
    private static let longest: Int64 = 60
    private static let memory: Int64 = 900
    private static let countLimit = 10_000

    private var failures: [Key: Failures] = [:]

    package init() {}

    /// Returns the number of seconds until the next attempt is allowed, or 0 if it is allowed now.
    package func wait(user: String, from address: String, at now: Int64) -> Int64 {
        var end = failures[.address(address)].map { $0.last + Self.pause($0.count) } ?? now
        if let own = failures[.userAtAddress(user, address)] {
            end = max(end, own.last + Self.pause(max(own.count, failures[.user(user)]?.count ?? 0)))
        }
        return max(0, end - now)
    }

    package mutating func fail(user: String, from address: String, at now: Int64) {
        if failures.count >= Self.countLimit { failures = failures.filter { now - $0.value.last < Self.longest } }
        if failures.count >= Self.countLimit { failures = [:] }
        for key in Self.keys(user, address) {
            let known = failures[key].flatMap { now - $0.last < Self.memory ? $0.count : nil } ?? 0
            failures[key] = Failures(count: known + 1, last: now)
        }
    }

    package mutating func succeed(user: String, from address: String) {
        for key in Self.keys(user, address) { failures[key] = nil }
    }

    private static func keys(_ user: String, _ address: String) -> [Key] {
        [.address(address), .user(user), .userAtAddress(user, address)]
    }

    private static func pause(_ count: Int) -> Int64 {
        count <= free ? 0 : min(longest, 1 << min(10, Int64(count - free)))
    }
}
