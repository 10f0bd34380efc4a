package import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import Scheduler
package import ToolSupport
internal import XMLTree

/// Waits for the cluster by polling the local daemon.
package struct ClusterWait {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Polls the local daemon until its status satisfies `isWanted`, ignoring connection errors. Returns that status,
    /// or `nil` on timeout.
    package func forActivity(within seconds: Int, where isWanted: (NodeStatus) -> Bool) -> NodeStatus? {
        for _ in 0..<seconds * 5 {
            if let activity = try? session.connection().activity(), isWanted(activity) { return activity }
            session.facilities.pause(.milliseconds(200))
        }
        return nil
    }

    /// Waits if `--wait` was given: until nothing is left to do for `GlobalOptions.awaited`, or else for any resource.
    ///
    /// - Parameter affected: The other resources that the change stops, starts or moves.
    package func ifAsked(affected: Set<String> = []) throws(CommandFailure) {
        guard session.options.waits, try session.connection().isLive else { return }
        let advice = "The change itself was applied. To check progress, run: \(session.programName) status"
        guard let awaited = session.options.awaited?.adding(affected) else { return try untilIdle(advice: advice) }
        var last: (version: CIBVersion, isDone: Bool)?
        try untilIdle(advice: advice) { activity in
            guard activity.isBusy(onlyWithOthersThan: awaited) else { return false }
            if last?.version != activity.cibVersion { last = (activity.cibVersion, !hasPlans(for: awaited)) }
            return last?.isDone == true
        }
    }

    private func hasPlans(for parts: ResourceParts) -> Bool {
        guard let input = try? session.cluster.schedulerInput(session.connection().document()) else { return true }
        return schedule(input).summary.elements.contains { $0["resource"].map(parts.contains) == true }
    }

    /// Waits until two consecutive polls find no pending actions. Progress is shown on a terminal. Elsewhere,
    /// a command that names resources says once what it is waiting for, if that takes 5 s.
    ///
    /// - Parameter isEnough: Ends the wait although the cluster is busy, if it holds for five consecutive polls.
    /// - Throws: `.timeout`, with the actions that were still in progress and with `advice`.
    package func untilIdle(advice: String, or isEnough: (NodeStatus) -> Bool = { _ in false })
        throws(CommandFailure)
    {
        var (quiet, enough) = (0, 0)
        var shown = ""
        let interval = Duration.milliseconds(100)
        // Without this pause, the first poll could run before the scheduler has seen the change.
        session.facilities.pause(interval)
        for poll in 0..<(session.options.waitLimit * 10) {
            guard let activity = try session.connection().activity() else { return }
            quiet = activity.isSettled ? quiet + 1 : 0
            enough = quiet == 0 && isEnough(activity) ? enough + 1 : 0
            if quiet == 2 || enough == 5 {
                session.console.progress("")
                return
            }
            if activity.progressText != shown {
                shown = activity.progressText
                session.console.progress(shown)
            }
            if poll == 50, session.options.awaited != nil, !session.console.isTerminal, !session.isPacemakerTool {
                session.console.note("still waiting: \(shown)")
            }
            session.facilities.pause(interval)
            if session.facilities.interruptions.isWaiting() {
                session.console.progress("")
                throw CommandFailure(.failure, "interrupted")
            }
        }
        let activity = try session.connection().activity()
        session.console.progress("")
        throw CommandFailure(
            .timeout,
            "the cluster did not settle within \(session.options.waitLimit) s: " + (activity?.progressText ?? ""),
            advice: advice)
    }
}
