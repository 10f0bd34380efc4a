package import Agents

/// The node-specific settings of an executor.
package struct ExecutorSettings: Sendable, Equatable {
    /// The name in the CIB of the cluster node on which the executor runs.
    package var nodeName: String
    package var directories: AgentDirectories
    /// The directory for agents' state files (`HA_RSCTMP`).
    package var stateDirectory: String
    /// The node's root directory if it is not `/`. It is passed to agents as `LOCKSTEP_ROOT`.
    package var root: String?
    /// Additional environment variables for every agent, such as `PATH`. They never include `OCF_RESKEY_*`.
    package var extraEnvironment: [AgentInvocation.Variable]
    /// The path of the `lockstep` program, which runs health checks and tasks, or `nil` if it is not installed.
    package var commandProgram: String?
    /// Whether this executor manages a Pacemaker Remote node. If so, it runs no agents itself and passes every
    /// operation on with a `delegate` effect.
    package var isRemote = false
    /// Whether this executor runs operations for external programs that use Pacemaker's executor API, rather than for
    /// the cluster. If so, the executor:
    ///
    /// - uses actions and parameters exactly as given, and reads no agent metadata;
    /// - reports every run of a recurring operation;
    /// - cancels recurring operations only for a stop, not for other state changes.
    package var servesIPCClients = false
    /// The actions that the previous daemon did not finish. Their resources must be stopped before they run anywhere.
    package var interruptedActions: [InterruptedAction] = []
    /// What is known about the node's resources when the executor starts.
    package var inventory = Inventory()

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

    package var host: AgentHost {
        AgentHost(
            nodeName: nodeName, directories: directories, stateDirectory: stateDirectory, root: root,
            extraEnvironment: extraEnvironment)
    }

    /// Returns the invocation of a hidden command of the `lockstep` program, or `nil` if that is not installed.
    package func invocation(ofCommand words: [String], input: String, timeout: Duration) -> AgentInvocation? {
        commandProgram.map {
            AgentInvocation(
                executables: [$0], arguments: words, environment: AgentEnvironment(on: host).all,
                standardInput: Array(input.utf8), timeout: timeout)
        }
    }
}
