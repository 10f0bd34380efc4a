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

    /// The resource's ID in the operation history.
    package var resource: String
    package var agent: AgentReference
    package var step: Step
    package var leftovers: KnownAgent.Leftovers

    /// Returns `nil` for an operation that has no bearing on the resource's processes, such as `notify`.
    package init?(resource: String, agent: AgentReference, operation: String) {
        switch operation {
        case "start", "promote", "demote", "migrate_to", "migrate_from", "reload", "reload-agent": step = .launch
        case "monitor": step = .monitor
        case "stop": step = .stop
        default: return nil
        }
        self.resource = resource
        self.agent = agent
        leftovers = KnownAgent(agent).leftovers
    }
}
