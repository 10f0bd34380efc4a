package import Basics
package import CIBReading
package import XMLTree

/// The fencing-related parts of the CIB.
package struct FencingConfiguration: Sendable, Equatable {
    /// The fence devices in configuration order.
    package var devices: [FencingDevice]
    package var levels: [TopologyLevel]
    /// The configured nodes, used for topology levels that target a node attribute.
    package var nodes: [Node]
    /// How long to wait until a lost node has certainly been reset by its watchdog, or `nil` if watchdog fencing is not
    /// available.
    package var watchdogResetWait: Duration?
    /// Whether fence devices are asked about suspected nodes (`fencing-evidence`).
    package var seeksEvidence = true
    /// `priority-fencing-delay`.
    package var priorityDelay = Duration.zero
    package var acceptedRisks: Set<FencingRisk> = []

    /// The pseudo device name that stands for watchdog self-fencing wherever fence devices are listed, as in a topology
    /// level.
    package static let watchdog = "watchdog"
    /// The agent of the optional `watchdog` device, which lists the nodes that have a watchdog.
    static let watchdogAgent = "fence_watchdog"

    package init(devices: [FencingDevice] = [], levels: [TopologyLevel] = [], nodes: [Node] = []) {
        self.devices = devices
        self.levels = levels
        self.nodes = nodes
    }

    package struct Node: Sendable, Equatable {
        package var name: String
        /// The node ID, or `nil` for a remote node.
        package var number: UInt32?
        /// The node's permanent attributes, sorted by name.
        package var attributes: [XMLElement.Attribute]

        package init(name: String, number: UInt32? = nil, attributes: [XMLElement.Attribute] = []) {
            self.name = name
            self.number = number
            self.attributes = attributes
        }
    }

    /// Whether a lost node can be relied on to be reset by its own watchdog.
    ///
    /// `watchdog_fencing` does not cover remote nodes, so they qualify only if the `watchdog` device lists them.
    func hasWatchdog(_ target: String) -> Bool {
        guard watchdogResetWait != nil else { return false }
        let isClusterNode = nodes.contains { $0.name == target && $0.number != nil }
        guard let device = device(Self.watchdog), device.agent == Self.watchdogAgent else { return isClusterNode }
        let hosts = DeviceOptions(device: device, metadata: nil).staticHosts
        return hosts.isEmpty ? isClusterNode : hosts.contains(NodeName(target))
    }

    /// Returns what `KnownFenceAgent` says is wrong with the devices.
    package var knownProblems: [String] {
        devices.flatMap { device -> [String] in
            let hosts = nodes.map(\.name).filter { device.namedHosts?.contains(NodeName($0)) == true }
            var problems = hosts.compactMap { ambiguity(of: device, for: $0) }.prefix(1).map {
                $0 + ", so it will not be used"
            }
            let isAlone = !levels.contains { $0.devices.contains(device.id) && $0.devices.count > 1 }
            if KnownFenceAgent(device.agent).isPrecondition, isAlone {
                problems.append(
                    "\(device.id) cannot fence a node, so it is used only in a fencing level with other devices")
            }
            if let value = device["missing_as_off"], Bool(flagText: value) == false {
                problems.append(
                    "\(device.id): missing_as_off=\(value) has the same effect as missing_as_off=1. Remove the parameter"
                )
            }
            return problems
        }
    }

    /// Returns why a device may power off another host than `target`, or `nil` if nothing suggests that.
    package func ambiguity(of device: FencingDevice, for target: String) -> String? {
        func address(_ device: FencingDevice, _ node: String) -> [String?] {
            [
                device["ip"] ?? device["ipaddr"] ?? DeviceOptions(device: device, metadata: nil).port(of: node),
                device["ipport"],
            ]
        }
        guard let selector = KnownFenceAgent(device.agent).hostSelector, device[selector] == nil else { return nil }
        for other in devices where other.agent == device.agent && other[selector] == nil {
            for node in nodes.map(\.name) where !NodeName(node).matches(target) {
                guard other.namedHosts?.contains(NodeName(node)) == true,
                    address(other, node) == address(device, target)
                else { continue }
                return
                    "\(device.id) cannot tell \(target) from \(node), because they have one address and no \(selector)"
            }
        }
        return nil
    }

    package func device(_ id: String) -> FencingDevice? { devices.first { $0.id == id } }
}

/// A fence device, which is a primitive of class `stonith`.
package struct FencingDevice: Sendable, Equatable {
    package var id: String
    /// The fence agent's file name, such as `fence_ipmilan`.
    package var agent: String
    /// The instance attributes, including `pcmk_*`, that do not depend on the node that runs the agent.
    package var parameters: [XMLElement.Attribute]
    /// The instance attributes on each node. It is empty unless rules select them.
    package var parametersByNode: [String: [XMLElement.Attribute]] = [:]
    /// The nodes that location constraints ban from running the device.
    package var bannedNodes: [String]
    /// Whether nodes must be unfenced by this device before they use shared resources (`provides=unfencing`).
    package var unfences = false
    /// See `FencingRace.automaticDelayAttribute`.
    package var automaticDelay: String?
    /// The meta-attribute `independent-power`, or `nil` if it is not set.
    package var hasIndependentPower: Bool?

    package init(id: String, agent: String, parameters: [XMLElement.Attribute], bannedNodes: [String] = []) {
        self.id = id
        self.agent = agent
        self.parameters = parameters
        self.bannedNodes = bannedNodes
    }

    /// What becomes of the device when the node that it fences loses power.
    package var power: KnownFenceAgent.Power {
        let known = KnownFenceAgent(agent).power
        return switch hasIndependentPower {
        case true?: .independent
        case false?: known == .sharedWithHost ? known : .sharedWithNode
        case nil: unfences ? .independent : known
        }
    }

    /// Whether `pcmk_delay_base` is still the value that Lockstep wrote.
    var hasAutomaticDelay: Bool { automaticDelay != nil && automaticDelay == self["pcmk_delay_base"] }

    /// Whether both control the same hosts in the same way, whatever their delays are.
    func isSameDevice(as other: FencingDevice) -> Bool {
        func settings(_ device: FencingDevice) -> [XMLElement.Attribute] {
            device.parameters.filter { !$0.name.hasPrefix("pcmk_delay") }
        }
        return agent == other.agent && settings(self) == settings(other) && parametersByNode == other.parametersByNode
    }

    /// Returns the device as the node that runs its agent sees it.
    package func on(_ node: String) -> FencingDevice {
        guard let own = parametersByNode[node] else { return self }
        var device = self
        (device.parameters, device.parametersByNode) = (own, [:])
        return device
    }

    /// The value of a parameter.
    package subscript(_ name: String) -> String? {
        for parameter in parameters where parameter.name == name { return parameter.value }
        return nil
    }
}

/// A `fencing-level`: a list of devices that must all succeed.
package struct TopologyLevel: Sendable, Equatable {
    package enum Target: Sendable, Equatable {
        case node(NodeName)
        /// A regular expression that may match any part of the node name.
        case pattern(String)
        case attribute(name: String, value: String)
    }

    /// The level number, from 1 to 9. Levels are tried in ascending order.
    package var index: Int
    package var target: Target
    package var devices: [String]

    package init(index: Int, target: Target, devices: [String]) {
        self.index = index
        self.target = target
        self.devices = devices
    }
}

// MARK: - XML

extension FencingConfiguration {
    /// Reads the `stonith` primitives, `fencing-topology` and `nodes`.
    ///
    /// Devices whose `target-role` is `Stopped` are omitted, as are levels without a target or devices.
    package init(_ reader: ConfigurationReader) {
        self.init()
        nodes = reader.nodes.compactMap { element in
            let attributes = reader.values(of: element, in: "instance_attributes").sorted { $0.key < $1.key }
            return element["uname"].map { name in
                Node(
                    name: name, number: element.id.flatMap { UInt32($0) }, attributes: attributes.map { .init($0, $1) })
            }
        }
        devices = reader.primitives { $0["class"] == "stonith" }.compactMap { primitive in
            guard !primitive.isDisabled, let agent = primitive.element["type"] else { return nil }
            var device = FencingDevice(
                id: primitive.id, agent: agent, parameters: reader.parameters(of: primitive),
                bannedNodes: reader.bannedNodes(of: primitive))
            device.unfences = primitive.meta["provides"]?.lowercased() == "unfencing"
            device.automaticDelay = primitive.meta[FencingRace.automaticDelayAttribute]
            device.hasIndependentPower = primitive.meta["independent-power"].flatMap { Bool(flagText: $0) }
            for node in nodes where reader.usesRules(primitive) {
                device.parametersByNode[node.name] = reader.parameters(of: primitive, on: node.name)
            }
            return device
        }
        levels = (reader.configuration.child("fencing-topology")?.children("fencing-level") ?? []).compactMap(
            TopologyLevel.init)
        priorityDelay = reader.option("priority-fencing-delay").flatMap { Duration(intervalText: $0) } ?? .zero
        acceptedRisks = FencingRisk.accepted(in: reader)
    }
}

extension TopologyLevel {
    fileprivate init?(_ element: XMLElement) {
        guard let index = element["index"].flatMap({ Int($0) }), (1...9).contains(index) else { return nil }
        let devices = (element["devices"] ?? "").split { $0 == "," || $0.isWhitespace }.map(String.init)
        if devices.isEmpty { return nil }
        let target: Target
        if let name = element["target"] {
            target = .node(NodeName(name))
        } else if let pattern = element["target-pattern"] {
            target = .pattern(pattern)
        } else if let name = element["target-attribute"] {
            target = .attribute(name: name, value: element["target-value"] ?? "")
        } else {
            return nil
        }
        self.init(index: index, target: target, devices: devices)
    }
}
