package import ClusterTypes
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
        /// The node's permanent attributes, in document order.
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

    package func device(_ id: String) -> FencingDevice? { devices.first { $0.id == id } }
}

/// A fence device, which is a primitive of class `stonith`.
package struct FencingDevice: Sendable, Equatable {
    package var id: String
    /// The fence agent's file name, such as `fence_ipmilan`.
    package var agent: String
    /// The instance attributes in CIB order, including `pcmk_*`.
    package var parameters: [XMLElement.Attribute]
    /// The nodes that location constraints ban from running the device.
    package var bannedNodes: [String]
    /// Whether nodes must be unfenced by this device before they use shared resources (`provides=unfencing`).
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
