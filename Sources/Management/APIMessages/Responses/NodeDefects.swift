internal import JSONText

/// The signs that a node has run into a bug in Lockstep.
package struct NodeDefects: Sendable, Equatable {
    /// How many times an invariant was violated since the daemon started.
    package var invariantViolations: Int
    /// When the daemon last crashed, in seconds since 1970, or `nil` if the node has no report of a crash.
    package var daemonCrashTime: Int64?
    /// Like `daemonCrashTime`, for the scheduler's process.
    package var schedulerCrashTime: Int64?

    package init(invariantViolations: Int = 0, daemonCrashTime: Int64? = nil, schedulerCrashTime: Int64? = nil) {
        self.invariantViolations = invariantViolations
        self.daemonCrashTime = daemonCrashTime
        self.schedulerCrashTime = schedulerCrashTime
    }
}

extension NodeDefects {
    var json: JSON {
        .object([
            "invariant_violations": .integer(Int64(invariantViolations)),
            "daemon_crash_time": daemonCrashTime.map(JSON.integer),
            "scheduler_crash_time": schedulerCrashTime.map(JSON.integer),
        ])
    }

    init(_ json: JSON) {
        self.init(
            invariantViolations: Int(clamping: json["invariant_violations"]?.integer ?? 0),
            daemonCrashTime: json["daemon_crash_time"]?.integer,
            schedulerCrashTime: json["scheduler_crash_time"]?.integer)
    }
}
