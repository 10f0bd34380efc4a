internal import CIBReading
internal import Scheduler

/// An operation result, as recorded in a resource's history.
struct HistoryRecord: Sendable {
    /// The resource name used in operation keys.
    var resource: String
    var task: String
    /// The operation's interval, in milliseconds.
    var interval: UInt32
    var status: Int32
    /// The expected exit status.
    var targetStatus: Int32
    var reason: String
    /// The agent's parameters and the action's meta-attributes; `nil` if they are unknown.
    var attributes: [String: String]?
    var node: String
    /// When the operation ran, in seconds since the epoch.
    var time: Int64
    var featureSet: String

    /// Writes the record into a resource's history.
    func record(in history: inout RecordedResource) {
        let task = task == "reload" || task == "reload-agent" ? "start" : task
        let key = "\(resource)_\(task)_\(interval)"
        let last = max(history.lastCall, 0)
        let callID = min(last, .max - 1) + 1
        let isNotification = task == "notify"
        let hasFailed = !isNotification && status != targetStatus
        let isMigration = task == "migrate_to" || task == "migrate_from"
        var ids: [String]
        if isNotification {
            let kind = attributes?["CRM_meta_notify_type"] ?? ""
            ids = ["\(resource)_\(kind)_notify_\(attributes?["CRM_meta_notify_operation"] ?? "")_0"]
        } else if isMigration {
            ids = [key]
        } else if hasFailed {
            ids = ["\(resource)_last_failure_0"] + (interval == 0 ? ["\(resource)_last_0"] : [])
        } else {
            ids = [interval > 0 ? key : "\(resource)_last_0"]
        }
        for id in ids {
            history.editEntry(id) { entry in
                write(
                    to: &entry, key: key, task: task, callID: callID, exit: isNotification ? 0 : status,
                    reason: hasFailed && !isMigration ? reason : "")
            }
        }
    }

    private func write(
        to entry: inout RecordedOperation, key: String, task: String, callID: Int32, exit: Int32, reason: String
    ) {
        let transition = "\(callID):-1:\(targetStatus):xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"
        entry.write([
            "operation_key": key, "operation": task, "crm-debug-origin": "crm_simulate", "crm_feature_set": featureSet,
            "transition-key": transition, "transition-magic": "0:\(exit);\(transition)", "exit-reason": reason,
            "on_node": node, "call-id": String(callID), "rc-code": String(exit), "op-status": "0",
            "interval": String(interval), "last-rc-change": String(time), "exec-time": "0", "queue-time": "0",
        ])
        if entry.isMigrationStep {
            entry.write([
                "migrate_source": attributes?["CRM_meta_migrate_source"],
                "migrate_target": attributes?["CRM_meta_migrate_target"],
            ])
        }
        guard let digest = attributes.map(OperationDigest.of(attributes:)), digest != entry.digest else { return }
        // The digests of an earlier operation's parameters would make every later run plan a restart.
        entry.write([
            "op-digest": digest, "op-force-restart": nil, "op-restart-digest": nil, "op-secure-params": nil,
            "op-secure-digest": nil,
        ])
    }
}
