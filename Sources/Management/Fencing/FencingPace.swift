package import ClusterTypes

/// How soon a node may be fenced again: never at once, and never for the last time.
///
/// After a failure the next attempt waits 1 s, after the next failure 2 s, and so on to 10 s; after as many failures in a row as
/// `stonith-max-attempts` says, always 30 s. What may have mended the matter (devices configured anew or started, a node that joined)
/// begins the count anew, but ends no wait before its first second is over. A node that was fenced, and must be again within a minute
/// although it has not joined, waits in the same way: whatever asks for it, its power is not switched in a loop. An operator's order
/// waits for nothing.
package struct FencingPace: Sendable, Equatable {
    /// What was done last to a node that has not joined since. Fencing and unfencing are counted apart.
    package struct Attempts: Sendable, Equatable {
        package var target: String
        package var action: FencingAction
        /// In a row.
        package var failures = 0
        package var lastResult: FencingOutcome.Result
        /// When the last attempt ended.
        package var time: Instant
        /// Attempts since something last changed that might have helped.
        var recentCount: Int
        /// Whether the controller has asked for one of them, and so will again.
        var isRepeated = true
    }

    /// How long a success is remembered.
    private static let memory: Duration = .seconds(60)

    /// In the order of the last attempts.
    private var attempts: [Attempts] = []

    package init() {}

    /// Nodes that could not be fenced, or unfenced, and are not back.
    package var failures: [Attempts] { attempts.filter { $0.failures > 0 } }

    func attempts(on target: String, _ action: FencingAction) -> Attempts? {
        attempts.first { $0.target == target && ($0.action == .on) == (action == .on) }
    }

    // MARK: - What happens

    mutating func take(_ outcome: FencingOutcome, at now: Instant) {
        let earlier = attempts(on: outcome.target, outcome.action)
        attempts.removeAll { $0 == earlier || ($0.failures == 0 && now - $0.time > Self.memory) }
        if outcome.result == .spared || outcome.isForegone { return }
        var new = Attempts(
            target: outcome.target, action: outcome.action, lastResult: outcome.result, time: now, recentCount: 1)
        if let earlier, earlier.failures > 0 || now - earlier.time <= Self.memory {
            new.recentCount += earlier.recentCount
        }
        if outcome.result == .succeeded {
            if earlier.map({ $0.failures > 0 }) ?? false { new.recentCount = 1 }
        } else {
            new.failures = (earlier?.failures ?? 0) + 1
            new.isRepeated = !outcome.isSingleOrder || earlier.map { $0.failures > 0 && $0.isRepeated } ?? false
        }
        attempts.append(new)
    }

    /// A node is back: what was done to it before concerns it no more.
    mutating func forget(_ target: String) { attempts.removeAll { $0.target == target } }

    /// Something has changed for which the next attempt may succeed.
    mutating func hope() { for index in attempts.indices { attempts[index].recentCount = 0 } }

    // MARK: - What follows

    /// How long the next attempt on a node still has to wait; zero when it need not.
    ///
    /// - Parameter limit: `stonith-max-attempts`.
    package func wait(for target: String, _ action: FencingAction, limit: Int, at now: Instant) -> Duration {
        attempts(on: target, action).map { wait(after: $0, limit: limit, at: now) } ?? .zero
    }

    func wait(after last: Attempts, limit: Int, at now: Instant) -> Duration {
        max(.zero, last.time + Self.pause(after: last.recentCount, limit: limit) - now)
    }

    /// When the first of the nodes that wait need no longer; `nil` when none waits.
    package func shortestWait(limit: Int, at now: Instant) -> Duration? {
        attempts.map { wait(after: $0, limit: limit, at: now) }.filter { $0 > .zero }.min()
    }

    /// The pause between the end of an attempt and the next.
    static func pause(after count: Int, limit: Int) -> Duration {
        count >= limit && count > 0 ? .seconds(30) : .seconds(Int64(min(max(count, 1), 10)))
    }
}
