package import Agents
package import Executor
package import ResourceManager
package import XMLTree

/// Work that this node does on behalf of a Pacemaker IPC client rather than for the cluster: running an agent, a timer
/// or the scheduler.
package enum ClientJob: Sendable {
    case run(Run, AgentInvocation)
    /// Kills a running agent. An `agentFinished` outcome still follows.
    case terminate(Run)
    case arm(OperationExecutor.Timer, after: Duration)
    case cancel(OperationExecutor.Timer)
    /// Runs the scheduler on a CIB. Only one run is requested at a time.
    case computeSchedule(ScheduleID, XMLElement)

    /// Identifies the run of a resource agent (`resource`) or a fence agent (`device`). The two are numbered
    /// separately.
    package enum Run: Hashable, Sendable {
        case resource(AgentRunID)
        case device(AgentRunID)
    }

    /// The result of the work.
    package enum Outcome: Sendable {
        case agentFinished(Run, AgentOutcome)
        case timerFired(OperationExecutor.Timer)
        case scheduleComputed(ScheduleOutcome)
    }
}
