package import APIMessages
internal import AddressOwnership
internal import Agents
internal import CIBReading
internal import ClusterSession
internal import CommandLineSupport
internal import NetworkAddresses
internal import SystemAccess
internal import SystemdUnits
internal import XMLTree

extension NodeFinding.Kind {
    /// The application is running, or the address is assigned. Only the task `inspect` reports this and the next kinds.
    package static let running = Self(rawValue: "running")
    package static let unhealthy = Self(rawValue: "unhealthy")
    /// Another host answers at the address, or another node does.
    package static let addressAnswers = Self(rawValue: "address_answers")
    /// The detail is a problem that rules out protecting the application, with its remedy.
    package static let obstacle = Self(rawValue: "obstacle")
}

/// Examines the primitives that `crm protect` is about to add.
struct Inspection {
    private let session: Session
    private let node: NodeView
    private let primitives: [ConfiguredPrimitive]

    /// - Parameter xml: A `resources` element that contains the primitives.
    init(of xml: String, _ session: Session) throws {
        let additions = try XMLElement(parsing: Array(xml.utf8)).children
        self.session = session
        node = try NodeView(session, adding: additions)
        primitives = node.reader.primitives(where: additions.contains)
    }

    func findings() throws(CommandFailure) -> [NodeFinding] {
        let readiness = ReadinessCheck(session, node)
        var (all, budget) = ([NodeFinding](), Int.max)
        for primitive in primitives {
            guard let agent = AgentReference(of: primitive.element) else { continue }
            let parameters = node.parameters(of: primitive)
            var facts = agent == .virtualIP ? Self.facts(aboutAddress: parameters) : facts(about: agent, parameters)
            if facts[.running] != nil, let check = node.reader.healthCheck(of: primitive) {
                facts[.unhealthy] = try HealthCheck.Target(check.target)?.problem(timeout: check.timeout).map(printable)
            }
            // An obstacle is the more precise of two descriptions of one problem with an address.
            if agent != .virtualIP || facts[.obstacle] == nil {
                all += readiness.findings(about: primitive, budget: &budget)
            }
            all += facts.map { NodeFinding(subject: primitive.id, kind: $0.key, detail: $0.value) }
        }
        return all
    }

    private func facts(about agent: AgentReference, _ parameters: [String: String]) -> [NodeFinding.Kind: String] {
        var facts: [NodeFinding.Kind: String] = [:]
        if let condition = session.agents.unit(of: agent)?.condition {
            if condition.isActive { facts[.running] = "" }
            if condition.problem == .enabled { facts[.unitEnabled] = agent.unitName }
            facts[.obstacle] = Self.obstacle(toManaging: agent.unitName)
            if condition.problem == .generatedForBoot {
                facts[.obstacle] =
                    "\(agent.unitName) is generated from a file that also starts it at boot. Remove the [Install] section "
                    + "of that file, or disable the init script. To find it, run there: systemctl cat \(agent.unitName)"
            }
        } else if agent == .podman, let name = parameters["name"] {
            let format = "--format={{.State.Running}} {{.HostConfig.RestartPolicy.Name}}"
            let answer = systemCommand("podman", ["container", "inspect", format, "--", name])
            guard answer?.status == 0, let words = answer?.lines.last?.split(separator: " ") else { return [:] }
            if words.first == "true" { facts[.running] = "" }
            if parameters["reuse"] == nil {
                facts[.obstacle] =
                    "a container named \(name) exists already. To protect it, use --container instead of --image"
            } else if words.count > 1, words[1] != "no" {
                facts[.obstacle] =
                    "podman restarts the container \(name) by itself, so it could run on two nodes. Create it again without --restart"
            }
        } else if agent == .process, let command = parameters["command"],
            let process = Directory.names(in: "/proc").first(where: { Self.commandLine(of: $0) == command })
        {
            facts[.obstacle] =
                "the command is already running, and only a unit or a container can be adopted. To stop it, run there: kill \(process)"
        }
        return facts
    }

    /// Returns why the cluster could not keep a unit on one node, with the remedy.
    private static func obstacle(toManaging unit: String) -> String? {
        let starters = ["TriggeredBy", "RequiredBy", "WantedBy", "BoundBy", "UpheldBy"]
        let names = (["Id", "Type", "RemainAfterExit"] + starters).joined(separator: ",")
        guard let values = properties(names, ofUnit: unit) else { return nil }
        if let id = values["Id"], id != unit { return "\(unit) is another name for \(id). Use that name" }
        if values["Type"] == "oneshot", values["RemainAfterExit"] != "yes" {
            return "\(unit) runs once and exits. To run a job on only one node, see: crm help lock"
        }
        // Targets are what enabling a unit attaches it to.
        let others = starters.flatMap { values[$0]?.split(separator: " ") ?? [] }.filter { !$0.hasSuffix(".target") }
        let starter = others.map(String.init).first { other in
            let state = properties("ActiveState,UnitFileState", ofUnit: other)
            return state?["ActiveState"] == "active" || state?["UnitFileState"] == "enabled"
        }
        return starter.map {
            "\($0) starts \(unit) by itself, so it could run on two nodes. Remove that dependency, or run there: systemctl disable --now \($0)"
        }
    }

    private static func commandLine(of process: String) -> String? {
        Int32(process).map {
            procStrings("/proc/\($0)/cmdline").map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
        }
    }

    private static func facts(aboutAddress parameters: [String: String]) -> [NodeFinding.Kind: String] {
        guard let address = try? VirtualAddress(parameters: parameters) else { return [:] }
        let all = InterfaceAddress.ofLocalHost()
        let (network, text) = (address.network(among: all.filter { $0.address != address.address }), address.address)
        guard address.assignments(among: all).isEmpty else {
            return network != nil
                ? [.running: ""] : [.obstacle: "\(text) is the node's own address. Choose one that no host uses"]
        }
        guard let link = parameters["nic"] ?? network?.link else {
            return [
                .obstacle:
                    "no interface is in the same network as \(text). Correct the address, or add --interface NAME"
            ]
        }
        guard let hasCarrier = InterfaceAddress.carrierStates()[link] else {
            return [.obstacle: "there is no interface \(link). Correct --interface"]
        }
        if let length = network?.prefixLength, !text.contains(":"), length <= 30 {
            let host = text.split(separator: ".").reduce(0) { $0 << 8 | (UInt32($1) ?? 0) } << length
            if [0, UInt32.max << length].contains(host) {
                return [.obstacle: "\(text) is the network or broadcast address on \(link). Choose another"]
            }
        }
        if !hasCarrier {
            return [.obstacle: "\(link), which would have the address \(text), has no carrier. Check its cable"]
        }
        guard network != nil, let other = try? HostAddress.all(of: text, port: 9, isNumber: true).first else {
            return [:]
        }
        // The attempt makes the kernel ask for the address, which a host answers even behind its own firewall.
        _ = systemCommand("ip", ["neighbor", "flush", "to", text])
        _ = other.connectionProblem(timeout: .milliseconds(500))
        let neighbor = systemCommand("ip", ["neighbor", "show", "to", text, "nud", "reachable"])
        return neighbor?.status == 0 && neighbor?.lines.isEmpty == false ? [.addressAnswers: text] : [:]
    }
}
