internal import Agents

/// The resources whose last action was cut short by the end of an earlier daemon.
///
/// Such a resource may be half started, or on its way up, although its agent says that it is not running. Its first
/// probe is therefore reported as failed, so that the cluster stops it. If the action may still continue, the stop
/// proves nothing and is reported as failed too, so that the node is fenced.
struct InterruptedResources: Sendable {
    private var unprobed: Set<String>
    private var unstopped: [String: InterruptedAction]
    /// Whether another node could take over after fencing this one. If not, a failed stop would only block the resource.
    var canBeFenced = false

    init(_ actions: [InterruptedAction]) {
        unstopped = Dictionary(actions.map { ($0.action.resource, $0) }) { first, _ in first }
        unprobed = Set(unstopped.keys)
    }

    /// Returns the result to report for an operation, given what its agent said.
    mutating func review(_ verdict: OutcomeTranslation, of request: OperationRequest, isUnit: Bool)
        -> OutcomeTranslation
    {
        guard !unstopped.isEmpty, let interrupted = unstopped[request.resource] else { return verdict }
        let reason = "lockstepd ended during the \(interrupted.action.operation) action"
        let isFirst = unprobed.remove(request.resource) != nil
        if request.operation == "stop" {
            if interrupted.hasSurvivors {
                return .init(.done, .genericError, "\(reason), whose processes cannot be killed")
            }
            unstopped[request.resource] = nil
            // Stopping a systemd unit cancels its start job, but other helpers make no such promise.
            let mayContinue =
                interrupted.isRecent && !isUnit
                && !["stop", "demote"].contains(interrupted.action.operation)
            return mayContinue && canBeFenced
                ? .init(.done, .genericError, "\(reason), which may still continue") : verdict
        }
        // The resource was cleaned up and has been probed again, so the administrator has taken care of it.
        if request.operation == "monitor", !isFirst, !interrupted.hasSurvivors { unstopped[request.resource] = nil }
        guard isFirst, request.operation == "monitor", verdict.status == .done, verdict.code.isHealthyState else {
            return verdict
        }
        return .init(
            .done, verdict.code.withoutDegradation == .runningPromoted ? .failedPromoted : .genericError, reason)
    }
}
