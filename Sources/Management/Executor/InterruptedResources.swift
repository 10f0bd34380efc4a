internal import Agents

/// The resources whose last action was cut short by the end of an earlier daemon.
///
/// Such a resource may be half started, or on its way up, although its agent says that it is not running. Its first
/// probe is therefore reported as failed, so that the cluster stops it, exactly as after a timeout.
struct InterruptedResources: Sendable {
    private var unprobed: [String: String] = [:]
    /// The resources that cannot be stopped, because the interrupted action may still continue.
    private var unstoppable: Set<String> = []

    init(_ actions: [InterruptedAction]) {
        for interrupted in actions {
            unprobed[interrupted.action.resource] = interrupted.action.operation
            if interrupted.hasSurvivors { unstoppable.insert(interrupted.action.resource) }
        }
    }

    /// Returns the result to report for an operation, given what its agent said.
    mutating func review(_ verdict: OutcomeTranslation, of request: OperationRequest) -> OutcomeTranslation {
        if request.operation == "stop", unstoppable.contains(request.resource) {
            return OutcomeTranslation(.done, .genericError, "processes of an interrupted action cannot be killed")
        }
        guard !unprobed.isEmpty, let operation = unprobed.removeValue(forKey: request.resource),
            request.operation == "monitor", verdict.status == .done, verdict.code.isHealthyState
        else { return verdict }
        let isPromoted = verdict.code.withoutDegradation == .runningPromoted
        return OutcomeTranslation(
            .done, isPromoted ? .failedPromoted : .genericError, "lockstepd ended during the \(operation) action")
    }
}
