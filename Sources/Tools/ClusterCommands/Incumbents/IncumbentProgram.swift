internal import ClusterTypes
internal import ToolReports
internal import XMLTree

/// The programs of Pacemaker that this one answers for when it is called by their names: what resource agents and
/// people's scripts call. Options, output and exit codes are those of Pacemaker 2.1.
let incumbentPrograms: [Command] =
    [
        crmAttributeProgram, crmMasterProgram, crmFailcountProgram, crmStandbyProgram, attrdUpdaterProgram,
        crmNodeProgram, crmResourceProgram, cibadminProgram, crmMonProgram, crmShadowProgram, crmDiffProgram,
        crmAdminProgram, stonithAdminProgram, cibsecretProgram, crmTicketProgram, crmErrorProgram, pacemakerdProgram,
        crmReportProgram, fenceWatchdogProgram,
    ] + optionDocumentPrograms

/// Runs one of the programs; the exit status.
///
/// Messages have the program's name in front and no colour: scripts compare them.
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
            // Agents and daemons that act for somebody say so there.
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
        // Who asked for a document gets one, whatever happens.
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

/// Does what may change the configuration: what a parser or a schema refuses is a wrong configuration to these programs.
func judgingConfiguration(_ work: () throws -> Void) throws {
    do { try work() } catch let failure as CommandFailure where failure.code == .dataError {
        throw CommandFailure(.configuration, failure.message, advice: failure.advice)
    }
}

/// Options that all of them have.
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

/// Reads the arguments of an incumbents' program as all tools of its kind do.
///
/// - Returns: `helpTopic` when help is asked for.
private func readArguments(
    _ words: [String], for program: Command
) throws(CommandFailure) -> (Arguments, helpTopic: String?) {
    // What follows belongs to the program, whatever it looks like.
    if program.takesRawWords, words.first.map({ !$0.hasPrefix("--") && $0 != "-?" && $0 != "-$" }) ?? true {
        return (Arguments(words: words), nil)
    }
    var arguments = Arguments(words: [])
    // Ours are understood, too: `--root`, `--file`.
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
    /// For the help of an incumbents' program.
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
    /// What Pacemaker's programs say of something that is not there.
    static let nothingThere = CommandFailure(
        .noSuchObject, "Error performing operation: No such device or address")
}

extension Session {
    /// The node an agent runs on, else the node of the daemon asked, else this host.
    func localNodeName() throws(CommandFailure) -> String {
        if let name = environment["OCF_RESKEY_CRM_meta_on_node"], !name.isEmpty { return name }
        return try connection().activity()?.node ?? facilities.hostName
    }

    /// The node that `--node` or `--host-uname` names, as the cluster spells it if it knows the node.
    func nodeOption(_ arguments: Arguments) -> String? {
        (arguments.value("node") ?? arguments.value("host-uname")).map { name in
            NodeName(name).spelling(among: (try? [nodeElement(name).name]) ?? [])
        }
    }

    /// A node of the configuration by name or id, as the cluster calls it.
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

    /// The attributes that a node has until it leaves, or every node when `node` is `nil`, in the nodes' order.
    func transientAttributes(node: String?) throws(CommandFailure) -> [TransientAttribute] {
        try knownAttributes().filter { !$0.isRemoved && (node == nil || NodeName($0.node).matches(node)) }
    }

    /// The same with those that were removed.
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
    /// In a CIB that has no cluster behind it.
    var id: String?
    var isRemoved = false
    /// Whether it says how much the node can bear.
    var isUtilization = false
}
