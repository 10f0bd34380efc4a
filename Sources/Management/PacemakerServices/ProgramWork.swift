package import Agents
package import Executor
package import ResourceManager
package import XMLTree

/// What this machine does for programs themselves, apart from all that it does for the cluster.
package enum ProgramWork: Sendable {
    case run(Run, AgentInvocation)
    /// Ends a run before its time; its outcome still comes.
    case terminate(Run)
    case arm(OperationExecutor.Timer, after: Duration)
    case cancel(OperationExecutor.Timer)
    /// Never before the last one has its outcome.
    case computeSchedule(ScheduleID, XMLElement)

    /// A run of an agent, by who numbers it.
    package enum Run: Hashable, Sendable {
        case resource(AgentRunID)
        case device(AgentRunID)
    }

    /// What came of it.
    package enum Outcome: Sendable {
        case agentFinished(Run, AgentOutcome)
        case timerFired(OperationExecutor.Timer)
        case scheduleComputed(ScheduleOutcome)
    }
}
