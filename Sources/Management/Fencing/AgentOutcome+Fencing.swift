internal import Agents

extension AgentOutcome {
    /// Whether an agent that is built on the library of fence-agents has succeeded without a command to the device.
    var foundAlreadyOff: Bool { ending == .exited(0) && output.contains("Success: Already OFF") }

    /// The reason to report for a failed run: the agent's last error message, or else how the process ended.
    var fencingFailure: String {
        if let lastErrorLine { return lastErrorLine }
        switch ending {
        case .exited(let status): return "the fence agent exited with status \(status)"
        case .signaled(let signal): return "the fence agent was killed by signal \(signal)"
        case .timedOut: return "the fence agent timed out"
        case .terminated: return "the fence agent was stopped"
        case .notStarted(let failure): return failure.description
        }
    }
}
