/// An input to the supervisor.
package enum SupervisorEvent: Sendable, Equatable {
    /// Supervision starts. `isQuorate` matters only with `followsQuorum`.
    case began(isQuorate: Bool)
    case instanceStarted
    /// The command cannot be run; `status` is what a shell would report, 126 or 127.
    case instanceNotStarted(reason: String, status: Int32)
    /// The command and all its descendants have exited.
    case instanceEnded(InstanceEnd)
    case heartbeatReceived
    /// The health check has finished. `failure` is `nil` if it succeeded.
    case checkEnded(failure: String?)
    /// This node gained or lost quorum. An unreachable daemon counts as a loss of quorum.
    case quorumChanged(isQuorate: Bool)
    /// A signal has asked the supervisor and the command to exit.
    ///
    /// - Parameter isDelivered: whether the terminal has also sent the signal to the command.
    case endRequested(signal: Int32, isDelivered: Bool)
    /// A signal to forward to the command.
    case signalReceived(Int32)
    case timerExpired(SupervisorTimer)
}

/// How an instance of the command ended.
package enum InstanceEnd: Sendable, Equatable {
    case exited(Int32)
    case killed(signal: Int32)

    /// The exit status as a shell reports it.
    package var status: Int32 {
        switch self {
        case .exited(let status): status
        case .killed(let signal): 128 + signal
        }
    }
}

/// The supervisor's timers. At most one of each kind is running.
package enum SupervisorTimer: Sendable, Hashable, CaseIterable {
    /// The heartbeat is overdue, or the next health check is due.
    case health
    /// The command did not exit after the warning signal.
    case grace
    /// The restart delay has passed.
    case pause
}

/// An action that the supervisor requests.
package enum SupervisorEffect: Sendable, Equatable {
    case startInstance(number: Int)
    /// Sends a signal to the command's process.
    case sendSignal(Int32)
    /// Sends SIGKILL to the command and all its descendants.
    case kill
    case runCheck
    /// Cancels the running health check. Its result need not be reported.
    case abandonCheck
    case setTimer(SupervisorTimer, after: Duration)
    case cancelTimer(SupervisorTimer)
    /// Sets the cmap key `state`.
    case publish(PublishedState)
    /// Updates the cmap key `last_updated`.
    case publishHealth
    /// Removes the keys from the configuration map.
    case withdraw
    /// Writes a message to standard error.
    case say(String)
    /// The supervisor has finished.
    case end(status: Int32)
}

/// The state of a supervised process, in libsam's terms.
///
/// - Source: `resources.process.PID.state` in sam_overview(3), with the values that libsam 3.1.7 writes.
package enum PublishedState: String, Sendable, CaseIterable {
    case stopped
    case running
    case failed
    case waitingForQuorum = "waiting for quorum"
}
