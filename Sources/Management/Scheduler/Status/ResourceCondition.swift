package import Agents
package import XMLTree

/// The status of a resource, including the children of a group, clone or bundle.
package struct ResourceCondition: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case primitive(AgentName)
        case group
        case clone(Clone)
        case bundle(Bundle)
    }

    package struct Clone: Sendable, Equatable {
        /// The ID of the cloned resource.
        package var child: String
        package var maximum: Int
        /// The nodes on which an instance is allowed but none is running.
        package var idle: [IdleNode]
    }

    package struct IdleNode: Sendable, Equatable {
        package var name: String
        /// The exit code of the clone's probe on this node if that probe could not run the agent, for example because
        /// it is not installed. Otherwise `nil`.
        package var probeFailure: ResultCode?
    }

    package struct Bundle: Sendable, Equatable {
        /// The container technology, such as `podman` or `docker`.
        package var technology: String
        package var image: String
        package var replicas: [Replica]
    }

    /// One replica of a bundle: its container and, if the bundle has them, its IP address, bundled resource (`child`)
    /// and remote connection.
    package struct Replica: Sendable, Equatable {
        package var number: Int
        package var address: String?
        package var ip: ResourceCondition?
        package var child: ResourceCondition?
        package var container: ResourceCondition
        /// The remote connection to the container.
        package var connection: ResourceCondition?

        package var parts: [ResourceCondition] { [ip, child, container, connection].compactMap(\.self) }
    }

    /// A node on which the resource is active.
    package struct Place: Sendable, Equatable {
        package var node: String
        package var id: String
        package var isOnline: Bool
        package var isUnclean: Bool
    }

    package struct ProbeFailure: Sendable, Equatable {
        package var node: String
        package var code: ResultCode
    }

    /// The ID, such as `web`, including the instance number for a clone instance (`web:1`).
    package var id: String
    /// The display name. It has no instance number unless the clone is globally unique.
    package var name: String
    /// The `id` in the configuration.
    package var configuredID: String
    package var kind: Kind
    /// The names of the resource's ancestors, innermost first.
    package var owners: [String] = []
    /// The role. For a group or clone, this is the highest role of its children.
    package var role = Role.stopped
    /// The name of the operation in progress, or `nil` if there is none. Probes are not reported.
    package var pending: String?
    package var places: [Place] = []
    /// The node on which the resource is considered to be running or about to run.
    package var place: Place?
    /// The node to which the resource is locked by `shutdown-lock`.
    package var lock: Place?
    /// For a stopped primitive, the nodes on which its probe could not run the agent (for example because it is not
    /// installed), with the exit codes.
    package var probeFailures: [ProbeFailure] = []
    /// The configured or inherited `target-role`.
    package var targetRole: String?
    /// Whether `target-role` keeps the resource from being fully active.
    package var isDisabled = false
    package var isManaged = true
    package var isInMaintenance = false
    package var isBlocked = false
    package var hasFailed = false
    package var ignoresFailure = false
    /// Whether the resource has been removed from the configuration.
    package var isOrphaned = false
    package var isUnique = false
    package var isPromotable = false
    /// Whether the resource is implicit, such as the connection to a guest node.
    package var isImplied = false
    /// Whether the whole resource is active. `isPartlyActive` is true if any part is.
    package var isActive = false
    package var isPartlyActive = false
    package var description: String?
    /// The resource's XML, with its template applied.
    package var definition: XMLElement
    /// The effective meta-attributes, including inherited values and defaults.
    package var meta: [String: String] = [:]
    /// A group's members or a clone's instances.
    package var members: [ResourceCondition] = []

    /// The resource's direct children.
    package var parts: [ResourceCondition] {
        if case .bundle(let bundle) = kind { return bundle.replicas.flatMap(\.parts) }
        return members
    }

    /// All primitives in the resource, or the resource itself if it is a primitive.
    package var instances: [ResourceCondition] {
        if case .primitive = kind { return [self] }
        return parts.flatMap(\.instances)
    }

    /// Returns this resource if `name` is its ID, display name or configuration ID. Otherwise, returns the descendants
    /// that match.
    package func find(_ name: String) -> [ResourceCondition] {
        if id == name || self.name == name || configuredID == name { return [self] }
        return parts.flatMap { $0.find(name) }
    }

    /// Returns whether the predicate is true for the resource or any of its descendants.
    package func any(_ property: (ResourceCondition) -> Bool) -> Bool {
        property(self) || parts.contains { $0.any(property) }
    }
}
