internal import APIMessages
import CIB
import ResourceManager
import TransitionGraph
import XMLTree

/// The words of Pacemaker's scheduler: a program brings a CIB, and gets the transition graph for it. Nothing of it is carried out.
enum SchedulerCalls {
    static func serve(_ call: ProgramCall) -> Step {
        guard call["crm_task"] == "pe_calc" else {
            // Status 2: a parameter is not valid.
            return .acknowledge(call["crm_task"] == "hello" ? acknowledgement() : acknowledgement(2))
        }
        // The scheduler runs as root. Status 4: insufficient privileges.
        guard call.program.identity.subject == nil else { return .acknowledge(acknowledgement(4)) }
        let document = call.content.child("crm_xml")?.children.first ?? XMLElement("cib")
        return .acknowledge(acknowledgement(), then: .schedule(document) { .tell(reply(to: call, $0)) })
    }

    private static func reply(to call: ProgramCall, _ outcome: ScheduleOutcome) -> XMLElement {
        // As Pacemaker answers a document that it cannot read: with a graph in which nothing happens.
        var graph = XMLElement("transition_graph", ["transition_id": "0", "cluster-delay": "0"])
        var (hasErrors, hasWarnings) = (true, false)
        if case .computed(let schedule) = outcome {
            graph = schedule.graph.xml
            // Its name before Pacemaker 3.0.2.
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
