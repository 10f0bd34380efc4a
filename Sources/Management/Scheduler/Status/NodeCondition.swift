/// The status of a node.
package struct NodeCondition: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case member, remote
        /// A guest node. `launcher` is its virtual machine or container resource, and `host` is the node that runs it.
        case guest(launcher: String, host: String?)
    }

    package enum Health: String, Sendable { case red, yellow, green }

    package var name: String
    package var id: String
    package var kind = Kind.member
    package var isOnline = false
    /// Whether the node's state is unknown, so that it must be fenced.
    package var isUnclean = false
    /// Whether the node is a member at the messaging layer, but its controller has not finished joining the DC.
    package var isPending = false
    package var isStandby = false
    /// Whether the node is in standby because a resource with `on-fail=standby` failed there.
    package var isStandbyAfterFailure = false
    package var isInMaintenance = false
    package var isShuttingDown = false
    package var isExpectedUp = false
    package var isController = false
    /// Whether the node is a member at the messaging layer, regardless of the state of its resource manager.
    package var isMember = false
    package var health = Health.green
    /// The node's feature set, or `nil` for offline and remote nodes.
    package var featureSet: String?
    /// The primitives active on the node, in the order in which they were unpacked.
    package var running: [ResourceCondition] = []
    /// The attributes set by users or agents, sorted by name. Set only with `SchedulerOptions.reportsDetails`.
    package var attributes: [Attribute] = []

    package struct Attribute: Sendable, Equatable {
        package var name: String
        package var value: String
        /// For an attribute set by a `ping` resource, the value that it has when every ping target responds; otherwise
        /// `nil`.
        package var expected: Int?
    }

    package var isRemote: Bool { kind != .member }
}
