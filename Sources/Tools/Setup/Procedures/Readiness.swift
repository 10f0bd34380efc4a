internal import CommandSession
internal import ToolSupport

/// Whether a procedure may take its next step, and if not, why.
enum Readiness: Equatable {
    case ready
    case waiting(String)
    /// Waiting longer would not help.
    case failed(String)
}

extension Readiness {
    /// Polls until `check` is ready. An error is a reason to wait, because a daemon may still be starting.
    static func wait(upTo seconds: Int, every pause: Duration, _ session: Session, _ check: () throws -> Readiness)
        throws(CommandFailure)
    {
        let deadline = ContinuousClock.now + .seconds(seconds)
        defer { session.console.progress("") }
        while true {
            let readiness: Readiness
            do { readiness = try check() } catch {
                readiness = .waiting((error as? CommandFailure)?.message ?? "\(error)")
            }
            switch readiness {
            case .ready: return
            case .failed(let reason): throw CommandFailure(.failure, reason)
            case .waiting(let reason):
                guard ContinuousClock.now < deadline else {
                    throw CommandFailure(
                        .timeout, "gave up after \(seconds) s: \(reason)", advice: "To wait longer, use --timeout.")
                }
                session.console.progress("Waiting: \(reason)")
            }
            session.facilities.pause(pause)
        }
    }
}
