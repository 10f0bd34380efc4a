internal import Agents
internal import XMLTree

/// The parameters and role that a resource is running with on this node, derived from its operation results.
struct RunningResource: Sendable {
    private var parameters: [XMLElement.Attribute]?
    /// The operation that put the resource into its current role: `start` or `promote`.
    private var roleOperation = "start"

    /// Whether the last probe, start, stop or migration left the resource running here.
    private(set) var isActive = false

    /// Whether no operation has established the resource's parameters yet.
    var isUnknown: Bool { parameters == nil }

    /// Replaces a request's parameters with those the resource is running with, because the configuration may have
    /// changed since.
    func restoreParameters(_ request: inout OperationRequest) {
        guard let parameters else { return }
        request.attributes = parameters + request.attributes.filter { $0.name.hasPrefix("CRM_meta_") }
    }

    /// Updates the known parameters and role from an operation's result. For a promote, a demote or an unimplemented
    /// reload, it also rewrites `result` to show the parameters that the resource is really running with.
    mutating func learn(from result: inout OperationResult) {
        if result.request.isReload {
            result.reloadRecordedAs = roleOperation
            if result.status == .done, result.code == .unimplemented {
                // The resource is still healthy and still has its old parameters.
                result.needsRestart = true
                result.code = .ok
                restoreParameters(&result.request)
            }
        }
        // The request has the new parameters, but the resource still runs with the old ones. Its history must show the
        // difference.
        if ["promote", "demote"].contains(result.request.operation) { restoreParameters(&result.request) }
        let request = result.request
        guard request.interval == .zero else { return }
        let hasSucceeded = result.status == .done && !result.judgement.isFailure
        if ["monitor", "start", "stop", "migrate_to", "migrate_from"].contains(request.operation) {
            isActive =
                hasSucceeded && result.code != .notRunning && !["stop", "migrate_to"].contains(request.operation)
        }
        switch request.operation {
        case "start":
            // Even a failed start may have used these parameters.
            remember(request)
            roleOperation = "start"
        case _ where !hasSucceeded: break
        case "reload", "reload-agent": remember(request)
        case "migrate_from", "monitor":
            remember(request)
            roleOperation = result.code.withoutDegradation == .runningPromoted ? "promote" : "start"
        case "promote": roleOperation = "promote"
        case "demote": roleOperation = "start"
        default: break
        }
    }

    /// Stores the request's parameters. `OCF_CHECK_LEVEL` belongs to the operation, not to the resource.
    private mutating func remember(_ request: OperationRequest) {
        parameters = request.attributes.filter { !$0.name.hasPrefix("CRM_meta_") && $0.name != "OCF_CHECK_LEVEL" }
    }
}
