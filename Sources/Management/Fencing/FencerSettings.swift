package import Agents

/// An executor request for a resource of class `stonith`.
package struct DeviceOperation: Sendable, Equatable {
    package var device: String
    /// `start`, `stop` or `monitor`.
    package var operation: String
    /// Whether this is a probe, which only checks whether the device is started on this node.
    package var isProbe: Bool
    package var timeout: Duration

    package init(device: String, operation: String, isProbe: Bool, timeout: Duration) {
        self.device = device
        self.operation = operation
        self.isProbe = isProbe
        self.timeout = timeout
    }
}

/// The node-specific settings of a fencer.
package struct FencerSettings: Sendable, Equatable {
    package var nodeName: String
    package var directories: AgentDirectories
    /// The node's root directory if it is not `/`. It is passed to agents as `LOCKSTEP_ROOT`.
    package var root: String?
    /// Additional environment variables for every agent. They override the defaults.
    package var extraEnvironment: [AgentInvocation.Variable]
    /// The maximum number of outcomes in the fencing history.
    package var historyLimit: Int
    /// The fence devices that count as started from the beginning.
    package var startedDevices: Set<String> = []

    package init(
        nodeName: String, directories: AgentDirectories = AgentDirectories(), root: String? = nil,
        extraEnvironment: [AgentInvocation.Variable] = [], historyLimit: Int = 500
    ) {
        self.nodeName = nodeName
        self.directories = directories
        self.root = root
        self.extraEnvironment = extraEnvironment
        self.historyLimit = historyLimit
    }
}
