internal import Agents
import Basics
import Executor
import XMLTree

/// Builds the executor's messages to clients.
///
/// - Source: The messages that `liblrmd` from Pacemaker 2.1.5 accepts.
enum ExecutorMessage {
    static func reply(_ code: ReplyCode) -> XMLElement { reply(number: code.rawValue) }

    /// Returns an `lrmd_reply` message.
    ///
    /// - Parameter number: The result: the call ID of an accepted operation, or the raw value of a `ReplyCode`.
    static func reply(number: Int) -> XMLElement {
        XMLElement("lrmd_reply", ["lrmd_origin": "lockstep", "lrmd_rc": String(number), "lrmd_callid": "0"])
    }

    static func description(of resource: String, standard: String?, provider: String?, type: String?) -> XMLElement {
        var answer = reply(.ok)
        answer["lrmd_rsc_id"] = resource
        answer["lrmd_class"] = standard
        answer["lrmd_provider"] = provider
        answer["lrmd_type"] = type
        return answer
    }

    /// Returns the notification that a command was received.
    static func notice(of command: String, resource: String? = nil, call: Int32 = 0) -> XMLElement {
        XMLElement(
            "lrmd_notify",
            [
                "lrmd_origin": "lockstep", "lrmd_rc": "0", "lrmd_callid": String(call), "lrmd_op": command,
                "lrmd_rsc_id": resource,
            ])
    }

    /// Returns the notification that an operation, or one run of a recurring operation, has finished.
    ///
    /// - Parameter isOrphan: Whether the resource has been unregistered.
    static func notice(
        of result: OperationResult, _ order: ExecutorCommand.Order, call: Int32, isOrphan: Bool
    ) -> XMLElement {
        var element = notice(of: "lrmd_rsc_exec", resource: order.resource, call: call)
        let words = result.errorOutput.isEmpty ? result.output : result.errorOutput
        let values: KeyValuePairs<String, String?> = [
            "lrmd_rsc_action": order.action, "lrmd_rsc_userdata_str": order.label,
            "lrmd_rsc_interval": String(order.interval), "lrmd_timeout": String(order.timeout),
            "lrmd_rsc_start_delay": String(order.startDelay), "lrmd_exec_rc": String(result.code.rawValue),
            "lrmd_exec_op_status": String(result.status.rawValue), "lrmd_rsc_deleted": isOrphan ? "1" : "0",
            "lrmd_run_time": String(result.lastRun.seconds), "lrmd_rcchange_time": String(result.lastChange.seconds),
            "lrmd_exec_time": String(result.executionTime.milliseconds),
            "lrmd_queue_time": String(result.queueTime.milliseconds),
            "lrmd_rsc_exit_reason": result.exitReason.isEmpty ? nil : result.exitReason,
            "lrmd_rsc_output": words.isEmpty ? nil : words,
        ]
        for (name, value) in values { element[name] = value }
        element.children = order.given.map { [$0] } ?? []
        return element
    }
}
