internal import Agents
internal import Basics

/// What becomes of a stop while an action that a crash has interrupted may still start the resource.
package enum InterruptionPolicy: Sendable, Equatable {
    /// It counts, because fencing is disabled or there is no other node.
    case trust
    /// It fails, so that another member fences this node and takes over.
    case fail
    /// It waits until the action has timed out. After each `round`, it is abandoned, so that the DC asks again instead of
    /// taking it for lost.
    case wait(round: Duration)
}

/// The resources whose last action was cut short by the end of an earlier daemon.
///
/// Such a resource may be half started, or on its way up, although its agent says that it is not running. Its first
/// probe is therefore reported as failed, so that the cluster stops it, and so is every later one for as long as the
/// action may still continue. A stop proves nothing in that time.
///
/// Invariant: unless the `InterruptionPolicy` is `trust`, no stop succeeds while an action may continue.
struct InterruptedResources: Sendable {
    private var unprobed: Set<String>
    private var inDoubt: [String: [InterruptedAction]]
    /// The resources whose stop has begun to wait. It keeps waiting when another node joins.
    private var waiting: [String: Duration] = [:]
    var policy = InterruptionPolicy.trust

    init(_ actions: [InterruptedAction]) {
        inDoubt = Dictionary(grouping: actions, by: \.action.resource)
        unprobed = Set(inDoubt.keys)
    }

    var resources: some Sequence<String> { inDoubt.keys }

    /// Returns how long the stop of a resource must wait, if at all, and whether it can run then.
    mutating func delay(ofStopping resource: String, at now: Instant) -> (time: Duration, isEnough: Bool)? {
        guard let end = inDoubt[resource]?.filter({ $0.mayContinue(at: now) }).map(\.deadline).max() else { return nil }
        if case .wait(let round) = policy { waiting[resource] = round }
        return waiting[resource].map { end - now < $0 ? (end - now + .milliseconds(1), true) : ($0, false) }
    }

    /// Replaces what an agent said with the result to report. Returns `true` if that ends the doubt about the resource.
    mutating func review(
        _ verdict: inout OutcomeTranslation, of request: OperationRequest, isUnit: Bool, at now: Instant
    ) -> Bool {
        guard !inDoubt.isEmpty, let actions = inDoubt[request.resource], let first = actions.first else { return false }
        func reason(_ interrupted: InterruptedAction) -> String {
            "lockstepd ended during the \(interrupted.action.operation) action"
        }
        let isFirst = unprobed.remove(request.resource) != nil
        let surviving = actions.first(where: \.hasSurvivors)
        let state = verdict.code.withoutDegradation
        switch request.operation {
        case "stop":
            // Stopping a systemd unit cancels its start job, but other helpers make no such promise.
            let continuing = isUnit || policy == .trust ? nil : actions.first { $0.mayContinue(at: now) }
            if let surviving {
                verdict = .init(.done, .genericError, "\(reason(surviving)), whose processes cannot be killed")
            } else if let continuing {
                verdict = .init(.done, .genericError, "\(reason(continuing)), which may still continue")
            }
            guard verdict.status == .done, verdict.code == .ok || verdict.code == .notInstalled else { return false }
        case "monitor":
            guard verdict.status == .done, verdict.code.isHealthyState else { return false }
            // Otherwise the resource was cleaned up and has been probed again, so the administrator has seen it.
            let continuing = actions.first { $0.mayContinue(at: now) && !$0.hasReached(state) }
            if let cause = surviving ?? continuing ?? (isFirst ? first : nil) {
                verdict = .init(.done, state == .runningPromoted ? .failedPromoted : .genericError, reason(cause))
                return false
            }
        default: return false
        }
        (inDoubt[request.resource], waiting[request.resource]) = (nil, nil)
        return true
    }
}

extension InterruptedAction {
    /// Whether the action may yet start or promote the resource.
    fileprivate func mayContinue(at now: Instant) -> Bool {
        now < deadline && !["stop", "demote"].contains(action.operation)
    }

    /// Whether a monitor's result shows that the action is complete.
    fileprivate func hasReached(_ state: ResultCode) -> Bool {
        state == .runningPromoted || state == .ok && ["start", "migrate_from"].contains(action.operation)
    }
}
