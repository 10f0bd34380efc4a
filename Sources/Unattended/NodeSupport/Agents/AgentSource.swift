package import Agents
package import ResourceHost

/// Looks up and runs agents: the installed ones, or a fixed list in tests.
package protocol AgentSource: AnyObject {
    /// The available agents.
    var catalog: AgentCatalog { get }
    /// Returns the agent's parsed metadata, or `nil` if it is not installed or does not respond.
    func metadata(of agent: AgentReference) -> AgentMetadata?
    /// Returns whether the program of an OCF, fence or LSB agent exists, without running it.
    func isInstalled(_ agent: AgentReference) -> Bool
    /// Returns the agent's metadata as raw XML.
    func metadataText(of agent: AgentReference) -> String?
    /// Returns which limit the agent's metadata has exceeded when it was last read, if any.
    func metadataFault(of agent: AgentReference) -> String?
    /// Returns what systemd says about an agent's unit, or `nil` if the agent is not a unit or systemd cannot be asked.
    func unit(of agent: AgentReference) -> UnitState?
    /// Returns the text of an OCF or fence agent's program, or `nil` if it cannot be read.
    func source(of agent: AgentReference) -> String?
    /// Runs an agent on this node, bypassing the cluster, with this node's secrets.
    ///
    /// - Returns: The combined standard output and error, or `nil` if the agent is not installed or times out.
    /// - Throws: If a secret is missing.
    func run(_ call: AgentCall) throws(CommandFailure) -> ProgramOutput?
}

extension AgentSource {
    package func unit(of agent: AgentReference) -> UnitState? { nil }

    package func metadataFault(of agent: AgentReference) -> String? { nil }

    /// Returns whether the agent supports `trace_ra`, or `nil` if it is not installed.
    package func writesTraces(_ agent: AgentReference) -> Bool? {
        guard agent.standard == .ocf else { return false }
        // Most agents get tracing from the shared OCF shell functions.
        return source(of: agent).map { text in
            ["ocf-shellfuncs", "OCF_FUNCTIONS", "trace_ra"].contains { text.contains($0) }
        }
    }
}

/// The output and exit status of a finished program.
package struct ProgramOutput: Sendable {
    package var status: Int32
    package var text: [UInt8]

    /// The exit reason that an agent printed, if any.
    package var exitReason: String? {
        let reason = AgentOutcome(.exited(status), errorOutput: String(decoding: text, as: UTF8.self)).exitReason
        return reason.isEmpty ? nil : reason
    }
}

extension AgentSource {
    package func isInstalled(_ agent: AgentReference) -> Bool { catalog.agents.contains(agent) }
}

extension AgentSource {
    /// Returns whether an agent is a systemd unit on this host. A `service` is, unless it has a plain init script.
    package func isUnit(_ agent: AgentReference) -> Bool {
        agent.standard == .systemd || agent.standard == .service && isUnderSystemd && !isInstalled(agent)
    }
}
