/// What a node adds to every call of an agent.
package struct AgentHost: Sendable {
    /// The node's name in the CIB, if it is known.
    package var nodeName: String?
    package var directories: AgentDirectories
    /// The directory for agents' state files (`HA_RSCTMP`).
    package var stateDirectory: String
    /// The node's root directory if it is not `/`. It is passed to agents as `LOCKSTEP_ROOT`.
    package var root: String?
    /// Additional environment variables, such as `PATH`. They override the defaults.
    package var extraEnvironment: [AgentInvocation.Variable]

    package init(
        nodeName: String? = nil, directories: AgentDirectories, stateDirectory: String = "/run/resource-agents",
        root: String? = nil, extraEnvironment: [AgentInvocation.Variable] = []
    ) {
        self.nodeName = nodeName
        self.directories = directories
        self.stateDirectory = stateDirectory
        self.root = root
        self.extraEnvironment = extraEnvironment
    }

    /// Returns the paths at which an agent's program may be, in order of preference. There are none for a systemd unit
    /// or an invalid name.
    package func executables(of agent: AgentReference) -> [String] {
        if agent.standard == .stonith {
            return agent.fenceProgram.map { program in directories.fenceDirectories.map { "\($0)/\(program.name)" } }
                ?? []
        }
        guard agent.isWellFormed, agent.standard != .systemd else { return [] }
        guard agent.standard == .ocf else { return ["\(directories.initScriptDirectory)/\(agent.type)"] }
        return directories.ocfDirectories.map { "\($0)/\(agent.provider ?? "")/\(agent.type)" }
    }
}
