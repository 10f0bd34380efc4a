internal import Basics

/// The command-line tools that agents call, for example to set node attributes and promotion scores or to list members.
///
/// Their directory comes first in an agent's `PATH` and is also its `HA_SBIN_DIR`. Agents therefore reach the daemon
/// that runs them, even if another cluster stack is installed or several nodes share a host.
package enum AgentTools {
    package static let names = CompatibleTool.allCases.filter(\.servesAgents).map(\.rawValue)

    /// Returns the environment variables that make agents use the tools in a directory.
    ///
    /// - Source: `ocf-directories` in resource-agents, for `HA_SBIN_DIR`.
    package static func environment(directory: String) -> [AgentInvocation.Variable] {
        [
            .init("PATH", directory + ":" + AgentInvocation.standardPath),
            .init("HA_SBIN_DIR", directory),
        ]
    }
}
