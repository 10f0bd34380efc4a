internal import ClusterTypes

/// `crm_failcount`: how often a resource failed on a node.
///
/// - Source: crm_failcount(8).
let crmFailcountProgram = Command(
    "crm_failcount", "Query or delete the fail count of a resource", usage: ["-r RESOURCE --query|--delete [-N NODE]"],
    options: [
        CommandOption("resource", "r", value: "RESOURCE", "The resource"),
        CommandOption("query", "G", "Show the count"), CommandOption("delete", "D", "Forget the failures"),
        CommandOption("node", "N", value: "NODE", "On this node; the local one when none is named"),
        CommandOption("uname", "U", value: "NODE", "The same, an older name"),
        CommandOption("attr-value", "v", value: "0", "The same as --delete, an older name; another value does nothing"),
        CommandOption("get-value", "The same as --query, an older name"),
        CommandOption("delete-attr", "The same as --delete, an older name"),
        CommandOption("resource-id", value: "RESOURCE", "The same as --resource, an older name"),
        CommandOption("lifetime", "l", value: "TIME", "Accepted, has no effect"),
        CommandOption("attr-id", "i", value: "ID", "Accepted, has no effect"),
        CommandOption("operation", "n", value: "NAME", "Of this operation only"),
        CommandOption("interval", "I", value: "TIME", "With the operation: its interval"),
        CommandOption("quiet", "q", "Show the count only"),
    ] + commonIncumbentOptions
) { session, arguments in
    guard
        let resource = arguments.value("resource") ?? arguments.value("resource-id")
            ?? session.environment["OCF_RESOURCE_INSTANCE"]
    else {
        throw CommandFailure.usage("a resource is needed: -r RESOURCE")
    }
    let isDeletion =
        arguments.has("delete") || arguments.has("delete-attr") || arguments.value("attr-value") == "0"
    guard isDeletion || arguments.has("query") || arguments.has("get-value") else {
        throw CommandFailure.usage("expected what to do: --query or --delete")
    }
    let node = try arguments.value("node") ?? arguments.value("uname") ?? session.localNodeName()
    if isDeletion {
        try session.connection().forget(.cleanup, resource: resource, node: node)
        session.console.print("Cleaned up \(resource) on \(node)")
        return
    }
    let count = FailureAttribute.count
    let interval = arguments.value("interval").flatMap { Duration(intervalText: $0) } ?? .zero
    let exact = arguments.value("operation").map {
        count.name(resource: resource, operation: $0, milliseconds: interval.milliseconds)
    }
    var sum = Score.zero
    for attribute in try session.transientAttributes(node: node)
    where exact.map({ $0 == attribute.name }) ?? count.matches(attribute.name, resource: resource) {
        sum += max(.zero, Score(parsing: attribute.value) ?? .zero)
    }
    let (operation, text) = (exact ?? count.prefix + resource, sum.description)
    session.console.print(arguments.has("quiet") ? text : "scope=status  name=\(operation) value=\(text)")
}

/// `crm_standby`: whether a node may run resources.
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
    // Without a lifetime the permanent attribute is meant; a query shows the transient one when that is all there is.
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
