/// Settings for supervising a command.
///
/// - Source: sam_overview(3), sam_initialize(3) of corosync 3.1 for the policies and the interval. The restart limit is
///   modeled on `StartLimitBurst` in systemd.unit(5).
package struct SupervisionSettings: Sendable, Equatable {
    package enum Recovery: String, Sendable, CaseIterable {
        /// The supervisor exits when the command exits or fails.
        case quit
        /// The supervisor restarts the command.
        case restart
    }

    package enum HealthCheck: Sendable, Equatable {
        /// The command is considered failed only if it exits.
        case none
        /// A shell command that runs once per interval and must succeed within one interval.
        case command(String)
        /// The command must write to a file descriptor at least once per interval.
        case heartbeat
    }

    package var recovery = Recovery.restart
    /// Whether the command runs only while this node's partition is quorate.
    package var followsQuorum = false
    package var healthCheck = HealthCheck.none
    /// The health check interval.
    package var interval = Duration.seconds(10)
    /// The startup period of a new instance, during which no checks run and missing heartbeats are ignored.
    package var startup = Duration.zero
    /// The time between the warning signal and SIGKILL.
    package var grace = Duration.seconds(10)
    /// The signal that asks the command to exit.
    package var warningSignal: Int32
    /// How often the command may be restarted, or `nil` for no limit, as in Corosync's SAM library.
    package var restartLimit: RestartLimit? = RestartLimit(count: 5, window: .seconds(60))
    /// The delay before a restart.
    package var pause = Duration.milliseconds(100)
    /// Whether exit status 0 also counts as a failure, as it does in SAM while health checks are on.
    package var treatsSuccessAsFailure = false

    package init(warningSignal: Int32) { self.warningSignal = warningSignal }
}

/// A limit of `count` restarts in any period of length `window`.
package struct RestartLimit: Sendable, Equatable {
    package var count: Int
    package var window: Duration

    package init(count: Int, window: Duration) {
        self.count = count
        self.window = window
    }
}
