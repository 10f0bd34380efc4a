internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// The `crm_resource` options that run an agent directly on this node, bypassing the cluster. They are used for
/// debugging, and by front ends to validate parameters.
///
/// - Source: crm_resource(8); output and exit codes match Pacemaker 2.1.5.
let forcedOperations = [
    CommandOption("force-check", value: "LEVEL", "Check the resource on this node, bypassing the cluster")
        .withOptionalValue,
    CommandOption("force-start", "Start the resource on this node, bypassing the cluster"),
    CommandOption("force-stop", "Stop the resource on this node, bypassing the cluster"),
    CommandOption("force-promote", "Promote the resource on this node, bypassing the cluster"),
    CommandOption("force-demote", "Demote the resource on this node, bypassing the cluster"),
    CommandOption("validate", value: "LEVEL", "Validate the parameters with the agent").withOptionalValue,
    CommandOption("class", value: "CLASS", "Agent class, to run an agent without a resource"),
    CommandOption("provider", value: "PROVIDER", "Agent provider"),
    CommandOption("agent", value: "TYPE", "Agent type"),
    CommandOption("option", value: "NAME=VALUE", "Agent parameter (may be repeated)"),
]

/// An agent action requested with `--force-*` or `--validate`.
private struct ForcedOperation {
    /// The option name, such as `force-check` or `validate`.
    var title: String
    /// The `OCF_CHECK_LEVEL`, or empty for the default.
    var level: String
    var action: String

    init?(_ arguments: Arguments) {
        let actions = [
            "force-check": "monitor", "force-start": "start", "force-stop": "stop", "force-promote": "promote",
            "force-demote": "demote", "validate": "validate-all",
        ]
        guard let option = arguments.values.first(where: { actions[$0.option] != nil }),
            let action = actions[option.option]
        else { return nil }
        (title, level, self.action) = (option.option, option.value, action)
    }

    /// Runs the agent and prints the result.
    ///
    /// - Parameter resource: The resource ID, or `nil` to run an agent without a resource.
    /// - Throws: Always: `ProgramExit` with the agent's exit status, or the reason why the agent could not be run.
    func run(_ call: AgentCall, of resource: String?, _ session: Session, _ arguments: Arguments) throws -> Never {
        let agent = call.agent
        var call = call
        // With an interval of 0, a check is a probe.
        call["CRM_meta_interval"] = "0"
        if let timeout = arguments.value("timeout").flatMap({ Duration(intervalText: $0) }), timeout > .zero {
            call.setTimeout(timeout)
        }
        if !level.isEmpty { call["OCF_CHECK_LEVEL"] = level }
        // `pcs resource debug-start --full` passes `--verbose` twice to trace the agent.
        if arguments.values.filter({ $0.option == "verbose" }).count > 1 {
            call.variables = [.init("OCF_TRACE_RA", "1"), .init("OCF_TRACE_FILE", "/dev/stderr")]
        }
        guard agent.standard == .ocf || session.agents.isUnit(agent) else {
            throw CommandFailure(
                .unimplemented, "only OCF agents and systemd units can be run directly, and \(agent) is neither")
        }
        guard let answer = try session.agents.run(call) else {
            if resource == nil { throw CommandFailure.usage("\(agent) is not a known resource") }
            throw CommandFailure(.notInstalled, "\(agent) is not installed on this node, or timed out")
        }
        let code = ResultCode(rawValue: answer.status)
        let said = String(decoding: answer.text, as: UTF8.self)
        let reason = answer.exitReason
        var output = ToolPrinter(session).output(arguments)
        var element = XMLElement(
            "resource-agent-action",
            [
                "action": title, "class": agent.standard.rawValue, "type": agent.type, "rsc": resource,
                "provider": agent.provider,
            ],
            children: [
                XMLElement("overrides"),
                XMLElement(
                    "agent-status",
                    [
                        "code": String(answer.status), "message": code.description, "execution_code": "0",
                        "execution_message": "complete", "reason": reason,
                    ]),
            ])
        if !said.isEmpty {
            element.children.append(
                XMLElement(
                    "command", ["code": String(answer.status)],
                    children: [XMLElement("output", ["source": "stderr"], text: said)]))
        }
        let subject = resource.map { "for \($0) " } ?? ""
        output.remark(
            "Operation \(title) \(subject)(\(agent)) returned \(answer.status) (\(code)\(reason.map { ": " + $0 } ?? ""))"
        )
        output.verbatim(said)
        output.add(element)
        let exit = ExitCode(rawValue: answer.status) ?? .failure
        if exit != .ok { output.problem("crm_resource: Error performing operation: \(exit.message)") }
        try ToolPrinter(session).show(&output, arguments, ending: exit)
        throw ProgramExit(status: exit.rawValue)
    }
}

/// Runs a forced operation for an agent given by `--class`, `--provider` and `--agent`, if those options are present.
func forceOperationOfAgent(_ session: Session, _ arguments: Arguments) throws {
    let parts = ["class", "provider", "agent"]
    guard parts.contains(where: arguments.has) else { return }
    guard arguments.value("resource") == nil else {
        throw CommandFailure.usage("--resource cannot be used with --class, --agent, and --provider")
    }
    guard let operation = ForcedOperation(arguments) else {
        throw CommandFailure.usage("--class, --agent, and --provider can only be used with --validate and --force-*")
    }
    let standard = arguments.value("class") ?? "ocf"
    guard let type = arguments.value("agent"), let standard = AgentStandard(rawValue: standard) else {
        throw CommandFailure.usage("specify both --class and --agent, and also --provider for OCF agents")
    }
    // Parameters may also be passed as `OCF_RESKEY_` environment variables.
    let prefix = "OCF_RESKEY_"
    var parameters = session.environment.filter { $0.key.hasPrefix(prefix) }.map {
        (name: String($0.key.dropFirst(prefix.count)), value: $0.value)
    }
    for option in arguments.values where option.option == "option" {
        let sides = option.value.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard sides.count == 2 else {
            throw CommandFailure.usage("invalid value \"\(option.value)\" for --option, expected NAME=VALUE")
        }
        parameters.append((name: sides[0], value: sides[1]))
    }
    let agent = AgentReference(standard, provider: arguments.value("provider"), type)
    try operation.run(AgentCall(agent, operation.action, parameters: parameters), of: nil, session, arguments)
}

/// Runs a forced operation for a resource, if one is requested. For a clone, it uses the cloned primitive.
func forceOperation(on resource: XMLElement, id: String, _ session: Session, _ arguments: Arguments) throws {
    guard let operation = ForcedOperation(arguments) else { return }
    let isClone = ["clone", "master"].contains(resource.name)
    let element = isClone ? resource.child("primitive") ?? resource : resource
    guard element.name == "primitive" else {
        throw CommandFailure(
            .unimplemented, "--\(operation.title) requires a primitive, but \(id) is a \(element.name)")
    }
    if ["start", "demote", "promote"].contains(operation.action), !arguments.has("force") {
        try requireNoInstance(of: element.id ?? id, session, for: operation.title)
    }
    let document = try session.connection().document()
    var call = try agentCall(operation.action, of: element.id ?? id, in: document, session)
    let primitive = ConfigurationReader(document.configuration).primitives { $0.id == element.id }.first
    if operation.action == "start", !arguments.has("force"), primitive?.isCloned == false {
        try requireNoCopy(of: id, session)
    }
    // Unlike the cluster, Pacemaker's crm_resource also passes the resource's own meta-attributes.
    for (name, value) in (primitive?.meta ?? [:]).sorted(by: <) {
        let variable = "CRM_meta_" + name.replacing("-", with: "_")
        if call[variable] == nil { call[variable] = value }
    }
    try operation.run(call, of: id, session, arguments)
}

/// Throws if the cluster is running a resource on another node.
private func requireNoCopy(of id: String, _ session: Session) throws {
    let name = try session.nodes.localName()
    guard let place = try session.cluster.status().places(of: id).first(where: { $0.node != name }) else { return }
    throw CommandFailure(
        .unsafe, "It is not safe to start \(id) here: the cluster is running it on \(place.node)",
        advice: "Stop it there first. To run it twice anyway, use --force.")
}

/// Throws if the cluster is running a clone instance on this node, because the forced operation would interfere with
/// it.
private func requireNoInstance(of id: String, _ session: Session, for option: String) throws {
    let status = try session.cluster.status()
    let name = try session.nodes.localName()
    let isInClone = status.resources(named: id).contains { !$0.owners.isEmpty && $0.id != id || $0.isPromotable }
    guard isInClone, status.places(of: id).contains(where: { $0.node == name }) else { return }
    throw CommandFailure(
        .unsafe,
        "It is not safe to \(option.dropFirst("force-".count)) \(id) here: the cluster is already running an instance of it",
        advice: "To proceed anyway, use --force.")
}
