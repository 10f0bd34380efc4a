internal import APIMessages
internal import Basics
internal import CRMCommands
internal import CommandSession
internal import ToolSupport

/// Shows the progress of a node's shutdown, and a warning if the shutdown is blocked.
struct ShutdownProgress {
    private let subject: String
    private let session: Session
    private var idlePolls = 0

    init(of subject: String, _ session: Session) { (self.subject, self.session) = (subject, session) }

    /// Call this after each poll, with `nil` if the daemon no longer responds.
    mutating func show(_ activity: NodeStatus?) {
        idlePolls = activity?.activity == .idle && activity?.pendingActions.isEmpty == true ? idlePolls + 1 : 0
        // The cluster also appears idle for a moment before it reacts to the request.
        if idlePolls == 10, let activity {
            session.console.progress("")
            let warnings = try? shutdownWarnings(session.cluster.status(), activity, programName: session.programName)
            for warning in warnings ?? [] {
                session.console.warning(warning)
            }
        }
        session.console.progress("Stopping \(subject): \(activity?.progressText ?? "the daemon is exiting")")
    }
}
