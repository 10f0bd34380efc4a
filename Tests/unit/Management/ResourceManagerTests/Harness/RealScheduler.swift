import Basics
import ResourceManager
import Scheduler
import TransitionGraph
import XMLTree

/// Runs the real scheduler in the same way as the daemon's worker.
func scheduleForReal(_ cib: XMLElement, _ now: WallTime) -> ScheduleOutcome {
    let input = SchedulerInput(cib: cib, now: now)
    return .computed(ComputedSchedule(schedule(input), for: input))
}
