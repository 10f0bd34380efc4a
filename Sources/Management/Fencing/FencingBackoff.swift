package import Basics

/// The backoff between attempts to fence a node. Retries are never immediate and never stop.
///
/// The backoff is 1 s after the first failure, 2 s after the second, and so on up to 10 s. After `stonith-max-attempts`
/// consecutive failures it is always 30 s. It is reset to 1 s by any event that might fix the problem: a device is
/// reconfigured or started, or a node joins.
///
/// The backoff also applies after successful fencing, if the node has not rejoined and needs fencing again within a
/// minute. This keeps the node from being power-cycled in a tight loop. Manual requests are never delayed.
package struct FencingBackoff: Sendable, Equatable {
    /// The recent attempts to fence one node, which are discarded when the node rejoins. Fencing and unfencing are
    /// counted separately.
    package struct Attempts: Sendable, Equatable {
        package var target: String
        package var action: FencingAction
        /// The number of consecutive failures.
        package var failures = 0
        package var lastResult: FencingOutcome.Result
        /// When the last attempt ended.
        package var time: Instant
        /// The number of attempts since the backoff was last reset. It determines the length of the next backoff.
        var recentCount: Int
        /// Whether the cluster will retry after the backoff. This is false if all of the failed attempts were manual
        /// requests.
        var willBeRetried = true
    }

    /// How long successful fencing still counts toward the backoff.
    private static let memory: Duration = .seconds(60)

    /// The recent attempts on each node, ordered by the time of the last attempt.
    private var attempts: [Attempts] = []

    package init() {}

    /// The nodes whose fencing or unfencing failed and that have not rejoined.
    package var failures: [Attempts] { attempts.filter { $0.failures > 0 } }

    func attempts(on target: String, _ action: FencingAction) -> Attempts? {
        attempts.first { $0.target == target && ($0.action == .on) == (action == .on) }
    }

    // MARK: - Events

    mutating func record(_ outcome: FencingOutcome, at now: Instant) {
        let earlier = attempts(on: outcome.target, outcome.action)
        attempts.removeAll { $0 == earlier || ($0.failures == 0 && now - $0.time > Self.memory) }
        if outcome.result == .spared || outcome.wasAlreadyDown { return }
        var new = Attempts(
            target: outcome.target, action: outcome.action, lastResult: outcome.result, time: now, recentCount: 1)
        if let earlier, earlier.failures > 0 || now - earlier.time <= Self.memory {
            new.recentCount += earlier.recentCount
        }
        if outcome.result == .succeeded {
            if earlier.map({ $0.failures > 0 }) ?? false { new.recentCount = 1 }
        } else {
            new.failures = (earlier?.failures ?? 0) + 1
            new.willBeRetried =
                !outcome.isSingleManualRequest || earlier.map { $0.failures > 0 && $0.willBeRetried } ?? false
        }
        attempts.append(new)
    }

    /// Discards the attempts on a node that has rejoined.
    mutating func forget(_ target: String) { attempts.removeAll { $0.target == target } }

    /// Resets the backoff after a change that may let the next attempt succeed.
    mutating func reset() { for index in attempts.indices { attempts[index].recentCount = 0 } }

    // MARK: - Queries

    /// Returns how much of the backoff remains before the next attempt to fence `target` may begin, or zero.
    ///
    /// - Parameter limit: The value of `stonith-max-attempts`.
    package func wait(for target: String, _ action: FencingAction, limit: Int, at now: Instant) -> Duration {
        attempts(on: target, action).map { wait(after: $0, limit: limit, at: now) } ?? .zero
    }

    func wait(after last: Attempts, limit: Int, at now: Instant) -> Duration {
        max(.zero, last.time + Self.pause(after: last.recentCount, limit: limit) - now)
    }

    /// Returns the time until the next backoff ends, over all nodes, or `nil` if no node is in backoff. `limit` is the
    /// value of `stonith-max-attempts`.
    package func shortestWait(limit: Int, at now: Instant) -> Duration? {
        attempts.map { wait(after: $0, limit: limit, at: now) }.filter { $0 > .zero }.min()
    }

    /// Returns the length of the backoff after `count` recent attempts. `limit` is the value of `stonith-max-attempts`.
    static func pause(after count: Int, limit: Int) -> Duration {
        count >= limit && count > 0 ? .seconds(30) : .seconds(Int64(min(max(count, 1), 10)))
    }
}
