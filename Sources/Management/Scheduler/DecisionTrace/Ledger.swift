package import Basics

/// A record of the scheduler's reasoning: every score contribution, every node choice, and the reason for every action.
///
/// Resources and nodes are referred to by their indices in `resources` and `nodes`.
package struct Ledger: Sendable {
    /// One change to a resource's score on a node.
    package struct Contribution: Sendable, Equatable {
        package var resource: Int
        package var node: Int
        /// The amount added. An infinite amount overrides all finite ones.
        package var amount: Score
        package var cause: ScoreCause
        /// Whether the contribution affects promotion rather than placement.
        package var isForPromotion: Bool
    }

    /// How a node was chosen for a resource.
    package struct Choice: Sendable, Equatable {
        package var rule: ChoiceRule
        package var chosen: Int?
        /// The second-best node, as an index into `Ledger.nodes`, or `nil` if there was no other candidate.
        package var runnerUp: Int?
        /// Each node's score when the choice was made, or `nil` if the node was not a candidate.
        package var scores: [Score?]
        /// For each node, the number of resources that had already been assigned to it when the choice was made.
        package var loads: [Int]
    }

    package struct Node: Sendable, Equatable {
        package var name: String
        /// The node's ID in the configuration and status sections.
        package var id: String
        package var state: NodeState
        package var isRemote: Bool
        /// For a guest or bundle node, the index of the virtual machine or container resource that hosts it; otherwise
        /// `nil`.
        package var host: Int?
        /// The capacity remaining after all resources were placed.
        package var capacity: [String: Int]
    }

    package struct NodeState: OptionSet, Sendable, Hashable {
        package let rawValue: UInt16
        package init(rawValue: UInt16) { self.rawValue = rawValue }
        package static let online = NodeState(rawValue: 1 << 0)
        package static let unclean = NodeState(rawValue: 1 << 1)
        package static let pending = NodeState(rawValue: 1 << 2)
        package static let standby = NodeState(rawValue: 1 << 3)
        /// The node is in standby because an operation with `on-fail=standby` failed on it.
        package static let failureStandby = NodeState(rawValue: 1 << 4)
        package static let maintenance = NodeState(rawValue: 1 << 5)
        package static let shutdown = NodeState(rawValue: 1 << 6)
        /// Resources may be assigned to the node.
        package static let available = NodeState(rawValue: 1 << 7)
    }

    package struct Resource: Sendable {
        package enum Kind: Sendable { case primitive, group, clone, bundle }

        package var id: String
        package var configurationID: String
        package var kind: Kind
        /// The agent, such as `ocf:heartbeat:IPaddr2`, or `nil` for a group, clone or bundle.
        package var agent: String?
        package var parent: Int?
        package var children: [Int]
        /// The resources that run inside this one, if it is a container.
        package var launched: [Int]
        package var state: ResourceState
        package var currentRole: Role
        package var nextRole: Role
        package var activeNodes: [Int]
        package var assigned: Int?
        package var stickiness: Score
        package var threshold: Score
        package var utilization: [String: Int]
        package var migrationSource: Int?
        package var migrationTarget: Int?
        package var promotionPriority: Score
        /// The `promoted-max` of a clone, or 0 for any other resource.
        package var promotedMaximum: Int
    }

    package struct ResourceState: OptionSet, Sendable, Hashable {
        package let rawValue: UInt16
        package init(rawValue: UInt16) { self.rawValue = rawValue }
        package static let managed = ResourceState(rawValue: 1 << 0)
        package static let blocked = ResourceState(rawValue: 1 << 1)
        package static let failed = ResourceState(rawValue: 1 << 2)
        package static let removed = ResourceState(rawValue: 1 << 3)
        package static let maintenance = ResourceState(rawValue: 1 << 4)
        package static let unique = ResourceState(rawValue: 1 << 5)
        package static let promotable = ResourceState(rawValue: 1 << 6)
        package static let reload = ResourceState(rawValue: 1 << 7)
        /// The resource was created implicitly by the scheduler.
        package static let `internal` = ResourceState(rawValue: 1 << 8)
        package static let fenceDevice = ResourceState(rawValue: 1 << 9)
        package static let multiplyActive = ResourceState(rawValue: 1 << 10)
        package static let migratable = ResourceState(rawValue: 1 << 11)
        package static let needsFencing = ResourceState(rawValue: 1 << 12)
        /// The resource has a pending start.
        package static let startPending = ResourceState(rawValue: 1 << 13)
    }

    /// An action that will run, or would run if it were not blocked.
    package struct Action: Sendable, Equatable {
        /// The action name, such as `start`, `stop`, `monitor`, `migrate_to` or `stonith`.
        package var task: String
        /// The interval in milliseconds, or 0 for a non-recurring action.
        package var interval: UInt32
        package var resource: Int?
        package var node: Int?
        package var isRequired: Bool
        package var isRunnable: Bool
        package var isInGraph: Bool
        package var isPseudo: Bool
        /// Why the action is scheduled or blocked, or `nil` if no reason was recorded.
        package var reason: ActionReason?
        /// For a fencing action, its type: `reboot`, `off` or `on`. For a `cancel` action, the name of the operation to
        /// cancel. Otherwise `nil`.
        package var detail: String?
        /// The action that caused this one to be scheduled, as an index into `Ledger.actions`, or `nil` if there is
        /// none. In the same way, `blockedBy` is the action that keeps this one from running, and `unmigratableBy` is
        /// the action that prevents a live migration.
        package var requiredBy: Int?
        package var blockedBy: Int?
        package var unmigratableBy: Int?
    }

    /// The cluster-wide state and options that affect decisions.
    package struct Cluster: Sendable, Equatable {
        package var isQuorate = false
        package var quorumPolicy = ""
        package var isSymmetric = true
        package var isFencingEnabled = true
        /// The option name that this CIB uses to enable fencing: `stonith-enabled` or `fencing-enabled`.
        package var fencingOption = "stonith-enabled"
        package var hasFencing = false
        package var isInMaintenance = false
        package var stopsAll = false
        package var usesUtilization = false
    }

    package var cluster: Cluster
    package var nodes: [Node]
    /// The indices of `nodes`, sorted by node name with numbers compared by value (n2 before n10).
    package var nodeOrder: [Int]
    package var resources: [Resource]
    /// The resources that have no parent.
    package var topLevel: [Int]
    package var contributions: [Contribution]
    /// How each resource's node was chosen, by resource index. The entry is `nil` for a group, clone or bundle.
    package var choices: [Choice?]
    package var actions: [Action]
}

extension Ledger {
    /// An empty ledger.
    package static let empty = Ledger(
        cluster: Cluster(), nodes: [], nodeOrder: [], resources: [], topLevel: [], contributions: [], choices: [],
        actions: [])

    /// Returns a resource's score contributions in the order they were applied.
    package func contributions(to resource: Int) -> [Contribution] { contributions.filter { $0.resource == resource } }

    /// Returns the indices of the resources that `name` refers to. An exact ID, such as `web` or `ping:1`, gives one
    /// resource. The ID of a cloned resource, such as `ping`, gives all its instances.
    package func resources(named name: String) -> [Int] {
        let exact = resources.indices.filter { resources[$0].id == name }
        return exact.isEmpty ? resources.indices.filter { resources[$0].configurationID == name } : exact
    }
}
