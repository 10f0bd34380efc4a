internal import APIMessages
internal import Agents
internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import Fencing
internal import ToolSupport
internal import XMLTree

/// `stonith_admin`: fences nodes, confirms that they are down, and shows fence devices and the fencing history.
///
/// - Source: stonith_admin(8); output and exit codes match Pacemaker 2.1.5.
let stonithAdminProgram = Command(
    "stonith_admin", "Fence nodes, and show fence devices and fencing history",
    usage: ["-B|-F|-U|-C NODE", "-H NODE [-V] [-c]", "--last NODE", "-L | -l NODE | -s DEVICE | -I | -M -a AGENT"],
    options: [
        CommandOption("reboot", "B", value: "NODE", "Reboot the node and wait for the result"),
        CommandOption("fence", "F", value: "NODE", "Power off the node and wait for the result"),
        CommandOption("unfence", "U", value: "NODE", "Unfence the node and wait for the result"),
        CommandOption("confirm", "C", value: "NODE", "Confirm that the node is safely down"),
        CommandOption("history", "H", value: "NODE", "Show the fencing history of NODE (* for all nodes)"),
        CommandOption("last", "h", value: "NODE", "Show when the node was last fenced"),
        CommandOption("as-node-id", "n", "With --last: NODE is a node ID"),
        CommandOption("cleanup", "c", "With --history: clear the history"),
        CommandOption("broadcast", "b", "Ignored: all nodes have the same history"),
        CommandOption("list-registered", "L", "List all fence devices"),
        CommandOption("list", "l", value: "NODE", "List the devices that can fence NODE"),
        CommandOption("list-targets", "s", value: "DEVICE", "List the nodes that DEVICE is configured to fence"),
        CommandOption("query", "Q", value: "DEVICE", "Check from this node that DEVICE responds"),
        CommandOption("validate", "K", "Validate parameters (use --agent and --option)"),
        CommandOption("register", "R", value: "DEVICE", "Register a device on all nodes, outside the CIB"),
        CommandOption("deregister", "D", value: "DEVICE", "Unregister a device"),
        CommandOption(
            "register-level", "r", value: "TARGET", "Register a fencing level for a node, @PATTERN or ATTRIBUTE=VALUE"),
        CommandOption("deregister-level", "d", value: "TARGET", "Unregister a fencing level"),
        CommandOption("index", "i", value: "LEVEL", "Fencing level number, 1 to 9"),
        CommandOption("device", "v", value: "DEVICE", "Device in the fencing level (may be repeated)"),
        CommandOption("option", "o", value: "NAME=VALUE", "Parameter to validate or register (may be repeated)"),
        CommandOption("env-option", "e", value: "NAME", "Like -o, taking the value from OCF_RESKEY_NAME"),
        CommandOption("list-installed", "I", "List the installed fence agents"),
        CommandOption("metadata", "M", "Show an agent's metadata"),
        CommandOption("agent", "a", value: "AGENT", "Agent for --metadata, --validate or --register"),
        CommandOption("tolerance", value: "SECONDS", "Do nothing if the same action succeeded within SECONDS"),
        CommandOption("timeout", "t", value: "SECONDS", "Fencing timeout (default: stonith-timeout)"),
        CommandOption(
            "delay", "y", value: "SECONDS", "Wait this long in addition to the device's delay; -1 for no delay at all"),
        CommandOption("tag", "T", value: "TAG", "Ignored (accepted for compatibility)"),
        CommandOption("quiet", "q", "Print only the time, in seconds since the epoch"),
        CommandOption("verbose", "V", "With --history: show all events"),
        CommandOption("version", "$", "Show the version"),
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "xml", "html", "none"],
            "Output format: text, xml, html or none"),
        CommandOption("html-cgi", "With --output-as=html: print a CGI header"),
    ] + outputFormatOptions.filter { $0.long != "output-as" } + htmlOutputOptions
) { session, arguments in
    var output = ToolPrinter(session).output(arguments)
    if case .html = output.form, arguments.has("html-cgi") { session.console.write("Content-Type: text/html\n\n") }
    if try !fence(session, arguments), try !registerFencing(session, arguments),
        try !showFencingHistory(session, arguments, &output),
        try !listDevices(session, arguments, &output), try !askDevice(session, arguments, &output)
    {
        throw CommandFailure.usage("no command specified, such as --reboot NODE; see --help")
    }
    try ToolPrinter(session).show(&output, arguments)
}

/// Handles the options that fence, unfence or confirm a node. Returns `false` if none is given.
private func fence(_ session: Session, _ arguments: Arguments) throws(CommandFailure) -> Bool {
    if let node = arguments.value("confirm") {
        try session.connection().perform(.confirmFenced(node: node))
        return true
    }
    for (option, action) in [("reboot", FencingAction.reboot), ("fence", .off), ("unfence", .on)] {
        guard let node = arguments.value(option) else { continue }
        if let text = arguments.value("tolerance") {
            guard let tolerance = Duration(intervalText: text) else {
                throw .usage("invalid value \"\(text)\" for --tolerance, expected a number of seconds")
            }
            let earliest = session.facilities.now().seconds - tolerance.milliseconds / 1000
            let isDone = try session.connection().fencing().contains {
                NodeName(node).matches($0.target) && $0.action == action.rawValue && $0.state == .succeeded
                    && $0.completed ?? 0 >= earliest
            }
            if isDone { return true }
        }
        func seconds(_ option: String) throws(CommandFailure) -> String? {
            if let text = arguments.value(option), Int64(text) == nil {
                throw .usage("invalid value \"\(text)\" for --\(option), expected a number of seconds")
            }
            return arguments.value(option)
        }
        let timeout = FencingRequest.time(seconds: try seconds("timeout"))
        let delay = FencingRequest.delay(seconds: try seconds("delay"))
        let began = session.facilities.now()
        do {
            try session.connection().perform(.fence(node: node, action: action, timeout: timeout, delay: delay))
        } catch {
            // Scripts use the exit status to distinguish a timeout from other failures.
            let spent = Duration.seconds(session.facilities.now().seconds - began.seconds)
            let isLate = timeout.map { spent >= $0 + (delay ?? .zero) } ?? false
            throw CommandFailure(
                isLate ? .timeout : error.code, "Couldn't fence \(node): \(error.message)", advice: error.advice)
        }
        return true
    }
    return false
}

/// Handles `--last` and `--history`. Returns `false` if neither is given.
private func showFencingHistory(
    _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) -> Bool {
    if let asked = arguments.value("last") {
        let node = arguments.has("as-node-id") ? try session.nodes.element(asked).name : asked
        let last = try session.connection().fencing().last {
            NodeName(node).matches($0.target) && $0.state == .succeeded
        }?.completed
        let text = last.map { "last fenced at: \(TimeText.local.local($0))" }
        output.item(
            "Node \(asked) \(text ?? "has never been fenced")",
            XMLElement(
                "last-fenced", ["target": asked, "when": last.map { TimeText.local.zoned($0) }]))
        return true
    }
    guard let target = arguments.value("history") else { return false }
    let isForAll = target == "*" || target.isEmpty
    if arguments.has("cleanup") {
        try session.connection().perform(.forgetFencing(node: isForAll ? nil : target))
        output.remark("cleaning up fencing-history for node \(target)")
        return true
    }
    if arguments.has("broadcast") { output.remark("gather fencing-history from all nodes") }
    var events = try session.connection().fencing().reversed().filter {
        isForAll || NodeName(target).matches($0.target)
    }
    if arguments.has("quiet"), let last = events.first(where: { $0.completed != nil })?.completed {
        output.verbatim("\(last)\n")
        return true
    }
    let isComplete = arguments.has("verbose")
    if !isComplete {
        var seen: Set<String> = []
        events = events.filter { $0.state == .succeeded && $0.action != "on" && seen.insert($0.target).inserted }
    }
    var view = StatusView()
    view.showsDetails = true
    if isComplete { view.sections = .fencing }
    let report = FencingReport(events, view, .local)
    output.begin(nil, XMLElement("list", ["name": "fencing history", "count": String(events.count)]))
    for event in events { output.item(report.line(event), report.element(event)) }
    output.end()
    output.verbatim(counted(events.count, "event") + "\n")
    return true
}

/// Handles the options that list devices and agents. Returns `false` if none is given.
private func listDevices(
    _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) -> Bool {
    func list(_ names: [String], _ title: String, _ item: String?, _ what: String) {
        output.begin(nil, XMLElement("list", ["name": title, "count": String(names.count)]))
        for name in names { output.item(name, XMLElement("item", ["name": item], text: name)) }
        output.end()
        output.verbatim(counted(names.count, what) + "\n")
    }
    if arguments.has("metadata") {
        guard let agent = arguments.value("agent") else { throw .usage("--metadata requires --agent AGENT") }
        let text = try metadata(ofAgent: "stonith:\(agent)", session)
        output.item(text, XMLElement("metadata", text: text))
        return true
    }
    if arguments.has("list-installed") {
        let agents = session.agents.catalog.types(of: .stonith)
        list(agents, "installed fence devices", "device", "fence device")
        return true
    }
    let isAsked = ["list-registered", "list", "list-targets"].contains { arguments.has($0) }
    guard isAsked else { return false }
    let devices = try session.connection().fenceDevices().map(FenceDeviceElement.init)
    if let id = arguments.value("list-targets") {
        guard let device = devices.first(where: { $0.id == id }) else {
            throw .noSuchObject("Couldn't list targets: No such device")
        }
        list(device.targets ?? [], "fence targets", nil, "fence target")
    } else if let node = arguments.value("list") {
        let able = devices.filter { $0.targets?.contains(where: NodeName(node).matches) ?? true }
        list(able.map(\.id), "registered fence devices", "device", "fence device")
    } else {
        list(devices.map(\.id), "registered fence devices", "device", "fence device")
    }
    return true
}

private func counted(_ count: Int, _ what: String) -> String { "\(count) \(what)\(count == 1 ? "" : "s") found" }

/// A configured fence device and its targets.
private struct FenceDeviceElement {
    var id: String
    /// The nodes in `pcmk_host_list` and `pcmk_host_map`, or `nil` if the device must be queried for its targets.
    var targets: [String]?

    init(_ element: XMLElement) {
        id = element.id ?? ""
        let values = element.values(in: "instance_attributes")
        func value(_ name: String) -> String? { values.first { $0.name == name }?.value }
        let named = fenceTargets(hostList: value("pcmk_host_list"), hostMap: value("pcmk_host_map"))
        targets = named.isEmpty ? nil : named
    }
}
