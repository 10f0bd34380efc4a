/// An agent's metadata, which describes its parameters and actions.
///
/// - Source: OCF Resource Agent API 1.1, "Metadata" (ra-api.rng). Fence agents use the same format.
package struct AgentMetadata: Sendable, Equatable {
    package struct Parameter: Sendable, Equatable {
        package var name: String
        /// The content type, such as `string` (the default), `integer`, `boolean` or `select`.
        package var type: String
        package var defaultValue: String?
        package var isRequired: Bool
        /// Whether each resource must have a different value for this parameter (`unique="1"` in OCF 1.0, or a
        /// `unique-group`).
        package var isUnique: Bool
        /// Whether a change can be applied with `reload-agent` instead of a restart (`reloadable` in API 1.1).
        package var isReloadable: Bool
        /// Whether the value must not be shown (API 1.1 `private`).
        package var isPrivate: Bool
        package var shortDescription: String
        package var longDescription: String
        /// Whether this parameter is deprecated because another parameter has replaced it.
        package var isDeprecated = false
        package var obsoletes: String?
    }

    package struct Action: Sendable, Equatable {
        package var name: String
        package var timeout: Duration?
        /// The suggested interval, or zero for a non-recurring action.
        package var interval: Duration
        package var role: String?
        package var depth: String?
        /// For fence agents, whether the action must run on the target node itself, as unfencing does.
        package var isOnTarget: Bool
        package var isAutomatic: Bool
    }

    package var name: String
    package var version: String
    package var shortDescription: String
    package var longDescription: String
    package var parameters: [Parameter]
    package var actions: [Action]

    package func parameter(_ name: String) -> Parameter? { parameters.first { $0.name == name } }

    /// Whether this fence agent cuts a node off from storage or the network, so that it must be unfenced when it joins.
    package var unfences: Bool { actions.contains { $0.name == "on" && $0.isAutomatic } }

    /// Whether the agent advertises an action.
    package func supports(_ action: String) -> Bool { actions.contains { $0.name == action } }
}
