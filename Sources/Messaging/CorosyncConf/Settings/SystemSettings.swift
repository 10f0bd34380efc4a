/// The settings in the `system` section of corosync.conf(5) that Lockstep uses.
package struct SystemSettings: Sendable, Equatable {
    /// The scheduling priority of the messaging thread.
    package enum Priority: Sendable, Equatable {
        /// The highest or lowest real-time priority.
        case highest, lowest
        /// An ordinary thread with this nice value, -20 to 19.
        case nice(Int32)

        /// Parses `max`, `min` or a nice value.
        init?(_ text: String) {
            switch text {
            case "max": self = .highest
            case "min": self = .lowest
            default:
                guard let number = Int32(text), (-20...19).contains(number) else { return nil }
                self = .nice(number)
            }
        }
    }

    /// Whether the messaging thread uses real-time scheduling (`sched_rr`). Default yes.
    package var usesRealTime = true
    /// The scheduling priority of the messaging thread (`priority`). Default `max`.
    package var priority = Priority.highest

    package init() {}
}
