internal import APIMessages
import Basics
import ResourceManager
import XMLTree

/// Implements the protocol of `pacemakerd`, which starts Pacemaker's other daemons and reports their state.
enum PacemakerdCalls {
    static func serve(_ call: ClientCall) -> Step {
        switch call["crm_task"] {
        case "ping":
            return .ask(.status) { response in
                var state = "running"
                if case .status(let status) = response, status.phase == .leaving { state = "shutting_down" }
                let answer = XMLElement(
                    "ping_response",
                    [
                        "crm_subsystem": "pacemakerd", "pacemakerd_state": state,
                        "crm-timestamp": String(call.time.seconds), "result": "ok",
                    ])
                return .acknowledge(
                    acknowledgement(),
                    then: .tell(ControllerMessage.reply(to: call, from: "pacemakerd", to: call["crm_sys_from"], answer))
                )
            }
        case "quit":
            return .ask(.shutDown) { response in
                if case .refused(let failure) = response {
                    return .acknowledge(acknowledgement(failure.code == .forbidden ? 4 : 1))
                }
                return .acknowledge(acknowledgement())
            }
        default: return .acknowledge(acknowledgement())
        }
    }
}

/// The reply envelope of Pacemaker's controller and `pacemakerd`.
enum ControllerMessage {
    /// Wraps `content` in the reply to a client's message.
    ///
    /// - Parameters:
    ///   - system: The name of the replying daemon, such as `crmd`.
    ///   - source: The replying node, or `nil` to omit it.
    static func reply(
        to call: ClientCall, from system: String, to receiver: String?, node source: String? = nil,
        _ content: XMLElement
    ) -> XMLElement {
        XMLElement(
            "create_reply_adv",
            [
                "origin": "lockstep", "t": "crmd", "version": call["version"], "subt": "response",
                "reference": call["reference"], "crm_task": call["crm_task"], "crm_sys_to": receiver,
                "crm_sys_from": system, "src": source,
            ], children: [XMLElement("crm_xml", children: [content])])
    }
}
