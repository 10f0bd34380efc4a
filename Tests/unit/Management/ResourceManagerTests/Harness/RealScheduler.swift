import ClusterTypes
import ResourceManager
import Scheduler
import TransitionGraph
import XMLTree

/// Runs the real scheduler in the same way as the daemon's worker.
func scheduleForReal(_ cib: XMLElement, _ now: WallTime) -> ScheduleOutcome {
    .computed(ComputedSchedule(schedule(SchedulerInput(cib: cib, now: now))))
}
