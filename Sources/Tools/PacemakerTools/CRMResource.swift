internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `crm_resource`: locates, configures, cleans up and moves resources.
///
/// - Source: crm_resource(8); the output of queries matches Pacemaker 2.1.5.
let crmResourceProgram = Command(
    "crm_resource", "Query and change resources",
    usage: [
        "-L|-l", "-r RESOURCE -W|-q|-w", "-r RESOURCE [-m|-z] -g|-d NAME, -p NAME -v VALUE", "-C|-R [-r RESOURCE]",
        "-r RESOURCE -M|-B|-U [-N NODE]",
    ],
    options: [
        CommandOption("resource", "r", value: "RESOURCE", "Resource ID"),
        CommandOption("list", "L", "List all resources and their state"),
        CommandOption("list-raw", "l", "List the IDs of all resource instances"),
        CommandOption("locate", "W", "Show the nodes where the resource is running"),
        CommandOption("query-xml", "q", "Show the resource's state and XML"),
        CommandOption("query-xml-raw", "w", "Same, without expanding templates"),
        CommandOption("constraints", "a", "Show its location and colocation constraints"),
        CommandOption("stack", "A", "Like -a, but include colocated resources recursively"),
        CommandOption("why", "Y", "Show whether resources are running and, if not, why"),
        CommandOption("digests", "Show parameter digests for node -N; NAME=VALUE arguments override parameters"),
        CommandOption("delete", "D", "Delete the resource from the CIB (requires -t)"),
        CommandOption("resource-type", "t", value: "TYPE", "With -D or -S: primitive, group, clone or bundle"),
        CommandOption("get-parameter", "g", value: "NAME", "Show a parameter"),
        CommandOption("get-property", "G", value: "NAME", "Show the class, provider, type or description"),
        CommandOption("set-property", "S", value: "NAME", "Set a property to the value of -v (requires -t)"),
        CommandOption("set-parameter", "p", value: "NAME", "Set a parameter to the value of -v"),
        CommandOption("delete-parameter", "d", value: "NAME", "Remove a parameter"),
        CommandOption("parameter-value", "v", value: "VALUE", "Value for -p or -S"),
        CommandOption("set-name", "s", value: "ID", "With -p or -d: ID of the attribute set"),
        CommandOption("nvpair", "i", value: "ID", "With -p or -d: ID of the nvpair"),
        CommandOption("recursive", "With -m -p or -a: include colocated resources"),
        CommandOption("meta", "m", "Use a meta attribute instead of a parameter"),
        CommandOption("utilization", "z", "Use a utilization attribute instead of a parameter"),
        CommandOption("element", "Use an XML attribute, such as description, instead of a parameter"),
        CommandOption("cleanup", "C", "Clear the resource's failures"),
        CommandOption("refresh", "R", "Clear its history and probe again"),
        CommandOption("move", "M", "Move the resource to node -N, or off its current node"),
        CommandOption("ban", "B", "Keep the resource off a node"),
        CommandOption("clear", "U", "Remove the constraints created by -M and -B"),
        CommandOption("lifetime", "u", value: "TIME", "Lifetime of -M and -B constraints, such as PT1H"),
        CommandOption("promoted", "With -M or -B: apply to the promoted role only"),
        CommandOption("master", "Legacy alias for --promoted"),
        CommandOption("expired", "e", "With -U: remove only expired constraints"),
        CommandOption("operation", "n", value: "OPERATION", "With -C: clean up only if this operation failed"),
        CommandOption("interval", "I", value: "TIME", "With -C and -n: the operation's interval"),
        CommandOption("fail", "F", "Report the resource as failed on node -N"),
        CommandOption("restart", "Restart the resource"),
        CommandOption("wait", "Wait until the cluster has settled"),
        CommandOption("list-options", value: "SET", "List the available options; SET is primitive or fencing"),
        CommandOption("all", "Ignored: --list-options always shows all options"),
        CommandOption("node", "N", value: "NODE", "Node name"),
        CommandOption("host-uname", "H", value: "NODE", "Legacy alias for --node"),
        CommandOption("force", "f", "Proceed despite warnings"),
        CommandOption("timeout", "T", value: "SECONDS", "Time limit for --wait and --force-*"),
    ] + agentQueries + operationQueries + forcedOperations + commonToolOptions, run: runResourceProgram)

private func runResourceProgram(_ session: Session, _ arguments: Arguments) throws {
    if !arguments.words.isEmpty, !arguments.has("digests") {
        throw CommandFailure.usage("unexpected argument \"\(arguments.words[0])\"; see --help")
    }
    try requireKnownNames(session, arguments)
    if try answerOperationQuery(session, arguments) { return }
    try forceOperationOfAgent(session, arguments)
    var output = ToolPrinter(session).output(arguments)
    if try !answerAgentQuery(session, arguments, &output),
        try !OptionList.answer(OptionList.ofResources, arguments, &output),
        try !handleResourcelessCommand(session, arguments, &output)
    {
        try runResourceCommand(session, arguments, &output)
    }
    try ToolPrinter(session).show(&output, arguments)
}

/// Rejects an unknown resource or node in Pacemaker's words, for the commands that share their code with the shell.
private func requireKnownNames(_ session: Session, _ arguments: Arguments) throws(CommandFailure) {
    let (resource, node) = (arguments.value("resource"), arguments.value("node") ?? arguments.value("host-uname"))
    guard ["cleanup", "refresh", "move", "ban", "clear"].contains(where: arguments.has), resource != nil || node != nil
    else { return }
    let status = try session.cluster.status()
    if let resource, status.resources(named: resource).isEmpty { _ = try requireConfigured(resource, session) }
    if let node, !status.nodes.contains(where: { NodeName(node).matches($0.name) }) {
        throw .noSuchObject("Node '\(node)' not found")
    }
}

/// Handles the commands that do not require a resource. Returns `false` if the command requires one.
private func handleResourcelessCommand(_ session: Session, _ arguments: Arguments, _ output: inout ToolOutput) throws
    -> Bool
{
    let resource = arguments.value("resource")
    let node = session.nodes.option(arguments)
    let kinds = [("cleanup", HistoryKind.cleanup), ("refresh", .refresh)]
    if let (_, kind) = kinds.first(where: { arguments.has($0.0) }) {
        if let operation = arguments.value("operation"), kind == .cleanup {
            let interval = arguments.value("interval").flatMap { Duration(intervalText: $0) } ?? .zero
            let hasFailed = try session.cluster.status().failures.contains { failure in
                failure.name.task == operation && failure.name.interval == UInt32(clamping: interval.milliseconds)
                    && (resource.map { $0 == failure.name.resource } ?? true)
                    && (node.map { $0 == failure.node } ?? true)
            }
            if !hasFailed { return true }
        }
        var report: [String] = []
        try mutedForXML(arguments, session) {
            report = try clearHistory(kind, session, resource: resource, node: node, onlyThis: arguments.has("force"))
        }
        for line in report { output.remark(line) }
    } else if arguments.has("wait"), resource == nil {
        try session.wait.ifAsked()
    } else if arguments.has("why") {
        if let resource { _ = try requireConfigured(resource, session) }
        try reportReasons(session.cluster.status(), resource: resource, node: node, &output)
    } else if arguments.has("list-raw") {
        let names = try session.cluster.status().instances.map(\.id)
        output.begin(nil, XMLElement("list", ["name": "resource names", "count": String(names.count)]))
        for name in names { output.item(name, XMLElement("item", ["name": "resource"], text: name)) }
        output.end()
    } else if arguments.has("clear"), arguments.has("expired"), resource == nil {
        let constraints = try session.editor.draft().configuration.child("constraints")?.children("rsc_location") ?? []
        let moved = constraints.filter { $0.id?.hasPrefix("cli-") == true }.compactMap { $0["rsc"] }.uniqued
        for resource in moved { try move("clear", resource, node, session, arguments, &output) }
    } else if arguments.has("list")
        || arguments.values.allSatisfy({ detailOptions.contains($0.option) || isFormatOption($0.option) })
    {
        if output.form == .text(isFancy: false) { output = ToolOutput(.text(isFancy: true)) }
        var view = StatusView()
        (view.sections, view.showsInactive, view.showsResourceNodes) = (.resources, true, false)
        view.showsDescriptions = output.form == .xml
        output.report(try session.cluster.status(), view, clock: .local)
    } else {
        return false
    }
    return true
}

/// The options that modify a command but are not commands themselves.
private let detailOptions: Set<String> = [
    "resource", "node", "host-uname", "resource-type", "parameter-value", "set-name", "nvpair", "meta", "utilization",
    "recursive", "lifetime", "promoted", "master", "operation", "interval", "timeout", "force", "element",
]

/// Returns whether an option affects only the output format.
private func isFormatOption(_ option: String) -> Bool {
    outputFormatOptions.contains { $0.long == option } || commonToolOptions.contains { $0.long == option }
}

/// Runs a native command, suppressing its messages if the output format is XML.
private func mutedForXML(_ arguments: Arguments, _ session: Session, _ work: () throws -> Void) rethrows {
    session.console.isMuted = arguments.value("output-as") == "xml"
    defer { session.console.isMuted = false }
    try work()
}

/// Returns a configured resource, or throws Pacemaker's error for an unknown resource or a clone instance.
private func requireConfigured(_ id: String, _ session: Session) throws(CommandFailure) -> XMLElement {
    if let element = try session.editor.draft().resource(id), element.name != "template" { return element }
    if !(try session.cluster.status().resources(named: id).isEmpty) {
        throw CommandFailure(
            .invalidParameter,
            "Cannot operate on clone resource instance '\(id)'\nError performing operation: Invalid parameter")
    }
    throw CommandFailure(.noSuchObject, "Resource '\(id)' not found")
}

private func runResourceCommand(_ session: Session, _ arguments: Arguments, _ output: inout ToolOutput) throws {
    guard let id = arguments.value("resource") else {
        throw CommandFailure.usage("Must supply a resource id with -r")
    }
    if id.contains(":"), arguments.has("query-xml"), try !session.cluster.status().resources(named: id).isEmpty {
        return try showDefinition(id, raw: nil, session, &output)
    }
    if arguments.has("locate") { return try locate(id, session, arguments, &output) }
    let element = try requireConfigured(id, session)
    try forceOperation(on: element, id: id, session, arguments)
    let node = session.nodes.option(arguments)
    if arguments.has("constraints") || arguments.has("stack") {
        let draft = try session.editor.draft()
        let isRecursive = arguments.has("stack") || arguments.has("recursive")
        // A member of a group or clone is placed with its parent, so report the parent's constraints.
        ResourceRelations(draft.configuration, isRecursive: isRecursive, at: session.facilities.now())
            .report(arguments.has("force") ? id : draft.outermost(id), &output)
    } else if arguments.has("digests") {
        guard let node else { throw CommandFailure.usage("--digests requires a node: use -N NODE") }
        guard element.name == "primitive" else {
            throw CommandFailure(.unimplemented, "--digests requires a primitive, but \(id) is not one")
        }
        let input = try session.cluster.schedulerInput(session.connection().document())
        try ResourceDigests(of: id, on: node, in: input, overrides: arguments.words).report(&output)
    } else if arguments.has("fail") {
        guard let node else { throw CommandFailure.usage("Must supply a node name with -N") }
        guard element.name == "primitive" else {
            throw CommandFailure(.invalidParameter, "We can only process primitive resources, not \(id)")
        }
        try session.connection().perform(.reportFailure(resource: id, node: node))
    } else if arguments.has("restart") {
        let status = try session.cluster.status()
        let isThere = node.map { node in status.places(of: id).contains { $0.node == node } }
        guard isThere ?? status.resources(named: id).contains(where: \.isPartlyActive) else {
            let place = node.map { "on \($0)" } ?? "anywhere"
            throw CommandFailure(
                .noSuchObject,
                "\(id) is not running \(place) and so cannot be restarted")
        }
        let draft = try session.editor.draft()
        let clone = sequence(first: element) { $0.id.flatMap(draft.container) }.first {
            ["clone", "master", "bundle"].contains($0.name)
        }
        try mutedForXML(arguments, session) {
            if let node, let clone = clone?.id {
                try restartInstance(of: clone, on: node, session)
            } else {
                try restartResources([id], session, restoresTargetRole: true)
            }
        }
    } else if arguments.has("query-xml") || arguments.has("query-xml-raw") {
        try showDefinition(id, raw: arguments.has("query-xml-raw") ? element : nil, session, &output)
    } else if let command = ["move", "ban", "clear"].first(where: arguments.has) {
        try move(command, id, node, session, arguments, &output)
    } else if arguments.has("delete") {
        guard let type = arguments.value("resource-type") else {
            throw CommandFailure(.noSuchObject, "You need to specify a resource type with -t")
        }
        let deletion = CIBOperation.delete(XMLElement(type, ["id": id]), in: .section(.resources))
        try reportingConfigurationErrors { try session.editor.store(deletion, warnsAboutIneffectiveSettings: false) }
    } else {
        try runParameterCommand(of: element, id: id, session, arguments, &output)
    }
}

private func locate(
    _ id: String, _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) {
    let status = try session.cluster.status()
    let places = status.places(of: id)
    if status.resources(named: id).isEmpty { _ = try requireConfigured(id, session) }
    output.begin(nil, XMLElement("nodes", ["resource": id]))
    // In XML output, an empty node list conveys this.
    if places.isEmpty, !arguments.has("quiet"), output.form != .xml { output.problem("resource \(id) is NOT running") }
    // List clone instances in reverse order, as Pacemaker does.
    for place in places.reversed() {
        output.item(
            arguments.has("quiet")
                ? place.node : "resource \(id) is running on: \(place.node)\(place.isPromoted ? " Promoted" : "")",
            XMLElement("node", ["state": place.isPromoted ? "promoted" : nil], text: place.node))
    }
    output.end()
}

/// Prints a resource's status line and XML definition.
///
/// - Parameter raw: The XML to show, or `nil` for the definition with its template expanded.
private func showDefinition(
    _ id: String, raw: XMLElement?, _ session: Session, _ output: inout ToolOutput
) throws(CommandFailure) {
    var view = StatusView()
    view.showsInactive = true
    output.begin(nil, XMLElement("resource_config"))
    let resource = try session.cluster.status().resources(named: id).first
    if let resource { output.report(resource, view) }
    // Without a template there is nothing to expand, so show the definition as written.
    let written = try session.editor.draft().resource(id).flatMap { $0["template"] == nil ? $0 : nil }
    let expanded = resource?.definition
    let text = (raw ?? (expanded?["clone"] == nil ? written : nil) ?? expanded)?.withoutCommentsBefore.formatted() ?? ""
    output.verbatim("Resource XML:\n" + text)
    output.add(XMLElement("xml", text: text))
    output.end()
}

/// Runs `--move`, `--ban` or `--clear`, and reports the constraints that were added or removed.
private func move(
    _ command: String, _ id: String, _ node: String?, _ session: Session, _ arguments: Arguments,
    _ output: inout ToolOutput
) throws {
    var same = Arguments(words: [id] + [node, arguments.value("lifetime")].compactMap(\.self))
    var isPromoted = arguments.has("promoted") || arguments.has("master")
    if isPromoted, command == "move", try !session.cluster.status().resources(named: id).contains(where: \.isPromotable)
    {
        output.problem("Ignoring --promoted option: \(id) is not promotable")
        isPromoted = false
    }
    if isPromoted { same.set("promoted", "") }
    if arguments.has("expired") { same.set("expired", "") }
    if arguments.has("force") { if command == "clear" { same.set("force", "") } else { same.words.append("force") } }
    if command == "move", let node, !arguments.has("force") {
        if try session.cluster.status().moveSources(of: id, isPromoted: isPromoted) == [node] {
            throw CommandFailure(.exists, "Error performing operation: Requested item already exists")
        }
    }
    if command != "clear", node == nil {
        let status = try session.cluster.status()
        let count = status.places(of: id).map(\.node).uniqued.count
        // pcs reads the number of locations from this message.
        guard count == 1 || status.moveSources(of: id, isPromoted: isPromoted).count == 1 else {
            throw CommandFailure.usage(
                "Resource '\(id)' not moved: active in \(count) locations.", advice: "Specify a node with --node.")
        }
    }
    let ids = { () throws(CommandFailure) in
        return try session.editor.draft().configuration.child("constraints")?.children.compactMap(\.id) ?? []
    }
    let before = try ids()
    session.console.isMuted = true
    defer { session.console.isMuted = false }
    let commands = ["move": moveResource, "ban": banResource, "clear": clearResource]
    try commands[command]?(session, same)
    let after = try ids()
    if arguments.has("lifetime") {
        let constraints = try session.editor.draft().configuration.child("constraints")?.children("rsc_location") ?? []
        let end = constraints.last { $0["rsc"] == id && $0.id?.hasPrefix("cli-") == true }?
            .child("rule")?.child("date_expression")?["end"]
        if let end { output.remark("Migration will take effect until: \(end)") }
    }
    if command == "clear" {
        for gone in before where !after.contains(gone) { output.remark("Removing constraint: \(gone)") }
    } else {
        for new in after where !before.contains(new) && new.hasPrefix("cli-ban-") {
            output.remark(
                "WARNING: Creating rsc_location constraint '\(new)', which bans \(id) from that node, even if no other "
                    + "node is available, until you run: crm_resource --clear -r \(id)"
            )
        }
    }
}
