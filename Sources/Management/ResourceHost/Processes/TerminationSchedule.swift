internal import Basics

/// Decides when the processes that remain after a stop get which signal.
///
/// - Source: docs/explanation/resource-processes.md, "Stopping".
struct TerminationSchedule {
    enum Step: Equatable {
        case wait
        /// Send SIGTERM to the processes that have not had it yet.
        case terminate
        case kill
        /// The processes have survived SIGKILL, and the stop has failed.
        case giveUp
    }

    /// The time for processes that are already on their way out.
    static let grace = Duration.milliseconds(50)

    private let hasFailed: Bool
    private let terminationTime: Instant
    private let latestKillTime: Instant
    private let deadline: Instant
    private var lastProgress: Instant
    private var hasTerminated = false
    private var killedAt: Instant?

    /// Creates the schedule for a stop whose agent has succeeded at `now`.
    ///
    /// - Parameters:
    ///   - deadline: When the stop times out.
    ///   - hasFailed: Whether the resource had failed, so that its recovery is waiting.
    init(at now: Instant, deadline: Instant, hasFailed: Bool) {
        self.hasFailed = hasFailed
        self.deadline = deadline
        terminationTime = now + Self.grace
        lastProgress = terminationTime
        // A large process needs time to die, too.
        let available = max(.zero, deadline - now) * 3 / 4
        latestKillTime = terminationTime + (hasFailed ? min(available, .seconds(5)) : available)
    }

    /// Returns what to do about the processes that are still running.
    ///
    /// - Parameters:
    ///   - heedsSIGTERM: Whether any of them does not ignore the signal.
    ///   - isWriting: Whether any of them has used a disk since the previous call.
    mutating func step(at now: Instant, heedsSIGTERM: Bool, isWriting: Bool) -> Step {
        if let killedAt { return now >= max(deadline, killedAt + .seconds(2)) ? .giveUp : .kill }
        guard now >= terminationTime else { return .wait }
        if isWriting || !hasTerminated { lastProgress = now }
        let patience: Duration =
            switch (hasFailed, heedsSIGTERM) {
            case (false, true): .seconds(30)
            case (false, false): .seconds(2)
            case (true, true): .seconds(1)
            case (true, false): .milliseconds(100)
            }
        guard hasTerminated, now >= min(latestKillTime, lastProgress + patience) else {
            hasTerminated = true
            return .terminate
        }
        killedAt = now
        return .kill
    }
}
