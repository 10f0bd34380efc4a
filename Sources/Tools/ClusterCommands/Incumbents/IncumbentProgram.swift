internal import ClusterTypes
internal import ToolReports
internal import XMLTree

/// The Pacemaker tools that this executable implements when it is invoked under their names, as resource agents and
/// scripts do. Options, output and exit codes match Pacemaker 2.1.
let incumbentPrograms: [Command] =
    [
        crmAttributeProgram, crmMasterProgram, crmFailcountProgram, crmStandbyProgram, attrdUpdaterProgram,
        crmNodeProgram, crmResourceProgram, cibadminProgram, crmMonProgram, crmShadowProgram, crmDiffProgram,
        crmAdminProgram, stonithAdminProgram, cibsecretProgram, crmTicketProgram, crmErrorProgram, pacemakerdProgram,
        crmReportProgram, fenceWatchdogProgram,
    ] + optionDocumentPrograms

/// Runs one of the tools and returns its exit status.
///
/// Error messages are prefixed with the tool's name and have no colour, because scripts compare them.
func runIncumbentProgram(_ program: Command, _ words: [String], _ session: Session) -> Int32 {
    var arguments = Arguments(words: [])
    do {
        let helpTopic: String?
        (arguments, helpTopic) = try readArguments(words, for: program)
        if let helpTopic {
            session.console.write(program.description.help(topic: helpTopic))
            return ExitCode.ok.rawValue
        }
        if arguments.has("version") {
            session.console.write(ToolVersion.text)
        } else {
            session.commandLine = [program.name] + words
            // Agents and daemons that act on behalf of a user name that user in `CIB_user`.
            session.options.user = session.environment["CIB_user"].flatMap { $0.isEmpty ? nil : $0 }
            try session.options.take(arguments)
            try program.run(session, arguments)
        }
        return ExitCode.ok.rawValue
    } catch let end as ProgramEnd {
        return end.status
    } catch let failure as CommandFailure {
        session.console.isMuted = false
        let named = failure.message.hasPrefix(program.name + ":")
        let message = (named ? "" : program.name + ": ") + failure.message
        // If XML output was requested, report errors as XML too.
        if arguments.value("output-as") == "xml" {
            var output = session.toolOutput(arguments)
            output.problem(message)
            if (try? session.show(&output, arguments, ending: failure.code)) != nil { return failure.code.rawValue }
        }
        session.console.plainError(message)
        if let advice = failure.advice { session.console.plainError(advice) }
        return failure.code.rawValue
    } catch {
        session.console.plainError("\(program.name): \(error)")
        return ExitCode.software.rawValue
    }
}

/// Runs `work`, converting parse and schema errors to the "invalid configuration" exit status that Pacemaker's tools
/// use.
func judgingConfiguration(_ work: () throws -> Void) throws {
    do { try work() } catch let failure as CommandFailure where failure.code == .dataError {
        throw CommandFailure(.configuration, failure.message, advice: failure.advice)
    }
}

/// The options that all the tools share.
let commonIncumbentOptions = [
    CommandOption("quiet", "Q", "Print less output"),
    CommandOption("verbose", "V", "Ignored (accepted for compatibility)"),
    CommandOption("version", "$", "Show the version"),
]

extension CommandOption: ToolOption {
    package var letter: Character? { short }
    package var name: String { long }
    package var takesValue: Bool { value != nil }
}

/// Parses a tool's arguments with Pacemaker's option syntax.
///
/// - Returns: The arguments, and the help topic if help was requested.
private func readArguments(
    _ words: [String], for program: Command
) throws(CommandFailure) -> (Arguments, helpTopic: String?) {
    // The tool takes raw words, so nothing after the first word is treated as an option.
    if program.takesRawWords, words.first.map({ !$0.hasPrefix("--") && $0 != "-?" && $0 != "-$" }) ?? true {
        return (Arguments(words: words), nil)
    }
    var arguments = Arguments(words: [])
    // Also accept Lockstep's global options, such as `--root` and `--file`.
    let options = program.options + globalOptions.filter { $0.long != "help" }
    let found: ToolWords
    do throws(UsageFailure) {
        found = try readOptions(words, options, helpTopics: ["all"]) { option, value, _ in
            arguments.set(option.long, value)
        }
    } catch { throw .usage(error.message) }
    for (name, value) in arguments.values {
        guard let choices = options.first(where: { $0.long == name })?.choices, !choices.isEmpty,
            !choices.contains(value)
        else { continue }
        if name == "output-as" {
            throw CommandFailure(.failure, "Error creating output format \(value): Unknown output format")
        }
        throw .usage("invalid value \"\(value)\" for --\(name), expected \(list(choices, last: "or"))")
    }
    arguments.words = found.words
    return (arguments, found.helpTopic)
}

extension Command {
    /// The description from which the tool's help is generated.
    fileprivate var description: ToolDescription {
        let forms = usage.filter { !$0.isEmpty }.map { "  \(name) \($0)" }
        let explanation = [name + " - " + summary, forms.joined(separator: "\n"), details].filter { !$0.isEmpty }
        return ToolDescription(
            name: name, summary: explanation.joined(separator: "\n\n"),
            ownOptions: options.map { ToolDescription.Option($0.short, $0.long, $0.summary, value: $0.value) },
            epilogue: "")
    }
}

extension CommandFailure {
    /// Pacemaker's error for a value or element that does not exist.
    static let nothingThere = CommandFailure(
        .noSuchObject, "Error performing operation: No such device or address")
}

extension Session {
    /// Returns the local node name: from the agent's environment, or from the daemon, or else the host name.
    func localNodeName() throws(CommandFailure) -> String {
        if let name = environment["OCF_RESKEY_CRM_meta_on_node"], !name.isEmpty { return name }
        return try connection().activity()?.node ?? facilities.hostName
    }

    /// Returns the node given by `--node` or `--host-uname`, using the cluster's spelling if the node is known.
    func nodeOption(_ arguments: Arguments) -> String? {
        (arguments.value("node") ?? arguments.value("host-uname")).map { name in
            NodeName(name).spelling(among: (try? [nodeElement(name).name]) ?? [])
        }
    }

    /// Returns the configured node with this name or ID.
    func nodeElement(_ name: String) throws(CommandFailure) -> NodeElement {
        let nodes = try connection().query(xpath: "/cib/configuration/nodes/node").map(NodeElement.init)
        if let node = nodes.first(where: { NodeName(name).matches($0.name) }) ?? nodes.first(where: { $0.id == name }) {
            return node
        }
        let places = try connection().query(
            xpath: "/cib/configuration/resources | /cib/status/node_state[@remote_node='true']")
        if let name = remoteNodeNames(in: places).first(where: NodeName(name).matches) {
            return NodeElement(XMLElement("node", ["id": name, "type": "remote", "uname": name]))
        }
        throw CommandFailure(.noSuchObject, "Could not map name=\(name) to a UUID")
    }

    /// Returns the transient attributes of a node, or of all nodes in order if `node` is `nil`.
    func transientAttributes(node: String?) throws(CommandFailure) -> [TransientAttribute] {
        try knownAttributes().filter { !$0.isRemoved && (node == nil || NodeName($0.node).matches(node)) }
    }

    /// Returns all transient attributes, including deleted ones.
    func knownAttributes() throws(CommandFailure) -> [TransientAttribute] {
        try connection().transientAttributes().flatMap { state in
            state.children("transient_attributes").flatMap(\.children).flatMap { set in
                set.children("nvpair").map { pair in
                    TransientAttribute(
                        node: state["uname"] ?? "", name: pair["name"] ?? "", value: pair["value"] ?? "", id: pair.id,
                        isRemoved: pair["value"] == nil, isUtilization: set.name == "utilization")
                }
            }
        }
    }
}

struct TransientAttribute {
    var node: String
    var name: String
    var value: String
    /// The nvpair ID, which exists only in a CIB file.
    var id: String?
    var isRemoved = false
    /// Whether this is a utilization attribute.
    var isUtilization = false
}
