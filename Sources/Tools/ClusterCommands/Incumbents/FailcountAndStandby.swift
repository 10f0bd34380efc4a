internal import ClusterTypes

/// `crm_failcount`: shows or clears a resource's fail count on a node.
///
/// - Source: crm_failcount(8).
let crmFailcountProgram = Command(
    "crm_failcount", "Query or delete the fail count of a resource", usage: ["-r RESOURCE --query|--delete [-N NODE]"],
    options: [
        CommandOption("resource", "r", value: "RESOURCE", "Resource ID"),
        CommandOption("query", "G", "Show the fail count"), CommandOption("delete", "D", "Clear the failures"),
        CommandOption("node", "N", value: "NODE", "Target node (default: the local node)"),
        CommandOption("uname", "U", value: "NODE", "Legacy alias for --node"),
        CommandOption("attr-value", "v", value: "0", "Legacy alias for --delete; only 0 is supported"),
        CommandOption("get-value", "Legacy alias for --query"),
        CommandOption("delete-attr", "Legacy alias for --delete"),
        CommandOption("resource-id", value: "RESOURCE", "Legacy alias for --resource"),
        CommandOption("lifetime", "l", value: "TIME", "Ignored (accepted for compatibility)"),
        CommandOption("attr-id", "i", value: "ID", "Ignored (accepted for compatibility)"),
        CommandOption("operation", "n", value: "NAME", "Count only failures of this operation"),
        CommandOption("interval", "I", value: "TIME", "Interval of the operation given with -n"),
        CommandOption("quiet", "q", "Print only the count"),
    ] + commonIncumbentOptions
) { session, arguments in
    guard
        let resource = arguments.value("resource") ?? arguments.value("resource-id")
            ?? session.environment["OCF_RESOURCE_INSTANCE"]
    else {
        throw CommandFailure.usage("no resource specified: use -r RESOURCE")
    }
    let isDeletion =
        arguments.has("delete") || arguments.has("delete-attr") || arguments.value("attr-value") == "0"
    guard isDeletion || arguments.has("query") || arguments.has("get-value") else {
        throw CommandFailure.usage("no command specified: use --query or --delete")
    }
    let node = try arguments.value("node") ?? arguments.value("uname") ?? session.localNodeName()
    if isDeletion {
        try session.connection().forget(.cleanup, resource: resource, node: node)
        session.console.print("Cleaned up \(resource) on \(node)")
        return
    }
    let name = "fail-count-\(resource)"
    let interval = arguments.value("interval").flatMap { Duration(intervalText: $0) } ?? .zero
    let operation = arguments.value("operation").map { "\(name)#\($0)_\(interval.milliseconds)" } ?? name
    var sum = 0
    for attribute in try session.transientAttributes(node: node)
    where attribute.name == operation || operation == name && attribute.name.hasPrefix(name + "#") {
        let value = attribute.value == "INFINITY" ? 1_000_000 : Int(attribute.value) ?? 0
        sum = min(1_000_000, sum.addingReportingOverflow(max(0, value)).partialValue)
    }
    let text = sum == 1_000_000 ? "INFINITY" : String(sum)
    session.console.print(arguments.has("quiet") ? text : "scope=status  name=\(operation) value=\(text)")
}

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
    let node = try arguments.value("node") ?? session.localNodeName()
    if arguments.has("delete") {
        for lifetime in ["reboot", "forever"] {
            arguments.set("lifetime", lifetime)
            try crmAttributeProgram.run(session, arguments)
        }
        return
    }
    let isQuery = !arguments.has("update")
    let isPermanent = try session.nodeElement(node).values(in: "instance_attributes").contains { $0.name == "standby" }
    arguments.set("lifetime", isQuery && !isPermanent ? "reboot" : "forever")
    if isQuery, !isPermanent, !arguments.has("default") { arguments.set("default", "off") }
    try crmAttributeProgram.run(session, arguments)
}
