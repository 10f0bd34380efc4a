internal import Glibc

/// How the kernel schedules a latency-critical thread.
package enum SchedulingClass: Sendable, Equatable {
    /// SCHED_RR at the given priority, which runs ahead of every normal process.
    case realTime(priority: Int32)
    /// Normal scheduling with a negative nice value.
    case preferred(nice: Int32)
    /// Default scheduling, which is all that an unprivileged process gets.
    case ordinary
}

package enum Scheduling {
    /// Raises the scheduling priority of the calling thread, and of threads that it starts later. Real-time scheduling
    /// is tried first, then a nice value. Returns the scheduling class that took effect.
    ///
    /// - Parameters:
    ///   - usesRealTime: whether to try real-time scheduling.
    ///   - isLowest: whether to use the lowest real-time priority instead of the highest.
    ///   - nice: the nice value, from -20 to 19, to use if real-time scheduling is not requested or not permitted.
    /// - Source: `sched_rr` and `priority` in the system section of corosync.conf(5); sched(7).
    package static func raiseCallingThread(
        usesRealTime: Bool = true, isLowest: Bool = false, nice: Int32 = -20
    ) -> SchedulingClass {
        var parameters = sched_param()
        parameters.sched_priority = isLowest ? sched_get_priority_min(SCHED_RR) : sched_get_priority_max(SCHED_RR)
        if usesRealTime, parameters.sched_priority > 0,
            pthread_setschedparam(pthread_self(), SCHED_RR, &parameters) == 0
        {
            return .realTime(priority: parameters.sched_priority)
        }
        // On Linux the nice value is per thread, and 0 means the calling thread.
        if setpriority(Int32(PRIO_PROCESS.rawValue), 0, nice) == 0 { return .preferred(nice: nice) }
        return .ordinary
    }

    /// Locks the process's memory, so that no page fault delays the Totem token.
    ///
    /// Pages are locked on first use. Otherwise each thread's whole 8 MB stack would be resident.
    ///
    /// - Returns: false if locking is not permitted (RLIMIT_MEMLOCK without CAP_IPC_LOCK).
    package static func lockMemory() -> Bool {
        let lockWhenTouched: Int32 = 4  // MCL_ONFAULT of mlockall(2), which the headers of Swift's overlay leave out.
        if mlockall(Int32(MCL_CURRENT) | Int32(MCL_FUTURE) | lockWhenTouched) != 0 { return false }
        return true
    }
}
