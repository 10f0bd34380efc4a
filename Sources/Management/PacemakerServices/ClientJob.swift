package import Agents
package import Executor
package import ResourceManager
package import XMLTree

/// Work that this node does directly for a client, separately from its work for the cluster.
package enum ClientJob: Sendable {
    case run(Run, AgentInvocation)
    /// Kills a run. Its outcome is still delivered.
    case terminate(Run)
    case arm(OperationExecutor.Timer, after: Duration)
    case cancel(OperationExecutor.Timer)
    /// Runs the scheduler. This is never requested until the previous run has finished.
    case computeSchedule(ScheduleID, XMLElement)

    /// Identifies an agent run by the component that started it.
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
