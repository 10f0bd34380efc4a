/// What an agent run means for the processes of its resource.
///
/// - Source: docs/explanation/resource-processes.md.
package struct ProcessContainment: Sendable, Equatable {
    package enum Step: Sendable {
        /// The processes that the agent leaves behind belong to the resource.
        case launch
        case monitor
        /// The run is complete only when the resource's processes are gone.
        case stop
    }

    /// The values of the meta-attribute `leftover-processes`.
    package enum Leftovers: String, Sendable {
        /// Processes that remain after a stop are terminated, unless the agent or the program is known to be shared.
        case auto
        case terminate
        case keep
    }

    /// The resource's ID in the operation history.
    package var resource: String
    /// The agent's name without its class and provider, such as `apache`.
    package var agentType: String
    package var step: Step
    package var leftovers = Leftovers.auto

    /// Returns `nil` for an operation that has no bearing on the resource's processes, such as `notify`.
    package init?(resource: String, agentType: String, operation: String) {
        switch operation {
        case "start", "promote", "demote", "migrate_to", "migrate_from", "reload", "reload-agent": step = .launch
        case "monitor": step = .monitor
        case "stop": step = .stop
        default: return nil
        }
        self.resource = resource
        self.agentType = agentType
    }
}
