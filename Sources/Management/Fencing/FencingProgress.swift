package import Basics

/// The status, for display, of a node that is being fenced or is waiting for another attempt.
package struct FencingProgress: Sendable, Equatable {
    package enum State: Sendable, Equatable {
        /// The node `by` is running the fence device `device`.
        case calling(device: String, by: String)
        /// No attempt is in progress. The next one may begin after the given time.
        case waiting(Duration)
    }

    package var target: String
    package var action: FencingAction
    package var state: State
    /// The time since the current operation began or the last one failed.
    package var time: Duration
    /// The number of consecutive failed attempts.
    package var failures: Int
    /// The result of the last failed attempt.
    package var lastFailure: FencingOutcome.Result?

    package init(
        target: String, action: FencingAction, state: State, time: Duration = .zero, failures: Int = 0,
        lastFailure: FencingOutcome.Result? = nil
    ) {
        self.target = target
        self.action = action
        self.state = state
        self.time = time
        self.failures = failures
        self.lastFailure = lastFailure
    }
}

extension Fencer {
    /// Returns the fencing that is in progress or waiting for a retry anywhere in the cluster.
    ///
    /// - Parameter limit: `stonith-max-attempts`.
    package func progress(limit: Int, at now: Instant) -> [FencingProgress] {
        var result: [FencingProgress] = []
        for operation in operations where !operation.request.completesReboot {
            guard case .calling(let step, let executor, _) = operation.stage else { continue }
            let earlier = backoff.attempts(on: step.target, operation.request.action)
            result.append(
                FencingProgress(
                    target: step.target, action: operation.request.action,
                    state: .calling(device: step.device, by: executor), time: now - operation.began,
                    failures: earlier?.failures ?? 0,
                    lastFailure: earlier.flatMap { $0.failures > 0 ? $0.lastResult : nil }))
        }
        for entry in backoff.failures where !result.contains(where: { $0.target == entry.target }) {
            let wait = backoff.wait(after: entry, limit: limit, at: now)
            guard wait > .zero, entry.willBeRetried else { continue }
            result.append(
                FencingProgress(
                    target: entry.target, action: entry.action, state: .waiting(wait), time: now - entry.time,
                    failures: entry.failures, lastFailure: entry.lastResult))
        }
        return result
    }
}
