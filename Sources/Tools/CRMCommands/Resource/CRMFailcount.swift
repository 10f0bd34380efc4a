internal import APIMessages
internal import Basics
package import CommandSession
internal import ToolSupport

/// `crm_failcount`: shows or clears a resource's fail count on a node.
///
/// - Source: crm_failcount(8).
package let crmFailcountProgram = Command(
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
    ] + commonToolOptions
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
    let node = try session.nodes.attributeTarget(arguments.value("node") ?? arguments.value("uname"))
    if isDeletion {
        try session.connection().perform(.cleanup(resource: resource, node: node))
        session.console.print("Cleaned up \(resource) on \(node)")
        return
    }
    let count = FailureAttribute.count
    let interval = arguments.value("interval").flatMap { Duration(intervalText: $0) } ?? .zero
    let exact = arguments.value("operation").map {
        count.name(resource: resource, operation: $0, milliseconds: interval.milliseconds)
    }
    var sum = Score.zero
    for attribute in try session.nodes.transientAttributes(node: node)
    where exact.map({ $0 == attribute.name }) ?? count.matches(attribute.name, resource: resource) {
        sum += max(.zero, Score(parsing: attribute.value) ?? .zero)
    }
    let (operation, text) = (exact ?? count.prefix + resource, sum.description)
    session.console.print(arguments.has("quiet") ? text : "scope=status  name=\(operation) value=\(text)")
}
