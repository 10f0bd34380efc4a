internal import APIMessages
internal import Basics
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `crm_attribute`: manages node attributes, promotion scores, cluster options and defaults. Agents call it more than
/// any other tool.
///
/// - Source: crm_attribute(8); output and exit codes match Pacemaker 2.1.5.
let crmAttributeProgram = Command(
    "crm_attribute", "Query or change node attributes, cluster options and defaults",
    usage: ["--query -n NAME", "--update VALUE -n NAME [-N NODE] [-l forever|reboot]", "--delete -n NAME …"],
    options: [
        CommandOption("name", "n", value: "NAME", "Attribute or option name"),
        CommandOption("attr-name", value: "NAME", "Legacy alias for --name"),
        CommandOption("pattern", "P", value: "REGEX", "Operate on all attributes whose names match REGEX"),
        CommandOption("query", "G", "Show the value"),
        CommandOption("get-value", "Legacy alias for --query"),
        CommandOption("update", "v", value: "VALUE", "Set the value; NAME++ and NAME+=N increment it"),
        CommandOption("attr-value", value: "VALUE", "Legacy alias for --update"),
        CommandOption("score", "Treat NAME++ and NAME+=N as increments (default)"),
        CommandOption("delete", "D", "Remove the attribute"),
        CommandOption("delete-attr", "Legacy alias for --delete"),
        CommandOption("node", "N", value: "NODE", "Target node (default: the local node)"),
        CommandOption("node-uname", "U", value: "NODE", "Legacy alias for --node"),
        CommandOption("uname", value: "NODE", "Legacy alias for --node"),
        CommandOption("inhibit-policy-engine", "!", "Ignored (accepted for compatibility)"),
        CommandOption("type", "t", value: "SECTION", "crm_config, nodes, status, tickets, rsc_defaults or op_defaults"),
        CommandOption("lifetime", "l", value: "TIME", "Attribute lifetime: forever or reboot"),
        CommandOption(
            "promotion", "p", value: "RESOURCE",
            "Use the promotion score of RESOURCE (default: the calling agent's resource)"
        )
        .withOptionalValue,
        CommandOption("utilization", "z", "Use a utilization attribute"),
        CommandOption("default", "d", value: "VALUE", "Value to show if the attribute is not set"),
        CommandOption("id", "i", value: "ID", "ID of the attribute, if several have the same name"),
        CommandOption("attr-id", value: "ID", "Legacy alias for --id"),
        CommandOption("set-name", "s", value: "ID", "ID of the attribute set"),
        CommandOption(
            "wait", "W", value: "UNTIL", choices: ["no", "local", "cluster"],
            "Ignored: always waits until all nodes have the value"),
        CommandOption("quiet", "q", "Print only the value"),
        CommandOption("list-options", "L", value: "SET", "List the available options; SET is cluster"),
        CommandOption("all", "a", "Ignored: --list-options always shows all options"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    var output = ToolPrinter(session).output(arguments)
    if try !OptionList.answer(OptionList.ofAttributes, arguments, &output) {
        try runAttributeProgram(session, AttributeRequest(arguments, session), &output)
    }
    try ToolPrinter(session).show(&output, arguments)
}

/// `crm_master`: the legacy name for `crm_attribute --promotion`.
let crmMasterProgram = Command(
    "crm_master", "Query or change a promotion score", usage: crmAttributeProgram.usage,
    options: crmAttributeProgram.options + [CommandOption("resource", "r", value: "RESOURCE", "Resource ID")]
) { session, arguments in
    var arguments = arguments
    guard let resource = arguments.value("resource") ?? session.environment["OCF_RESOURCE_INSTANCE"], !resource.isEmpty
    else {
        throw CommandFailure(.failure, "No resource specified: use -r RESOURCE, or call this from a resource agent")
    }
    arguments.set("promotion", resource)
    // Unlike `crm_attribute --promotion`, `crm_master` defaults to a permanent attribute.
    if !arguments.has("lifetime") { arguments.set("lifetime", "forever") }
    try crmAttributeProgram.run(session, arguments)
}

/// A parsed `crm_attribute` command line.
struct AttributeRequest {
    enum Place: Equatable {
        case section(CIBSection)
        case node(String, setName: String)
        /// A transient attribute of the named node.
        case transient(String)
        /// An attribute in the `tickets` status section, for use by ticket managers.
        case tickets
    }
    enum Action {
        case query
        case update(String)
        case delete
    }

    var place: Place
    var action: Action
    var name: String?
    var pattern: String?
    var fallback: String?
    var isQuiet: Bool
    /// The ID of the set to use. If `nil`, all sets match, and a new attribute goes in the default set.
    var set: String?
    /// The ID of the nvpair to match or create.
    var id: String?
    /// Whether this is a utilization attribute.
    var isUtilization: Bool

    init(_ arguments: Arguments, _ session: Session) throws(CommandFailure) {
        name = arguments.value("name") ?? arguments.value("attr-name") ?? arguments.word(0)
        pattern = arguments.value("pattern")
        fallback = arguments.value("default")
        isQuiet = arguments.has("quiet")
        set = arguments.value("set-name")
        id = arguments.value("id") ?? arguments.value("attr-id")
        if let set, !isIdentifier(set) { throw .usage("\"\(set)\" is not a valid attribute set ID") }
        // If several commands are given, the last one wins.
        let commands = ["query", "get-value", "update", "attr-value", "delete", "delete-attr"]
        let command = arguments.values.last { commands.contains($0.option) }
        switch command?.option {
        case "update", "attr-value": action = .update(command?.value ?? "")
        case "delete", "delete-attr": action = .delete
        default: action = .query
        }
        if let resource = arguments.value("promotion") {
            let own = session.environment["OCF_RESOURCE_INSTANCE"] ?? ""
            guard let id = [resource, own].first(where: { !$0.isEmpty }) else {
                throw .usage(
                    "-p/--promotion must be called from an OCF resource agent or with a resource ID specified")
            }
            name = "master-\(id)"
        }
        place = try Self.place(arguments, session)
        isUtilization = arguments.has("utilization")
        if pattern == nil, name == nil, id == nil {
            if case .delete = action { throw .usage("Error: must specify attribute name or pattern to delete") }
            guard case .query = action else { throw .usage("no attribute name specified: use -n NAME") }
        }
    }

    private static func place(
        _ arguments: Arguments, _ session: Session
    ) throws(CommandFailure) -> Place {
        // `--type` also accepts a lifetime.
        let said = arguments.value("type")
        let type = ["reboot": "status", "forever": "nodes"][said ?? ""] ?? said
        let lifetime = arguments.value("lifetime")
        let node = arguments.value("node") ?? arguments.value("node-uname") ?? arguments.value("uname")
        switch (type, lifetime) {
        case ("crm_config"?, _): return .section(.clusterOptions)
        case ("rsc_defaults"?, _): return .section(.resourceDefaults)
        case ("op_defaults"?, _): return .section(.operationDefaults)
        case ("tickets"?, _): return .tickets
        case ("nodes"?, _), ("status"?, _), (nil, _): break
        case (let other?, _):
            throw CommandFailure(
                .protocolError,
                "invalid value \"\(other)\" for --type, expected crm_config, nodes, status, tickets, rsc_defaults or op_defaults"
            )
        }
        guard lifetime.map({ ["forever", "reboot"].contains($0) }) ?? true else {
            throw CommandFailure(
                .protocolError, "invalid value \"\(lifetime ?? "")\" for --lifetime, expected forever or reboot")
        }
        let hasPromotion = arguments.has("promotion")
        let isNodes = type == "nodes"
        let isTransient = lifetime == "reboot" || type == "status" || (hasPromotion && lifetime == nil)
        guard isNodes || arguments.has("utilization") || isTransient || node != nil || lifetime != nil else {
            return .section(.clusterOptions)
        }
        let name = try session.nodes.attributeTarget(node)
        if isTransient, lifetime != "forever", !isNodes {
            return .transient(node == nil ? name : try session.nodes.element(name).name)
        }
        return .node(name, setName: arguments.has("utilization") ? "utilization" : "instance_attributes")
    }

    /// Returns whether an attribute matches the request. A `nil` name matches any name.
    func means(_ attribute: NameValue, _ name: String?) -> Bool {
        (name ?? attribute.name) == attribute.name && (id ?? attribute.id) == attribute.id
    }

    /// Whether the request is for a transient attribute.
    var isTransient: Bool {
        if case .transient = place { true } else { false }
    }

    var scope: String {
        switch place {
        case .section(let section): section.rawValue
        case .node: "nodes"
        case .transient: "status"
        case .tickets: "tickets"
        }
    }
}

private func runAttributeProgram(
    _ session: Session, _ request: AttributeRequest, _ output: inout ToolOutput
) throws(CommandFailure) {
    // Agents set values frequently, so skip reading the current value.
    if case .update(let text) = request.action, let name = request.name, request.pattern == nil {
        return try change(name, to: text, session, request)
    }
    let present = try values(session, request)
    switch request.action {
    case .query: try show(present, session, request, &output)
    case .update(let text):
        if present.isEmpty, request.pattern == nil { throw .noSuchDevice }
        for pair in present { try change(pair.name, to: text, session, request) }
    case .delete:
        if request.pattern == nil, present.count > 1 {
            for line in matches(present) { output.remark(line) }
            return
        }
        // In a running cluster, transient attributes are kept outside the CIB and have no ID to report.
        let reportsAttributeID = try !session.connection().isLive || !request.isTransient
        let what = [.section(.clusterOptions), .tickets].contains(request.place) ? "option" : "attribute"
        let set = request.set.map { "set=\($0) " } ?? ""
        for pair in present {
            try change(pair.name, to: nil, session, request)
            guard reportsAttributeID else { continue }
            output.remark("Deleted \(request.scope) \(what): id=\(pair.id ?? "") \(set)name=\(pair.name)")
        }
    }
}

/// Returns the "Multiple attributes match" message, followed by one line with the value and ID of each attribute.
private func matches(_ present: [NameValue]) -> [String] {
    ["Multiple attributes match name=\(present.first?.name ?? "")"]
        + present.map { "  Value: \($0.value) \t(id=\($0.id ?? ""))" }
}

/// Returns the single matching attribute, or `nil` if there is none. Throws if there are several.
private func only(_ present: [NameValue]) throws(CommandFailure) -> NameValue? {
    if present.count < 2 { return present.first }
    throw CommandFailure(
        .notUnique,
        (["Please choose one of the matches below and specify it with --id ID"] + matches(present)).joined(
            separator: "\n"))
}

/// Returns the current attributes that match the request.
private func values(_ session: Session, _ request: AttributeRequest) throws(CommandFailure) -> [NameValue] {
    let all: [NameValue]
    switch request.place {
    case .section(let section):
        let element = try session.connection().query(xpath: "/cib/configuration/\(section.rawValue)").first
        all = options(in: element, request)
    case .tickets: all = options(in: try session.connection().query(xpath: "/cib/status/tickets").first, request)
    case .node(let name, let setName): all = try session.nodes.element(name).values(in: setName)
    case .transient(let node):
        all = try session.nodes.transientAttributes(node: node).filter { $0.isUtilization == request.isUtilization }
            .map { NameValue(name: $0.name, value: $0.value, id: $0.id) }
    }
    if let text = request.pattern {
        guard let pattern = PatternExpression(text) else {
            throw .usage("\"\(text)\" is not a valid regular expression")
        }
        return all.filter { pattern.captures(in: $0.name) != nil }
    }
    return all.filter { request.means($0, request.name) }
}

private func show(
    _ present: [NameValue], _ session: Session, _ request: AttributeRequest, _ output: inout ToolOutput
) throws(CommandFailure) {
    var present = present
    if present.isEmpty, let fallback = request.fallback, let name = request.name {
        present = [NameValue(name: name, value: fallback)]
    }
    guard !present.isEmpty else { throw .noSuchDevice }
    let id = request.id.map { "id=\($0) " } ?? " "
    for pair in present {
        output.item(
            request.isQuiet ? pair.value : "scope=\(request.scope) \(id)name=\(pair.name) value=\(pair.value)",
            XMLElement(
                "attribute", ["name": pair.name, "value": pair.value, "scope": request.scope, "id": request.id]))
    }
}

private func change(
    _ name: String, to value: String?, _ session: Session, _ request: AttributeRequest
) throws(CommandFailure) {
    let increment = value.flatMap { valueIncrement($0, of: name) }
    let drains = name == "standby" && value.flatMap { Bool(flagText: $0) } == true
    switch request.place {
    case .transient(let node):
        if drains { try DataLossChecks(session).check(draining: [node]) }
        var change = NodeAttributeChange(node: node, name: name, value: increment?.text ?? value, lifetime: .reboot)
        (change.set, change.isUtilization) = (request.set, request.isUtilization)
        try session.connection().perform(.setAttribute(change))
    case .tickets:
        let present = try only(values(session, request))
        let set = present?.set ?? request.set ?? "status-tickets"
        let id = present?.id ?? request.id ?? "\(set)-\(name)"
        let pair = XMLElement(
            "nvpair", ["id": id, "name": name, "value": increment?.applied(to: present?.value) ?? value])
        let tickets = XMLElement(
            "tickets", children: [XMLElement("instance_attributes", ["id": set], children: [pair])])
        let edit: CIBOperation =
            value == nil
            ? .delete(pair, in: .section(.status)) : .modify(tickets, in: .section(.status), allowsCreation: true)
        _ = try session.connection().change([edit], expecting: nil)
    case .node(let node, let setName):
        // The shortcut does not check what a change leads to.
        if increment == nil, name != "standby", let value,
            try updateExistingPermanentAttribute(name, value, session, request)
        {
            return
        }
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            let present = try only(draft.requireNode(node).values(in: setName).filter { request.means($0, name) })
            let value = increment?.applied(to: present?.value) ?? value
            try draft.setValue(name, value, in: setName, ofNode: node, setID: request.set, pairID: request.id)
        }
    case .section(let section):
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            let present = try only(
                options(in: draft.configuration.child(section.rawValue), request).filter { request.means($0, name) })
            let holder = request.set ?? present?.set
            guard let value else {
                return try draft.removeOptions([name], from: section, setID: holder, pairID: request.id)
            }
            let usual = section == .clusterOptions ? "cib-bootstrap-options" : "\(section.rawValue)-options"
            let setName = section == .clusterOptions ? "cluster_property_set" : "meta_attributes"
            let pair = XMLElement(
                "nvpair", ["id": request.id, "name": name, "value": increment?.applied(to: present?.value) ?? value])
            try draft.mergeOptions(XMLElement(setName, ["id": holder ?? usual], children: [pair]), into: section)
        }
    }
}

/// Updates an existing permanent node attribute without fetching the whole CIB, because agents do this frequently.
///
/// - Returns: Whether the attribute existed and was handled.
private func updateExistingPermanentAttribute(
    _ name: String, _ value: String, _ session: Session, _ request: AttributeRequest
) throws(CommandFailure) -> Bool {
    guard !session.editor.isBatch, request.set == nil, try session.connection().isLive else { return false }
    guard let existing = try only(values(session, request)), existing.name == name, let id = existing.id else {
        return false
    }
    if existing.value == value {
        try session.connection().acknowledgeRepeatedChange()
        return true
    }
    do {
        try session.editor.changeWithRollback(
            [.modify(XMLElement("nvpair", ["id": id, "value": value]))], expecting: nil)
        return true
    } catch {
        // The attribute has since been removed, or the value is not allowed. The full edit handles both cases.
        guard [.noSuchObject, .dataError, .insufficientPrivileges].contains(error.code) else { throw error }
        return false
    }
}

/// Parses an attribute value that requests an increment: `NAME++`, `NAME+=N`, `value++` or `value+=N`. Returns `nil`
/// for an ordinary value.
func valueIncrement(_ text: String, of name: String) -> ValueIncrement? {
    ValueIncrement(text, of: name) ?? ValueIncrement(text, of: "value")
}

private func options(in section: XMLElement?, _ request: AttributeRequest) -> [NameValue] {
    (section?.children ?? []).filter { request.set == nil || $0.id == request.set }.flatMap { set in
        set.children("nvpair").map { pair in
            NameValue(name: pair["name"] ?? "", value: pair["value"] ?? "", id: pair.id, set: set.id)
        }
    }
}
