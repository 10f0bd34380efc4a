internal import APIMessages
internal import AccessControl
import CIB
import ResourceManager
import TransitionGraph
import XMLTree

/// Implements the protocol of Pacemaker's scheduler. A client sends a CIB and receives its transition graph, which is
/// not executed.
enum SchedulerCalls {
    static func serve(_ call: ClientCall) -> Step {
        guard call["crm_task"] == "pe_calc" else {
            // Status 2 means an invalid parameter.
            return .acknowledge(call["crm_task"] == "hello" ? acknowledgement() : acknowledgement(2))
        }
        // The scheduler runs as root, so restricted users get status 4 (insufficient privileges).
        guard call.ipcClient.identity.isPrivileged else { return .acknowledge(acknowledgement(4)) }
        let document = call.content.child("crm_xml")?.children.first ?? XMLElement("cib")
        return .acknowledge(acknowledgement(), then: .schedule(document) { .tell(reply(to: call, $0)) })
    }

    private static func reply(to call: ClientCall, _ outcome: ScheduleOutcome) -> XMLElement {
        // Like Pacemaker, reply to an unreadable CIB with an empty graph.
        var graph = XMLElement("transition_graph", ["transition_id": "0", "cluster-delay": "0"])
        var (hasErrors, hasWarnings) = (true, false)
        if case .computed(let schedule) = outcome {
            graph = schedule.graph.xml
            // This was the attribute's name before Pacemaker 3.0.2.
            graph["stonith-timeout"] = graph["fencing-timeout"]
            let errors = schedule.warnings.count { $0.hasPrefix("error: ") }
            (hasErrors, hasWarnings) = (errors > 0, schedule.warnings.count > errors)
        }
        var reply = ControllerMessage.reply(to: call, from: "pengine", to: call["crm_sys_from"], graph)
        reply["config-errors"] = hasErrors ? "1" : "0"
        reply["config-warnings"] = hasWarnings ? "1" : "0"
        return reply
    }
}
