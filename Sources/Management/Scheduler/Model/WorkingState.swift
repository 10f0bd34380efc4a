import Basics

/// The part of a resource's state that changes during a scheduler run, such as its next role and assigned node. It
/// initially reflects the CIB.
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
        /// For a promotable clone: the preferences of resources colocated with its promoted role have been added to its
        /// scores.
        static let promotionConstrained = Flags(rawValue: 1 << 13)
        /// An attempt to assign the resource found no node. The planner then makes its stop required and its start
        /// unrunnable.
        static let unplaced = Flags(rawValue: 1 << 14)
        /// It is blocked only because its monitor cannot be launched. No fault is known, so its dependents keep running.
        static let unmonitored = Flags(rawValue: 1 << 15)
    }

    var flags: Flags = .unassigned
    var priority = Score.zero
    var promotionPriority = Score.zero
    var currentRole = Role.stopped
    var nextRole = Role.unknown
    var assignedNode: NodeIndex?
    /// The resource's score on its assigned node at the time of assignment. For an unmanaged resource, this is
    /// `Node.score` instead.
    var assignedScore = Score.zero
    var migrationSource: NodeIndex?
    var migrationTarget: NodeIndex?
    /// The node that the resource is locked to by `shutdown-lock`, and when the lock began.
    var lockNode: NodeIndex?
    var lockTime: Int64 = 0
    /// The resource's `failure-timeout` in milliseconds. It is 0 if failures do not expire, which includes the case
    /// that an operation with `on-fail=block` has failed.
    var failureExpiration: UInt32 = 0

    /// For a clone whose instances have been re-sorted, the index of the sorted list in `Placement.sortedInstances`.
    /// Otherwise negative.
    var sortedPosition: Int32 = -1

    var isManaged: Bool { flags.contains(.managed) }
    /// Whether it is blocked in a state on which its dependents cannot rely.
    var isBlockedByFault: Bool { flags.contains(.blocked) && !flags.contains(.unmonitored) }
}

/// The part of a node's state that changes during a scheduler run. It initially reflects the CIB. A remote node is
/// later marked as online or shutting down, depending on whether its connection resource is assigned to a node.
struct NodeWorkingState: Sendable {
    struct Flags: OptionSet, Sendable {
        let rawValue: UInt32
        static let online = Flags(rawValue: 1 << 0)
        /// The node's state is unknown or bad, so nothing on it can be trusted until it is fenced.
        static let unclean = Flags(rawValue: 1 << 1)
        /// The node is a member at the messaging layer, but its controller has not finished joining the DC.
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
