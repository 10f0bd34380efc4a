internal import CRMSyntax
internal import CommandSession
internal import ToolSupport

/// `crm_standby`: shows or changes a node's standby state.
///
/// - Source: crm_standby(8).
let crmStandbyProgram = Command(
    "crm_standby", "Query or change whether a node is in standby",
    usage: ["--query|--update on|--delete [-N NODE] [-l forever|reboot]"],
    options: crmAttributeProgram.options
) { session, arguments in
    var arguments = arguments
    arguments.set("name", "standby")
    guard !arguments.has("lifetime") else { return try crmAttributeProgram.run(session, arguments) }
    // The default is the permanent attribute. A query falls back to the transient one if no permanent one is set.
    let node = try session.nodes.attributeTarget(arguments.value("node"))
    if arguments.has("delete") {
        for lifetime in ["reboot", "forever"] {
            arguments.set("lifetime", lifetime)
            try crmAttributeProgram.run(session, arguments)
        }
        return
    }
    let isQuery = !arguments.has("update")
    let isPermanent = try session.nodes.element(node).values(in: "instance_attributes").contains {
        $0.name == "standby"
    }
    arguments.set("lifetime", isQuery && !isPermanent ? "reboot" : "forever")
    if isQuery, !isPermanent, !arguments.has("default") { arguments.set("default", "off") }
    try crmAttributeProgram.run(session, arguments)
}
