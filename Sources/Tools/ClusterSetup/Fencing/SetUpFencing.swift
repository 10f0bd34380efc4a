internal import APIMessages
internal import Agents
internal import ClusterCommands
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import Fencing
internal import ToolReports

/// `fencing setup`: detects a fencing method, prompts for missing parameters, checks and configures a device for each
/// node, and optionally tests them.
func setUpFencing(_ session: Session, _ arguments: Arguments) throws {
    try session.requireCluster(for: "setting up fencing")
    try session.refuseConfirmWithin(of: "\"fencing setup\"")
    if arguments.word(0) == "witness" {
        return try setUpWitness(Array(arguments.words.dropFirst()), session, arguments)
    }
    for option in ["manual", "port", "watchdog"] where arguments.has(option) {
        throw CommandFailure.usage("--\(option) applies only to: \(session.programName) fencing setup witness HOST")
    }
    guard !arguments.has("for-real") || arguments.has("yes") || session.console.isTerminal else {
        throw CommandFailure.usage(
            "fencing setup --for-real power-cycles nodes and needs confirmation, but there is no terminal",
            advice: "To proceed without confirmation, use --yes.")
    }
    let present = try session.clusterSnapshot(of: session.connection().document())
    let (status, fencing) = (present.status, present.fencing())
    let nodes = try session.fencedNodes([], status)
    let hasWitness = try session.connection().activity()?.witness != nil
    // Naming an agent adds devices to a witness.
    let ignored = hasWitness && !arguments.words.isEmpty ? [FencingConfiguration.watchdog] : nil
    let bare = nodes.filter { fencing.ways(toFence: $0).allSatisfy { $0 == ignored } }
    if bare.isEmpty {
        session.console.note("every node already has a fence device")
    } else {
        try configureMissingDevices(
            to: bare, beside: fencing.devices, isPair: nodes.count == 2 && !hasWitness, session, arguments)
    }
    try offerFencingTests(session, arguments)
}

/// Offers to power-cycle every node whose fencing is untested. The local node comes last, because that disconnects the
/// user.
private func offerFencingTests(_ session: Session, _ arguments: Arguments) throws {
    let present = try session.clusterSnapshot(of: session.connection().document())
    let nodes = try session.fencedNodes([], present.status)
    let own = try session.connection().activity()?.node
    let untested = nodes.filter { !present.fencing().testStatus(of: $0).isGood }
    guard nodes.count > 1, !untested.isEmpty else { return }
    let order = untested.filter { $0 != own } + untested.filter { $0 == own }
    let warning =
        "To test fencing, \(order.joined(separator: ", and then ")) will now be power-cycled without a clean shutdown."
        + " Each node's resources are moved away first."
        + (order.last == own ? " Your connection to this node will be lost." : "")
    let console = session.console
    if arguments.has("for-real") {
        try session.requireConsent(warning, isGiven: arguments.has("yes"))
    } else if !console.isTerminal || arguments.has("yes") || !console.confirms(warning + " Continue?") {
        return console.note(
            "fencing has not been tested yet. To test it, run: \(session.programName) fencing setup --for-real")
    }
    let limit = try rejoinTimeoutSeconds(arguments)
    session.options.waits = true
    for node in order {
        // Wait until the devices have started and the resources moved by the previous test have settled.
        try session.waitIfAsked()
        try FencingTest(session, of: node)?.run(limit)
    }
}

private func configureMissingDevices(
    to nodes: [String], beside others: [FencingDevice], isPair: Bool, _ session: Session, _ arguments: Arguments
) throws {
    if isPair, arguments.words.isEmpty {
        session.console.note(
            "two nodes can use a third host instead of a fence device. "
                + (session.console.isTerminal
                    ? "For that, enter \"witness\" as the agent"
                    : "For that, run: \(session.programName) fencing setup witness HOST"))
    }
    var setup = FencingSetup(session: session, nodes: nodes, answers: try FencingAnswers(arguments.words, nodes))
    try setup.chooseAgent()
    if setup.answers.agent == "witness" {
        session.console.write("Witness host or directory: ")
        return try setUpWitness([trimmed(session.console.readLine() ?? "")], session, arguments)
    }
    let devices = try setup.devices().map { try SBDTimeouts.added(to: $0, session) }
    try setup.requireDistinctTargets(devices, beside: others)
    for device in devices { try setup.check(device) }
    try session.requireConsent(
        "This will add \(list(devices.map(\.id), last: "and")) to the configuration.",
        isGiven: arguments.has("yes") || !session.console.isTerminal)
    try setup.write(devices, isPair: isPair)
}

/// The fence device parameters given on the command line: `NAME=VALUE` for all nodes, or `NODE:NAME=VALUE` for one.
struct FencingAnswers: Sendable, Equatable {
    /// The agent name, such as `fence_ipmilan`, or `nil` to detect it.
    var agent: String?
    private var values: [String: String] = [:]

    init(_ words: [String], _ nodes: [String]) throws(CommandFailure) {
        for word in words {
            if let pair = splitPair(word) {
                if let colon = pair.name.firstIndex(of: ":"), !nodes.contains(String(pair.name[..<colon])) {
                    throw .usage(
                        "\"\(word)\": \(pair.name[..<colon]) is not a node that needs a fence device",
                        advice: "Nodes without a fence device: \(list(nodes, last: "and")).")
                }
                values[pair.name] = pair.value
            } else if agent == nil {
                agent = word.split(separator: ":").last.map(String.init)
            } else {
                throw .usage("fencing setup: unexpected argument \"\(word)\", expected NAME=VALUE or NODE:NAME=VALUE")
            }
        }
    }

    subscript(_ name: String, for node: String) -> String? { values["\(node):\(name)"] ?? values[name] }

    /// The value of the parameter `name` that was given for all nodes, without a `NODE:` prefix.
    subscript(_ name: String) -> String? {
        get { values[name] }
        set { values[name] = newValue }
    }

    /// Returns the equivalent command-line arguments, with `-` for secrets so that they are prompted for again.
    func typed(secrets: [String]) -> String {
        let words = values.sorted { $0.key < $1.key }.map { name, value in
            let isSecret = secrets.contains(name.split(separator: ":").last.map(String.init) ?? name)
            return "\(name)=\(isSecret ? "-" : value)"
        }
        return requestText([agent].compactMap { $0 } + words)
    }

    /// The names of all given parameters.
    var names: Set<String> { Set(values.keys.map { $0.split(separator: ":").last.map(String.init) ?? $0 }) }
}

/// A fence device to be configured for one node.
struct PlannedDevice: Sendable, Equatable {
    var node: String
    var agent: String
    /// The parameters in prompt order, with secrets in plain text.
    var parameters: [NameValue]
    var secrets: [String]

    var id: String { "fence-\(node)" }

    /// What to check if a device on the network does not respond, followed by a space. Empty for other devices.
    var troubleshooting: String {
        guard let address = parameters.first(where: { $0.name == "ip" })?.value else { return "" }
        let general =
            "Check that this node can reach the device (ping \(address)), and check the user name and password. "
        guard agent == "fence_ipmilan" else { return general }
        return general + "The BMC must have IPMI over LAN enabled (UDP port 623), and may need cipher=3 or cipher=17. "
    }
}

private struct FencingSetup {
    let session: Session
    let nodes: [String]
    var answers: FencingAnswers
    private var form: FenceAgentPrompts?

    init(session: Session, nodes: [String], answers: FencingAnswers) {
        self.session = session
        self.nodes = nodes
        self.answers = answers
    }

    private var console: Console { session.console }

    // MARK: - Detecting and prompting

    mutating func chooseAgent() throws(CommandFailure) {
        let traits = session.facilities.fencingHardware()
        let installed = session.agents.catalog.types(of: .stonith)
        if answers.agent == nil {
            for way in traits.ways { console.note("\(way.finding): \(way.agent)") }
            let first = traits.ways.first
            if first == nil, console.isTerminal { showAgents(installed) }
            answers.agent = try ask("Fence agent", usual: first?.agent) ?? first?.agent
            if answers.agent == first?.agent { for (name, value) in first?.answers ?? [:] { answers[name] = value } }
        }
        if answers.agent == "witness" { return }
        guard let agent = answers.agent else {
            let watchdog = traits.watchdog.map {
                " This node has a watchdog (\($0)). With three or more nodes, you can set watchdog_fencing in corosync.conf instead."
                    + " With two nodes, run: \(session.programName) fencing setup witness HOST"
            }
            throw CommandFailure(
                .usage, "could not detect a fence device (no BMC, known hypervisor or SBD disk found)",
                advice:
                    "Specify the fence agent for your PDU, BMC or hypervisor, for example: \(session.programName) "
                    + "fencing setup fence_ipmilan. To list the installed agents, run: \(session.programName) ra list stonith."
                    + (watchdog ?? ""))
        }
        guard let metadata = session.agents.metadata(of: AgentReference(.stonith, agent)) else {
            throw CommandFailure(
                .notInstalled, "fence agent \(agent) is not installed on this node",
                advice: suggestion(for: agent, among: installed)
                    ?? "To install it on Debian, run: apt install fence-agents")
        }
        for name in answers.names.sorted() where metadata.parameter(name) == nil && !name.hasPrefix("pcmk_") {
            throw .usage(
                "\(agent) has no parameter \"\(name)\"",
                advice: suggestion(for: name, among: metadata.parameters.map(\.name)))
        }
        if answers["ip"] == nil, agent == "fence_ipmilan", let address = traits.bmcAddress,
            let own = try session.connection().activity()?.node, answers["ip", for: own] == nil
        {
            answers["\(own):ip"] = address
            console.note("the BMC of \(own) has the address \(address)")
        }
        form = FenceAgentPrompts(agent: agent, metadata)
    }

    /// Lists the common fence agents that are installed, for the user to choose from.
    private func showAgents(_ installed: [String]) {
        console.printLines("Could not detect a fence device. Choose a fence agent, for example:")
        for (agent, device) in FenceAgentPrompts.commonFenceAgents where installed.contains(agent) {
            console.printLines("  \(agent.padded(to: 18)) \(device)", hanging: 21)
        }
        console.print("To list all installed agents, run: \(session.programName) ra list stonith")
    }

    /// Returns the planned devices, prompting for any parameters that were not given.
    mutating func devices() throws(CommandFailure) -> [PlannedDevice] {
        guard let form else { return [] }
        var missing: [String] = []
        for question in form.questions {
            let places = question.isForOneNode ? nodes.map { "\($0):\(question.parameter)" } : [question.parameter]
            for (index, place) in places.enumerated() {
                let node = nodes[index]
                let said = answers[question.parameter, for: node]
                if let said, said != "-" { continue }
                let guess = form.guess(question, for: node)
                if form.usesNodeNames, let guess {
                    answers[place] = guess
                    continue
                }
                let text =
                    (question.text.isEmpty ? question.parameter : question.text)
                    + (question.isForOneNode ? " for \(node)" : "")
                let answer =
                    question.isSecret || said == "-"
                    ? try promptForSecret(text, isAsked: said == "-") : try ask(text, usual: guess)
                if let answer = answer ?? guess {
                    answers[place] = answer
                } else if !question.isOptional {
                    missing.append(place)
                }
            }
        }
        guard missing.isEmpty else {
            throw .usage(
                "missing parameters for \(form.agent): \(list(missing, last: "and"))",
                advice: "For example: \(session.programName) fencing setup \(form.agent) "
                    + missing.map { $0 + "=…" }.joined(separator: " "))
        }
        for (name, value) in form.usual where answers[name] == nil { answers[name] = value }
        let asked = form.questions.map(\.parameter)
        let names = asked + answers.names.filter { !asked.contains($0) }.sorted()
        return nodes.map { node in
            PlannedDevice(
                node: node, agent: form.agent,
                parameters: names.compactMap { name in answers[name, for: node].map { NameValue(name: name, value: $0) }
                },
                secrets: form.questions.filter(\.isSecret).map(\.parameter))
        }
    }

    /// Prompts for a value on a terminal. Returns `nil` if there is no terminal, or no answer and no default.
    private func ask(_ text: String, usual: String?) throws(CommandFailure) -> String? {
        guard console.isTerminal else { return nil }
        console.write(text + (usual.map { " [\($0)]" } ?? "") + ": ")
        guard let line = console.readLine() else { throw CommandFailure(.failure, "nothing was changed") }
        let answer = trimmed(line)
        return answer.isEmpty ? usual : answer
    }

    private func promptForSecret(_ text: String, isAsked: Bool) throws(CommandFailure) -> String? {
        guard console.isTerminal || isAsked else { return nil }
        let answer = console.readSecret(prompt: text + ": ") ?? ""
        return answer.isEmpty ? nil : answer
    }

    // MARK: - Testing and saving devices

    /// Throws if the fence devices of two different nodes would control the same host. Both devices would report
    /// success, but one of the nodes would never actually be fenced.
    ///
    /// - Parameter others: The devices that are already configured.
    func requireDistinctTargets(_ devices: [PlannedDevice], beside others: [FencingDevice]) throws(CommandFailure) {
        guard let own = form?.questions.first(where: \.isForOneNode)?.parameter else { return }
        var taken = others.map { (id: $0.id, agent: $0.agent, address: $0["ip"], machine: $0[own]) }
        for device in devices {
            let (address, machine) = (answers["ip", for: device.node], answers[own, for: device.node])
            if let machine,
                let twin = taken.first(where: { ($0.agent, $0.address, $0.machine) == (device.agent, address, machine) }
                )
            {
                throw CommandFailure(
                    .configuration,
                    "\(own)=\(machine) for \(device.node) refers to the host that \(twin.id) already fences",
                    advice: "Nothing was changed. Specify a different value for each node: \(device.node):\(own)=…")
            }
            taken.append((device.id, device.agent, address, machine))
        }
    }

    /// Queries the device from this node, so that a device that does not work is never configured.
    func check(_ device: PlannedDevice) throws(CommandFailure) {
        console.progress("querying the fence device of \(device.node) …")
        var parameters = device.parameters.map { (name: $0.name, value: $0.value) }
        parameters.append((name: "nodename", value: device.node))
        let agent = AgentReference(.stonith, device.agent)
        let answer = session.agents.ask(agent, "status", parameters: parameters)
        console.progress("")
        let outcome = answer.map {
            AgentOutcome(.exited($0.status), errorOutput: String(decoding: $0.text, as: UTF8.self))
        }
        for warning in outcome?.warnings ?? [] { session.once("\(device.agent) warns: \(warning)", console.warning) }
        switch answer?.status {
        case 0: console.note("the fence device of \(device.node) reports that \(device.node) is powered on")
        case 2:
            throw CommandFailure(
                .failure, "the fence device of \(device.node) reports that \(device.node) is powered off",
                advice: "Nothing was changed. Check that the parameters refer to the right device.")
        default:
            throw CommandFailure(
                .failure,
                "could not query the fence device of \(device.node): "
                    + (outcome?.lastErrorLine ?? answer.map { "\(device.agent) exited with status \($0.status)" }
                        ?? "timed out"),
                advice:
                    "Nothing was changed. \(device.troubleshooting)To try again, run: \(session.programName) fencing setup "
                    + answers.typed(secrets: device.secrets))
        }
    }

    func write(_ devices: [PlannedDevice], isPair: Bool) throws(CommandFailure) {
        // Store the secrets on every node before the configuration refers to them.
        for device in devices {
            for value in device.parameters where device.secrets.contains(value.name) {
                try session.connection().perform(
                    .setSecret(resource: device.id, parameter: value.name, value: value.value))
            }
        }
        try session.edit(consequences: .show) { draft throws(CommandFailure) in
            for (index, device) in devices.enumerated() {
                var words = ["primitive", device.id, "stonith:" + device.agent, "params"]
                for value in device.parameters {
                    let isSecret = device.secrets.contains(value.name)
                    words.append("\(value.name)=\(isSecret ? Secret.placeholder : value.value)")
                }
                words.append("pcmk_host_list=\(device.node)")
                // In a network partition both nodes would fence each other. Delay fencing of the node that should
                // survive.
                if isPair, index == 0, devices.count == 2 { words.append("pcmk_delay_base=2s") }
                words += ["op", "monitor", "interval=60s"]
                try draft.add(try parseStatement(words))
            }
            if draft.clusterOption("fencing-enabled").flatMap({ Bool(flagText: $0) }) == false,
                let name = draft.resetFencingEnabled()
            {
                session.once("enabled fencing (\(name) was false)", console.note)
            }
        }
        for device in devices { console.note("added fence device \(device.id) for \(device.node)") }
        if isPair, devices.count == 2 {
            console.note(
                "in a network partition, \(devices[0].node) should win the fencing race because fencing it is delayed by 2 s (pcmk_delay_base)"
            )
        }
    }
}
