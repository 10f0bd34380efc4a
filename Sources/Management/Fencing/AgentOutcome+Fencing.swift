internal import Agents

extension AgentOutcome {
    /// What to tell the operator about a run that failed: what it complained of, or how it ended.
    var fencingFailure: String {
        if let lastComplaint { return lastComplaint }
        switch ending {
        case .exited(let status): return "the fence agent ended with status \(status)"
        case .signalled(let signal): return "the fence agent was ended by signal \(signal)"
        case .timedOut: return "the fence agent took too long"
        case .terminated: return "the fence agent was stopped"
        case .notStarted(.missing(let path)): return "\(path) does not exist"
        case .notStarted(.notExecutable(let path)): return "\(path) cannot be executed"
        case .notStarted(.refused(let reason)): return reason
        case .notStarted(.secretMissing(let parameter)): return "there is no secret for the parameter \(parameter)"
        }
    }
}
