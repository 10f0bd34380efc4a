/// What Lockstep may do with an agent's resources that Pacemaker would not do.
///
/// All of it assumes that calling the agent again, or ending what it has left, is harmless. That is false for many stock
/// agents, so an agent without an entry is treated as Pacemaker treats it. An entry needs a test with the unmodified
/// agent and its real software, in Tests/integration/test_known_agents.py unless it is one of our own.
///
/// - Source: resource-agents 4.12.0. docs/reference/automatic-actions.md has the table for users.
package struct KnownAgent: Sendable {
    /// What happens to the processes that remain after a successful stop.
    package enum Leftovers: Sendable {
        /// They keep running, and the status names them.
        case reported
        /// They keep running, because they serve others too.
        case kept
        /// Those that the agent has started are terminated.
        case launchedEnd
        /// So are those that the resource's PID file has named, such as a server that was restarted by hand.
        case allEnd
    }

    package private(set) var hasEntry = true
    /// Whether the readiness check calls `validate-all`.
    package private(set) var isValidated = false
    package private(set) var leftovers = Leftovers.reported
    /// Whether a resource that has failed on every node is tried again.
    package private(set) var isRetried = false
    /// Whether the agent decides from a record in the CIB which instance has the data, so that neither a lifted ban nor a
    /// monitor at the wrong moment can get another promoted.
    package private(set) var guardsPromotion = false
    /// Whether the resource is only an address. It provides no files, and moving it disturbs no service.
    package private(set) var isAddress = false

    /// - Parameter agent: `nil` for a resource whose agent is invalid.
    package init(_ agent: AgentReference?) {
        switch (agent?.standard, agent?.provider, agent?.type) {
        case (.systemd, _, _), (.stonith, _, _), (.ocf, "pacemaker", "remote"), (.ocf, "heartbeat", "Filesystem"),
            (.ocf, "heartbeat", "podman"):
            (leftovers, isRetried) = (.kept, true)
        case (.ocf, "lockstep", "VirtualIP"), (.ocf, "heartbeat", "IPaddr2"):
            (leftovers, isRetried, isAddress) = (.launchedEnd, true, true)
        case (.ocf, "lockstep", "PostgreSQL"):
            (isValidated, leftovers, isRetried, guardsPromotion) = (true, .allEnd, true, true)
        case (.ocf, "lockstep", _): (leftovers, isRetried) = (.launchedEnd, true)
        case (.ocf, "heartbeat", "pgsql"): (leftovers, isRetried) = (.allEnd, true)
        case (.ocf, "heartbeat", "apache"), (.ocf, "heartbeat", "nginx"), (.ocf, "heartbeat", "mysql"):
            (isValidated, leftovers, isRetried) = (true, .allEnd, true)
        default: hasEntry = false
        }
    }

    /// Returns what happens to a resource's leftovers, given its meta-attribute `leftover-processes`.
    package func leftovers(setting: String?) -> Leftovers {
        switch setting?.lowercased() {
        case "keep": .kept
        // Another agent's PID file may be that of a daemon which it only uses.
        case "terminate": leftovers == .allEnd ? .allEnd : .launchedEnd
        default: leftovers
        }
    }
}
