package import Agents

/// The node-specific settings of an executor.
package struct ExecutorSettings: Sendable, Equatable {
    /// The node's name in the CIB.
    package var nodeName: String
    package var directories: AgentDirectories
    /// The directory for agents' state files (`HA_RSCTMP`).
    package var stateDirectory: String
    /// The node's root directory if it is not `/`. It is passed to agents as `LOCKSTEP_ROOT`.
    package var root: String?
    /// Additional environment variables for every agent, such as `PATH`. They never include `OCF_RESKEY_*`.
    package var extraEnvironment: [AgentInvocation.Variable]
    /// Whether the node is a remote node. If so, every operation is passed on with a `delegate` effect.
    package var isRemote = false
    /// Whether operations are requested by an external client rather than by the controller. If so, actions and
    /// parameters are used as given, metadata is not read, only a stop cancels recurring operations, and every
    /// recurring run is reported.
    package var isLiteral = false

    package init(
        nodeName: String, directories: AgentDirectories = AgentDirectories(),
        stateDirectory: String = "/run/resource-agents",
        root: String? = nil, extraEnvironment: [AgentInvocation.Variable] = []
    ) {
        self.nodeName = nodeName
        self.directories = directories
        self.stateDirectory = stateDirectory
        self.root = root
        self.extraEnvironment = extraEnvironment
    }
}
