internal import APIMessages
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport

/// `crm_failcount`: how often a resource failed on a node.
///
/// - Source: crm_failcount(8).
package let crmFailcountProgram = Command(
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
        try session.connection().perform(.cleanup(resource: resource, node: node))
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
