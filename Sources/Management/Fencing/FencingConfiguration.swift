package import ClusterTypes
package import XMLTree

/// What the CIB says about fencing.
package struct FencingConfiguration: Sendable, Equatable {
    /// In the order of the configuration.
    package var devices: [FencingDevice]
    package var levels: [TopologyLevel]
    /// The cluster's nodes, for targeting by attribute.
    package var nodes: [Node]
    /// After which a node that has lost the others was surely reset by its watchdog; `nil` when nobody may rely on that.
    package var resetWait: Duration?

    /// What stands for the target's own watchdog where a device is named.
    package static let watchdog = "watchdog"
    /// The agent of the device that may stand for it in the configuration, to say which nodes have one.
    static let watchdogAgent = "fence_watchdog"

    package init(devices: [FencingDevice] = [], levels: [TopologyLevel] = [], nodes: [Node] = []) {
        self.devices = devices
        self.levels = levels
        self.nodes = nodes
    }

    package struct Node: Sendable, Equatable {
        package var name: String
        /// Its number in the membership; `nil` for a remote node.
        package var number: UInt32?
        /// Permanent attributes in document order.
        package var attributes: [XMLElement.Attribute]

        package init(name: String, number: UInt32? = nil, attributes: [XMLElement.Attribute] = []) {
            self.name = name
            self.number = number
            self.attributes = attributes
        }
    }

    /// Whether a lost node can be relied on to be reset by its own watchdog.
    ///
    /// `watchdog_fencing` does not cover remote nodes: they count only where the device `watchdog` lists them.
    func hasWatchdog(_ target: String) -> Bool {
        guard resetWait != nil else { return false }
        let isClusterNode = nodes.contains { $0.name == target && $0.number != nil }
        guard let device = device(Self.watchdog), device.agent == Self.watchdogAgent else { return isClusterNode }
        let hosts = DeviceOptions(device: device, metadata: nil).staticHosts
        return hosts.isEmpty ? isClusterNode : hosts.contains(NodeName(target))
    }

    /// The device of that id.
    package func device(_ id: String) -> FencingDevice? { devices.first { $0.id == id } }
}

/// A fence device: a primitive of the class `stonith`.
package struct FencingDevice: Sendable, Equatable {
    package var id: String
    /// The fence agent's file name, `fence_ipmilan`.
    package var agent: String
    /// Instance attributes in document order, `pcmk_…` included.
    package var parameters: [XMLElement.Attribute]
    /// Nodes that must not run it: location constraints keep it from them.
    package var bannedNodes: [String]
    /// Whether nodes must be let in by it before they may use what it guards: the meta-attribute `provides=unfencing`.
    package var unfences = false

    package init(id: String, agent: String, parameters: [XMLElement.Attribute], bannedNodes: [String] = []) {
        self.id = id
        self.agent = agent
        self.parameters = parameters
        self.bannedNodes = bannedNodes
    }

    /// The value of a parameter.
    package subscript(_ name: String) -> String? {
        for parameter in parameters where parameter.name == name { return parameter.value }
        return nil
    }
}

/// Devices that must all succeed, tried at its turn: a `fencing-level`.
package struct TopologyLevel: Sendable, Equatable {
    package enum Target: Sendable, Equatable {
        case node(NodeName)
        /// A regular expression that matches somewhere in the node's name.
        case pattern(String)
        case attribute(name: String, value: String)
    }

    /// 1 to 9, tried in this order.
    package var index: Int
    package var target: Target
    package var devices: [String]

    package init(index: Int, target: Target, devices: [String]) {
        self.index = index
        self.target = target
        self.devices = devices
    }
}
