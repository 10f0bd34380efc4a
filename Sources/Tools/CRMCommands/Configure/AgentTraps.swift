internal import Agents
internal import Applications
internal import Basics
internal import CIBReading
internal import CommandSession
internal import Linux
internal import NodeTasks
internal import ToolSupport
internal import XMLTree

/// Finds the known defects of stock agents that a configuration would run into.
struct AgentTraps {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns a warning for each `KnownAgent.Trap` that a resource would fall into with the software of this host.
    func warnings(in reader: ConfigurationReader) -> [String] {
        reader.primitives { !KnownAgent(AgentReference(of: $0)).traps.isEmpty }.flatMap { primitive in
            primitive.known.traps.compactMap { warning(about: $0, primitive, reader) }.map { "\(primitive.id): \($0)" }
        }
    }

    private func warning(
        about trap: KnownAgent.Trap, _ primitive: ConfiguredPrimitive, _ reader: ConfigurationReader
    ) -> String? {
        guard let agent = AgentReference(of: primitive.element) else { return nil }
        func parameter(_ name: String) -> String? { reader.parameters(of: primitive).first { $0.name == name }?.value }
        let redisConfiguration = ReplicationTraps.redisConfiguration(given: parameter("config"))
        switch trap {
        case .needsNotifications:
            guard let clone = ReplicationTraps.cloneWithoutNotifications(of: primitive, reader) else { return nil }
            return "\(agent) cannot manage replication unless its clone has notify=true. To set it, run: "
                + "\(session.programName) resource meta \(clone) set notify true"
        case .missesNumericProtocol:
            // The agent has no version of its own. Once fixed, it accepts "6" as an alternative to "tcp".
            guard session.agents.source(of: agent)?.contains("|6") == false,
                systemCommand("iptables", ["--version"])?.lines.first?.contains("v1.8.9 ") == true
            else { return nil }
            return "with iptables 1.8.9, this version of \(agent) never removes its rule, so the port stays blocked. "
                + "Install resource-agents 4.14.0 or later, or another version of iptables."
        case .matchesTargetAsPattern:
            guard let target = parameter("target").map(resolvedPath),
                let sign = target.first(where: "+*?^$([{".contains)
            else {
                return nil
            }
            return "\(agent) does not recognize its link, because \(target) contains \"\(sign)\". The start fails, and "
                + "the stop can fail too, which gets the node fenced. Rename the target."
        case .needsAppendOnlyFile:
            return ReplicationTraps.lossInCrash(of: primitive, redisConfiguration, reader)
        case .misreadsQuotedPassword:
            guard hasQuotedPassword(in: redisConfiguration) else { return nil }
            return "\(agent) cannot log in, because requirepass is in quotation marks in \(redisConfiguration). Remove "
                + "them on every node, and again after each CONFIG REWRITE."
        case .rejectsPortList:
            guard parameter("portno")?.contains(",") == true, parameter("firewall") != "iptables",
                parameter("firewall") == "nft" || findProgram("nft") != nil,
                session.agents.source(of: agent)?.contains(#"portno="{ "#) == true
            else { return nil }
            return "with nft, this version of \(agent) rejects a list of ports, so the resource cannot start. Use one "
                + "resource for each port, or run: \(session.programName) resource param \(primitive.id) set firewall iptables"
        case .prefersLowestMetric:
            guard parameter("nic") == nil, let address = parameter("ip"),
                let (chosen, expected) = misroutedInterface(of: address, prefix: parameter("cidr_netmask"))
            else { return nil }
            return "this version of \(agent) would put \(address) on \(chosen), although the most specific route is on "
                + "\(expected). To correct that, run: \(session.programName) resource param \(primitive.id) set nic \(expected)"
        case .needsCarrierToStop:
            let operations = primitive.element.children("operations").flatMap(\.children)
            let isSpared = operations.contains { $0["name"] == "stop" && ["block", "ignore"].contains($0["on-fail"]) }
            guard !isSpared else { return nil }
            return "\(agent) cannot stop while its interface has no carrier, so an unplugged cable can get the node "
                + "fenced. Create the interface in the host's network configuration, or add: op stop on-fail=block"
        }
    }
}

/// Asks the installed `IPaddr2` which interface it would choose, if the routes to an address lead through several.
///
/// - Returns: That interface and the one with the longest prefix, or `nil` if they are the same.
private func misroutedInterface(of address: String, prefix: String?) -> (chosen: String, expected: String)? {
    let network = address + (prefix.map { "/" + $0 } ?? "")
    let filter = address.contains(":") ? ["-6", "route", "list"] : ["-4", "route", "list", "scope", "link"]
    let routes = (systemCommand("ip", ["-oneline"] + filter + ["match", network])?.lines ?? []).compactMap { line in
        let words = line.split(separator: " ")
        let length = words.first?.split(separator: "/").dropFirst().first.flatMap { Int($0) }
        return words.count > 2 && words[1] == "dev" ? length.map { (length: $0, interface: String(words[2])) } : nil
    }
    guard let best = routes.max(by: { $0.length < $1.length }), routes.contains(where: { $0.length < best.length })
    else { return nil }
    let script = """
        export OCF_ROOT=/usr/lib/ocf OCF_RESKEY_ip="$1" OCF_RESKEY_cidr_netmask="$2"
        cd $OCF_ROOT/lib/heartbeat && . ./ocf-shellfuncs && . ./findif.sh && findif 2>/dev/null
        """
    guard let answer = systemCommand("sh", ["-c", script, "IPaddr2", address, prefix ?? ""]), answer.status == 0,
        let chosen = answer.lines.last?.split(separator: " ").first.map(String.init),
        !routes.contains(where: { $0.length == best.length && $0.interface == chosen })
    else { return nil }
    return (chosen, best.interface)
}

/// Returns whether the last `requirepass` of a Redis configuration is quoted. The agent reads no included files.
private func hasQuotedPassword(in path: String) -> Bool {
    guard File.isRegular(path), let text = try? File.readText(path, limit: 1 << 20) else { return false }
    let lines = text.split(whereSeparator: \.isNewline).map { $0.split(whereSeparator: \.isWhitespace) }
    guard let password = lines.last(where: { $0.first == "requirepass" })?.dropFirst().first else { return false }
    return password.count > 2 && ["\"", "'"].contains(password.first)
}
