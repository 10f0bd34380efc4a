internal import Agents
internal import Basics
package import CIBReading
package import XMLTree

/// An entry of a resource's operation history: an `lrm_rsc_op` element of the CIB's status section.
///
/// - Source: the status section as Pacemaker 2.1.5 writes it (feature set 3.16.1).
package struct OperationRecord: Sendable, Equatable {
    package var result: OperationResult
    /// The node on which the operation ran.
    package var node: String
    /// The part of the daemon that wrote the entry (`crm-debug-origin`).
    package var origin: String
    package var featureSet: String

    package init(
        _ result: OperationResult, node: String, origin: String = lockstepOrigin, featureSet: String = "3.16.1"
    ) {
        self.result = result
        self.node = node
        self.origin = origin
        self.featureSet = featureSet
    }

    /// The one or two `lrm_rsc_op` entries that record this result. Each replaces the existing entry with the same ID.
    ///
    /// | Result | Non-recurring operation | Recurring operation |
    /// |---|---|---|
    /// | Failed or degraded | `RSC_last_failure_0` and `RSC_last_0` | `RSC_last_failure_0` |
    /// | As expected | `RSC_last_0` | `RSC_OPERATION_INTERVAL` |
    ///
    /// Migrations and notifications have entries of their own.
    package var entries: [RecordedOperation] {
        if result.confirmsHistory { return [] }
        guard result.reloadRecordedAs == "promote", result.judgement.isFailure else { return ids.map(entry) }
        // The pending reload has replaced the record of the promotion. Without it, the recovery would skip the demotion.
        var (failure, promotion) = (self, self)
        failure.result.reloadRecordedAs = "start"
        (promotion.result.status, promotion.result.code, promotion.result.exitReason) = (.done, .ok, "")
        promotion.result.callID -= 1
        return failure.entries.prefix(1) + promotion.entries
    }

    package var elements: [XMLElement] { entries.map(\.element) }

    /// What adds the result to the resource's history when it is merged into it.
    package var history: RecordedResource {
        var history = RecordedResource(id: result.request.resource, agent: result.request.agent, entries: entries)
        if result.request.verifies != nil { history.isUnverified = false }
        return history
    }

    private var ids: [String] {
        let request = result.request
        switch request.operation {
        case "notify":
            let type = request["CRM_meta_notify_type"] ?? "pre"
            let operation = request["CRM_meta_notify_operation"] ?? "start"
            return ["\(request.resource)_\(type)_notify_\(operation)_0"]
        case "migrate_to", "migrate_from": return [key]
        default:
            let last = "\(request.resource)_last_0"
            if result.judgement.isUnexpected || result.judgement.isDegraded {
                let failure = "\(request.resource)_last_failure_0"
                return request.interval > .zero ? [failure] : [failure, last]
            }
            return [request.interval > .zero ? key : last]
        }
    }

    /// The operation name to record in the history. A reload is never recorded under its own name. If the agent
    /// returned a result, the reload is recorded as `start`, or as `promote` if it succeeded on a promoted resource.
    /// Otherwise it is recorded as `monitor`.
    private var operation: String {
        guard result.request.isReload else { return result.request.operation }
        return result.status == .done ? result.reloadRecordedAs : "monitor"
    }

    private var key: String {
        OperationKey(
            resource: result.request.resource, operation: operation, interval: result.request.interval
        ).description
    }

    /// The status and exit code to record. Failed notifications are recorded as successful.
    private var outcome: (status: ExecutionStatus, code: ResultCode) {
        if result.request.operation == "notify", result.status != .pending { return (.done, .ok) }
        return (result.status, result.code)
    }

    private func entry(_ id: String) -> RecordedOperation {
        let request = result.request
        let (status, code) = outcome
        let magic = "\(status.rawValue):\(code.rawValue);\(request.transitionKey)"
        let isMigration = request.operation == "migrate_to" || request.operation == "migrate_from"
        return RecordedOperation(
            attributes: [
                "id": id,
                "operation_key": key,
                "operation": operation,
                "crm-debug-origin": origin,
                "crm_feature_set": featureSet,
                "transition-key": request.transitionKey,
                "transition-magic": magic,
                "exit-reason": result.judgement.isUnexpected || result.judgement.isDegraded ? result.exitReason : "",
                "on_node": node,
                "call-id": String(result.callID),
                "rc-code": String(code.rawValue),
                "op-status": String(status.rawValue),
                "interval": String(request.interval.milliseconds),
                "last-rc-change": String((request.interval > .zero ? result.lastChange : result.lastRun).seconds),
                "exec-time": String(result.executionTime.milliseconds),
                "queue-time": String(result.queueTime.milliseconds),
                "migrate_source": isMigration ? request["CRM_meta_migrate_source"] : nil,
                "migrate_target": isMigration ? request["CRM_meta_migrate_target"] : nil,
                "migration": result.migration,
                "since-last-worked": result.sinceLastWorked.map { String($0.milliseconds) },
                ResourceHold.attribute: result.hold?.rawValue,
                "op-digest": result.digests.all,
                "op-force-restart": result.digests.restartParameters,
                "op-restart-digest": result.digests.restart,
                "op-secure-params": result.digests.secureParameters,
                "op-secure-digest": result.digests.secure,
            ])
    }
}
