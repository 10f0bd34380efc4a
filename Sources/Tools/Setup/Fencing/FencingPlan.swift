internal import Agents
internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import Fencing
internal import ToolSupport
internal import XMLTree

/// A fence device to be configured for one node.
struct PlannedDevice: Sendable, Equatable {
    var node: String
    var agent: String
    /// The parameters in prompt order, with secrets in plain text.
    var parameters: [NameValue]
    var secrets: [String]
    /// Whether it needs `provides=unfencing`.
    var unfences = false
    /// Whether the agent has a `status` action.
    var canBeQueried = true
    var id = ""
    /// The `pcmk_delay_base` that setup has chosen.
    var automaticDelay: String?

    var known: KnownFenceAgent { KnownFenceAgent(agent) }

    subscript(_ name: String) -> String? { parameters.first { $0.name == name }?.value }

    /// The device as the cluster will read it.
    var configured: FencingDevice {
        var values = parameters.map {
            XMLElement.Attribute($0.name, secrets.contains($0.name) ? Secret.placeholder : $0.value)
        }
        values.append(.init("pcmk_host_list", node))
        if let automaticDelay { values.append(.init("pcmk_delay_base", automaticDelay)) }
        for name in ["pcmk_reboot_timeout", "pcmk_off_timeout"] where self[name] == nil {
            if let time = known.stopTime { values.append(.init(name, "\((time * 10).milliseconds / 1000)s")) }
        }
        var device = FencingDevice(id: id, agent: agent, parameters: values)
        device.unfences = unfences
        return device
    }

    /// What to check if a device on the network does not respond, followed by a space. Empty for other devices.
    var troubleshooting: String {
        guard let address = parameters.first(where: { $0.name == "ip" })?.value else { return "" }
        let general =
            "Check that this node can reach the device (ping \(address)), and check the user name and password. "
        guard agent == "fence_ipmilan" else { return general }
        return general + "The BMC must have IPMI over LAN enabled (UDP port 623), and may need cipher=3 or cipher=17. "
    }
}

/// What `fencing setup` adds to the configuration: devices, their fencing levels, and the head start in a pair.
struct FencingPlan {
    private let present: FencingConfiguration
    private(set) var devices: [PlannedDevice] = []
    /// All levels of each node that has more than one device.
    private(set) var levels: [(node: String, devices: [[String]])] = []
    /// What to tell the user afterwards.
    private(set) var notes: [String] = []

    /// Leaves out the devices that are configured already.
    ///
    /// - Parameter level: `first`, `last` or the number of a level to join, or `nil` to let the kind of device decide.
    /// - Throws: if two nodes would get the same host, or a device cannot go where it is meant to.
    init(adding planned: [PlannedDevice], to present: FencingConfiguration, level: String?, takenIDs: [String])
        throws(CommandFailure)
    {
        self.present = present
        var others = present.devices
        for var device in planned {
            let twin = others.first { !$0.hostAddresses.isDisjoint(with: device.configured.hostAddresses) }
            if let twin, twin.namedHosts?.contains(NodeName(device.node)) == true {
                if twin.hostAddresses == device.configured.hostAddresses { continue }
                throw CommandFailure(
                    .exists, "\(twin.id) already has some of these outlets of \(device.node)",
                    advice: "Nothing was changed. To change it, run: crm configure edit \(twin.id)")
            }
            // Both devices would report success, but one of the nodes would never be fenced.
            if let twin, device.canBeQueried, device.known.plug != .isNodeName || device["plug"] != nil {
                let own = device.known.hostSelector ?? (device["plug"] == nil ? "ip" : "plug")
                throw CommandFailure(
                    .configuration,
                    "\(device[own].map { "\(own)=\($0)" } ?? "the device") for \(device.node) refers to the host that \(twin.id) already fences",
                    advice: "Nothing was changed. Specify a different value for each node: \(device.node):\(own)=…")
            }
            let kind = device.agent.trimmingPrefix("fence_").prefix { $0.isLetter || $0.isNumber }
            let names =
                ["fence-\(device.node)"]
                + (1...).prefix(99).map { "fence-\(device.node)-\(kind)\($0 > 1 ? "-\($0)" : "")" }
            device.id = names.first { !takenIDs.contains($0) } ?? names[0]
            others.append(device.configured)
            devices.append(device)
            notes.append("added fence device \(device.id) for \(device.node)")
            try place(device, at: level)
        }
        for (node, ways) in levels {
            let steps = ways.map { list($0, last: "and") + ($0.count > 1 ? " together" : "") }
            notes.append("\(node) is fenced by " + steps.joined(separator: ", or else by "))
        }
        if let device = devices.first, device.known.isPDU,
            levels.first?.devices.contains(where: { $0.count > 1 }) != true
        {
            notes.append("if the nodes have a second power supply on another PDU, repeat this command for that PDU")
        }
        if devices.first?.known.listensForCrash == true {
            notes.append("each node's crash kernel must run fence_kdump_send, or fencing is only delayed")
        }
    }

    private mutating func place(_ device: PlannedDevice, at level: String?) throws(CommandFailure) {
        var ways = present.ways(toFence: device.node)
        let known = device.known
        func isKind(_ id: String, _ kind: KeyPath<KnownFenceAgent, Bool>) -> Bool {
            present.device(id).map { KnownFenceAgent($0.agent)[keyPath: kind] } ?? false
        }
        if known.listensForCrash || known.isPrecondition, ways.isEmpty {
            throw CommandFailure(
                .configuration, "\(device.agent) cannot power off \(device.node), which has no other fence device",
                advice: "Nothing was changed. Set up a BMC, PDU or hypervisor first.")
        }
        if level != nil, known.isPrecondition || known.listensForCrash && level != "first" {
            throw .usage("--level does not apply to \(device.agent), which works only in one place. Omit the option")
        }
        // A watchdog takes longest, so it stays last.
        let end = ways.count - (ways.last == [FencingConfiguration.watchdog] ? 1 : 0)
        let joined = level.flatMap { Int($0) }.map { $0 - 1 }
        switch level {
        case "first": ways.insert([device.id], at: 0)
        case "last": ways.insert([device.id], at: end)
        case _
        where joined.map { ways.indices.contains($0) && ways[$0].contains { isKind($0, \.listensForCrash) } } == true:
            throw .usage("level \(level ?? "") waits for a crash kernel, and no other device can join it")
        case _ where joined.map(ways.indices.contains) == true: ways[joined ?? 0].append(device.id)
        case _ where joined == ways.count: ways.append([device.id])
        case let text?:
            throw .usage(
                "invalid value \"\(text)\" for --level, expected first, last or a number from 1 to \(ways.count + 1)")
        case nil where known.listensForCrash: ways.insert([device.id], at: 0)
        case nil where known.isPrecondition:
            for index in ways.indices where !ways[index].contains(where: { isKind($0, \.listensForCrash) }) {
                ways[index].insert(device.id, at: 0)
            }
        case nil:
            try requireKnownKinds(of: device, besides: ways)
            // A node is down only while all its power supplies are off.
            if known.isPDU, let index = ways.firstIndex(where: { $0.contains { isKind($0, \.isPDU) } }) {
                ways[index].append(device.id)
            } else {
                ways.insert([device.id], at: end)
            }
        }
        guard ways.count <= 9 else { throw .usage("\(device.node) would have more than 9 fencing levels") }
        if ways.joined().count(where: { $0 != FencingConfiguration.watchdog }) > 1 || !present.levels.isEmpty {
            levels.append((device.node, ways))
        }
    }

    /// Throws if the new device and an existing one might each switch one power supply. As a fallback, the new one would then
    /// leave the node running.
    private func requireKnownKinds(of device: PlannedDevice, besides ways: [[String]]) throws(CommandFailure) {
        let (known, isUnknown) = (device.known, device.known.power == .unknown && !device.unfences)
        let rivals = ways.enumerated().flatMap { index, way in
            way.compactMap(present.device).map { (level: index + 1, device: $0, known: KnownFenceAgent($0.agent)) }
        }.filter { rival in
            guard !rival.known.listensForCrash, !rival.known.isPrecondition, !rival.device.unfences else {
                return false
            }
            return isUnknown || known.isPDU && rival.known.power == .unknown
        }
        guard let rival = rivals.first(where: { $0.known.isPDU }) ?? rivals.first else { return }
        throw .usage(
            "cannot tell whether \(isUnknown ? device.agent : rival.device.agent) switches all power of \(device.node), or only one supply",
            advice: "Nothing was changed. If both the new device and \(rival.device.id) must cut the power, add "
                + "--level \(rival.level). If each is enough by itself, add --level last.")
    }

    /// The configuration as it will be.
    var result: FencingConfiguration {
        var planned = present
        planned.devices += devices.map(\.configured)
        planned.levels.removeAll { level in levels.contains { level.target == .node(NodeName($0.node)) } }
        planned.levels += levels.flatMap { node, ways in
            ways.enumerated().map { TopologyLevel(index: $0 + 1, target: .node(NodeName(node)), devices: $1) }
        }
        return planned
    }

    /// Delays the fencing of one node of a pair, so that it survives a partition, unless the delays already ensure that or
    /// the user has given one.
    ///
    /// - Parameter queryTime: How long the slowest device took to answer a query.
    mutating func addHeadStart(among nodes: [String], queryTime: Duration) {
        let delays = ["pcmk_delay_base", "pcmk_delay_max", "delay"]
        let planned = result
        guard let shortfall = FencingRace(planned)?.shortfall else { return }
        // A device that is tried before the delayed one takes the head start away.
        let leading = Set(nodes.flatMap { planned.waysInPair(toFence: $0).first ?? [] })
        let hasDelay = planned.devices.contains { device in
            leading.contains(device.id) && delays.contains { device[$0] != nil }
        }
        guard !hasDelay, present.priorityDelay == .zero, let first = devices.first, leading.contains(first.id),
            !first.unfences,
            !first.known.listensForCrash
        else {
            return notes.append(
                "if the network between the nodes fails, both may be powered off. To prevent that, run: crm resource param "
                    + "\(shortfall.device) set pcmk_delay_base \(shortfall.setting)")
        }
        // Powering a node off takes a query before and at least one after, and the first node's agent may be slower.
        let rival = planned.waysInPair(toFence: nodes.first { $0 != first.node } ?? "").first?.last.flatMap(
            planned.device)
        let delay = FencingRace.untestedHeadStart(agent: rival?.agent) + max(.zero, queryTime - .seconds(1)) * 4
        devices[0].automaticDelay = "\(delay.milliseconds / 1000)s"
        notes.append(
            "in a network partition, \(first.node) survives, because fencing it is delayed by \(delay.milliseconds / 1000) s "
                + "(pcmk_delay_base). A test with --for-real adjusts that to your devices")
    }

    func apply(to draft: inout ConfigurationDraft) throws(CommandFailure) {
        for device in devices {
            var words = ["primitive", device.id, "stonith:" + device.agent, "params"]
            words += device.configured.parameters.map { "\($0.name)=\($0.value)" }
            let meta =
                (device.unfences ? ["provides=unfencing"] : [])
                + (device.automaticDelay.map { ["\(FencingRace.automaticDelayAttribute)=\($0)"] } ?? [])
            words += (meta.isEmpty ? [] : ["meta"] + meta) + ["op", "monitor", "interval=60s"]
            try draft.add(try parseStatement(words))
        }
        guard !levels.isEmpty else { return }
        var statement = try parseStatement(
            ["fencing_topology"] + levels.flatMap { ["\($0.node):"] + $0.devices.map { $0.joined(separator: ",") } })
        let kept = draft.configuration.child("fencing-topology")?.children.filter { level in
            !levels.contains { NodeName($0.node).matches(level["target"]) }
        }
        statement.element.children.insert(contentsOf: kept ?? [], at: 0)
        try draft.add(statement, .replace)
    }
}

extension FencingDevice {
    /// For each of its outlets, the agent and the parameters that decide which host it switches.
    fileprivate var hostAddresses: Set<[String: String]> {
        let aliases = ["ipaddr": "ip", "port": "plug"]
        var address = ["agent": agent]
        for parameter in parameters {
            let name = aliases[parameter.name] ?? parameter.name
            let isAboutAccess =
                KnownFenceAgent.isCredential(name)
                || ["pcmk_", "ssl", "login", "verbose"].contains(where: name.hasPrefix)
                || ["_timeout", "_wait"].contains(where: name.hasSuffix)
                || ["username", "delay", "lanplus", "cipher", "privlvl", "method"].contains(name)
            if !isAboutAccess { address[name] = parameter.value }
        }
        guard let outlets = address["plug"]?.split(separator: ",") else { return [address] }
        return Set(outlets.map { address.merging(["plug": String($0)]) { $1 } })
    }
}
