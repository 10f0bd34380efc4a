internal import APIMessages
internal import Agents
internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Fencing
internal import ToolSupport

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
                        "\"\(pair.name)\": \(pair.name[..<colon]) is not a node that needs a fence device",
                        advice: "Nodes without a fence device: \(list(nodes, last: "and")).")
                }
                guard values.updateValue(pair.value, forKey: pair.name) == nil else {
                    throw .usage("fencing setup: \(pair.name) is given twice")
                }
                guard !pair.value.contains(where: \.isNewline) else {
                    throw .usage("fencing setup: the value of \(pair.name) must be on one line")
                }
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

/// Chooses a fence agent, asks for its parameters, and checks the answers on the devices.
struct FenceDeviceDialog {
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
                " This node has a watchdog (\($0)). With three or more nodes, you can run: \(session.programName) fencing setup watchdog."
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
            if installed.contains(agent) {
                throw CommandFailure(
                    .failure, "fence agent \(agent) did not describe its parameters in time",
                    advice: "Nothing was changed. To see why, run: \(agent) -o metadata")
            }
            throw CommandFailure(
                .notInstalled, "fence agent \(agent) is not installed on this node",
                advice: suggestion(for: agent, among: installed)
                    ?? "To install it, run: " + PackageManager.current.command(installing: "fence-agents"))
        }
        for name in answers.names.sorted() {
            for node in nodes {
                try answers[name, for: node].map { value throws(CommandFailure) in
                    try metadata.check(name, value, agent: agent)
                }
            }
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
                if form.known.plug == .isNodeName, let guess {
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
        for name in answers.names.sorted() {
            for place in [name] + nodes.map({ "\($0):\(name)" }) where answers[place] == "-" {
                answers[place] = try promptForSecret(place, isAsked: true)
            }
        }
        for (name, value, unless) in form.known.defaults
        where answers[name] == nil && !answers.names.contains(unless ?? "") {
            answers[name] = value
        }
        let asked = form.questions.map(\.parameter)
        let names = asked + answers.names.filter { !asked.contains($0) }.sorted()
        return nodes.map { node in
            PlannedDevice(
                node: node, agent: form.agent,
                parameters: names.compactMap { name in
                    answers[name, for: node].flatMap {
                        form.isOmitted(name, $0) ? nil : NameValue(name: name, value: $0)
                    }
                },
                secrets: names.filter(form.isSecret), unfences: form.unfences, canBeQueried: form.hasStatus)
        }
    }

    /// Prompts for a value on a terminal. Returns `nil` if there is no terminal, or no answer and no default.
    private func ask(_ text: String, usual: String?) throws(CommandFailure) -> String? {
        guard console.isTerminal else { return nil }
        console.write(text + (usual.map { " [\($0)]" } ?? "") + ": ")
        guard let line = try console.readLine() else { throw CommandFailure(.failure, "nothing was changed") }
        let answer = trimmed(line)
        return answer.isEmpty ? usual : answer
    }

    private func promptForSecret(_ text: String, isAsked: Bool) throws(CommandFailure) -> String? {
        guard console.isTerminal || isAsked else { return nil }
        let answer = try console.readSecret(prompt: text + ": ") ?? ""
        return answer.isEmpty ? nil : answer
    }

    // MARK: - Checking the answers

    /// Queries the device from this node, so that a device that does not work is never configured.
    ///
    /// - Returns: How long one query took.
    func check(_ device: PlannedDevice) throws(CommandFailure) -> Duration {
        guard device.canBeQueried else { return .zero }
        let plug = device.parameters.firstIndex { ["plug", "port"].contains($0.name) }
        var slowest = Duration.zero
        let outlets = plug.flatMap { device.known.switchesOneOutlet ? device.parameters[$0].value : nil }
        for outlet in outlets?.split(separator: ",").map(String.init) ?? [nil] {
            var single = device
            if let plug, let outlet { single.parameters[plug].value = outlet }
            let began = session.facilities.now()
            try query(single, outlet: outlet)
            slowest = max(slowest, .seconds(session.facilities.now().seconds - began.seconds))
        }
        return slowest
    }

    private func query(_ device: PlannedDevice, outlet: String?) throws(CommandFailure) {
        let name = (outlet.map { "outlet \($0) of " } ?? "") + "the fence device of \(device.node)"
        console.progress("querying the fence device of \(device.node) …")
        // The secrets are not stored yet.
        var typed = device
        typed.secrets = []
        let metadata = session.agents.metadata(of: AgentReference(.stonith, device.agent))
        let answer = try session.agents.run(typed.configured.query(about: device.node, metadata: metadata))
        console.progress("")
        let outcome = answer.map {
            AgentOutcome(.exited($0.status), errorOutput: String(decoding: $0.text, as: UTF8.self))
        }
        for warning in outcome?.warnings ?? [] { session.console.warnOnce("\(device.agent) warns: \(warning)") }
        switch answer?.status {
        // A node has no access to the storage until it has been unfenced.
        case 0 where device.unfences, 2 where device.unfences: console.note("\(name) answers")
        case 0: console.note("\(name) reports that \(device.node) is powered on")
        case 2:
            throw CommandFailure(
                .failure, "\(name) reports that \(device.node) is powered off",
                advice: "Nothing was changed. Check that the parameters refer to the right device.")
        default:
            throw CommandFailure(
                .failure,
                "could not query \(name): "
                    + (outcome?.lastErrorLine ?? answer.map { "\(device.agent) exited with status \($0.status)" }
                        ?? "timed out"),
                advice:
                    "Nothing was changed. \(device.troubleshooting)To try again, run: \(session.programName) fencing setup "
                    + answers.typed(secrets: device.secrets))
        }
    }
}

extension AgentMetadata {
    /// Throws unless a fence device with this agent can have the parameter, and the value is of its type.
    fileprivate func check(_ name: String, _ value: String, agent: String) throws(CommandFailure) {
        if ["pcmk_host_list", "pcmk_host_map", "action"].contains(name) {
            throw .usage(
                "fencing setup does not take \(name), because it creates one device for each node",
                advice: "To give a value for one node, write NODE:NAME=VALUE, as in n1:plug=1.")
        }
        if name.hasPrefix("pcmk_") {
            guard let option = OptionTable.fenceDevice[name] else {
                throw .usage("fence devices have no parameter \"\(name)\"")
            }
            if !option.kind.accepts(value) || name == "pcmk_delay_base" && Duration(intervalText: value) == nil {
                throw .usage("invalid value \"\(value)\" for \(name)")
            }
            return
        }
        guard let parameter = parameter(name) else {
            throw .usage(
                "\(agent) has no parameter \"\(name)\"", advice: suggestion(for: name, among: parameters.map(\.name)))
        }
        if value == "-" { return }
        if parameter.type == "boolean", Bool(flagText: value) == nil {
            throw .usage("invalid value \"\(value)\" for \(name), expected 1 or 0")
        }
        if ["integer", "second"].contains(parameter.type), Int(value) == nil {
            throw .usage("invalid value \"\(value)\" for \(name), expected a number")
        }
    }
}
