import ClusterTypes

/// The mutable state of a resource. It starts as the current state, and each decision updates it.
struct ResourceWorkingState: Sendable {
    struct Flags: OptionSet, Sendable {
        let rawValue: UInt32
        static let managed = Flags(rawValue: 1 << 0)
        /// A failure prevents any further action on the resource.
        static let blocked = Flags(rawValue: 1 << 1)
        static let failed = Flags(rawValue: 1 << 2)
        /// The failure requires a stop, rather than only a demote and promote.
        static let stopIfFailed = Flags(rawValue: 1 << 3)
        static let exclusiveProbes = Flags(rawValue: 1 << 4)
        static let startPending = Flags(rawValue: 1 << 5)
        static let restarting = Flags(rawValue: 1 << 6)
        static let stopUnexpected = Flags(rawValue: 1 << 8)
        static let unassigned = Flags(rawValue: 1 << 9)
        static let assigning = Flags(rawValue: 1 << 10)
        static let updatingScores = Flags(rawValue: 1 << 11)
        /// The promotion scores have already been added to the instances' scores.
        static let promotionScoresAdded = Flags(rawValue: 1 << 12)
        /// The colocations that depend on the promoted instances have been applied.
        static let promotionConstrained = Flags(rawValue: 1 << 13)
        /// At some point, no node could be found for the resource.
        static let unplaced = Flags(rawValue: 1 << 14)
    }

    var flags: Flags = .unassigned
    var priority = Score.zero
    var promotionPriority = Score.zero
    var currentRole = Role.stopped
    var nextRole = Role.unknown
    var assignedNode: NodeIndex?
    /// The assigned node's score when it was chosen. For an unmanaged resource, this is the node's base score.
    var assignedScore = Score.zero
    var migrationSource: NodeIndex?
    var migrationTarget: NodeIndex?
    /// The node that the resource is locked to by `shutdown-lock`, and when the lock began.
    var lockNode: NodeIndex?
    var lockTime: Int64 = 0
    /// `failure-timeout` in milliseconds, or 0 once a failure has been seen that does not expire.
    var failureExpiration: UInt32 = 0

    /// Where `Placement` stores this clone's sorted list of instances, or a negative value if they are in the
    /// configured order.
    var sortedPosition: Int32 = -1

    var isManaged: Bool { flags.contains(.managed) }
}

/// The mutable state of a node. It starts as the current state; a remote node's state then follows from the placement
/// of its connection.
struct NodeWorkingState: Sendable {
    struct Flags: OptionSet, Sendable {
        let rawValue: UInt32
        static let online = Flags(rawValue: 1 << 0)
        /// The node's state is unknown or bad, so nothing on it can be trusted until it is fenced.
        static let unclean = Flags(rawValue: 1 << 1)
        /// The node is a cluster member but has not joined yet.
        static let pending = Flags(rawValue: 1 << 2)
        static let standby = Flags(rawValue: 1 << 3)
        /// The node is in standby because an operation with `on-fail=standby` failed on it.
        static let failStandby = Flags(rawValue: 1 << 4)
        static let maintenance = Flags(rawValue: 1 << 5)
        static let shutdown = Flags(rawValue: 1 << 6)
        static let expectedUp = Flags(rawValue: 1 << 7)
        static let seen = Flags(rawValue: 1 << 8)
        static let probesAllowed = Flags(rawValue: 1 << 9)
        static let remoteReset = Flags(rawValue: 1 << 10)
        static let remoteFenced = Flags(rawValue: 1 << 11)
        /// The remote node's executor has been notified that it is in maintenance mode.
        static let remoteMaintenance = Flags(rawValue: 1 << 12)
        static let historyRead = Flags(rawValue: 1 << 13)
        /// The node is a member at the messaging (Corosync) layer, whether or not its resource manager is running.
        static let member = Flags(rawValue: 1 << 14)
    }

    var flags: Flags = .probesAllowed
    /// The number of resources assigned to the node.
    var assignedCount = 0
    /// The node's remaining capacity.
    var utilization: [String: Int] = [:]
}
