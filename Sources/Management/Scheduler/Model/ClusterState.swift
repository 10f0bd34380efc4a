import Basics
import CIBReading
import XMLTree

/// The cluster's configuration and current state, as unpacked from the CIB by the scheduler's first phase.
struct ClusterState: Sendable {
    let input: SchedulerInput
    let references: References
    let status: StatusSection
    /// The roles, flags and scores of all resources and nodes as unpacked from the CIB, before any placement decision.
    var present = Placement()
    /// The actions that are needed regardless of placement, such as stopping a failed resource or fencing a lost node.
    var requiredActions = RequiredActions()
    var options = ClusterOptions()
    var nodes = Table<Node>()
    /// The nodes sorted by name, with numbers compared by value (n2 before n10).
    var nodeOrder: [NodeIndex] = []
    var nodeByName: [NodeName: NodeIndex] = [:]
    var resources = Table<Resource>()
    var resourceByID: [String: ResourceIndex] = [:]
    var designatedController: NodeIndex?
    var hasRemoteNodes = false
    var tickets: [String: Ticket] = [:]
    var templates: [String: [String]] = [:]
    var tags: [String: [String]] = [:]
    var resourceDefaults: XMLElement?
    var operationDefaults: XMLElement?
    var failedOperations: [FailedOperation] = []
    var doubts: [Doubt] = []
    /// The primitives that a node has never run, and whose probe there has reported a configuration error. Pacemaker
    /// would stop their healthy copies too.
    var misconfigured: [ResourceIndex] = []
    /// The primitives that have left the source of a live migration, and await `migrate_from` on its target.
    var arriving: [ResourceIndex] = []
    /// The copies that a node holds but cannot stop, and whose dependencies the constraints do not keep in place.
    var unstoppable: [(resource: ResourceIndex, node: NodeIndex)] = []
    /// The new primitives that may be one of those under another name, with the node of that copy.
    var possibleRenames: [(resource: ResourceIndex, node: NodeIndex)] = []
    /// What the controller remembers of the resources that are no longer configured.
    var deleted = DeletedResources()
    /// For each promotable clone, the nodes assumed to still have a promoted instance although their cluster daemon has
    /// stopped. This happens if the daemon stops while the node is in maintenance mode.
    var leftPromoted: [ResourceIndex: Set<NodeIndex>] = [:]
    /// The bundle containers to stop once all history has been read.
    var stopNeeded: [ResourceIndex] = []
    /// The checks for changed parameters that must wait until bundle containers have been placed (see `DelayedCheck`).
    var delayedChecks: [DelayedCheck] = []
    /// The recurring operations that failed longer ago than `failure-timeout`. The planner schedules them again.
    var expiredRecurring: Set<ExpiredOperation> = []

    init(_ input: SchedulerInput) {
        self.input = input
        references = References(input.cib)
        status = StatusSection(inCIB: input.cib)
    }
}

/// A history entry of a bundle's remote connection that has yet to be checked for changed parameters. The connection's
/// address is the name of the container's host, so the check must wait until the container has been placed.
struct DelayedCheck: Sendable {
    var entry: RecordedOperation
    var resource: ResourceIndex
    var node: NodeIndex
    var isLastFailure: Bool
}

struct ExpiredOperation: Hashable, Sendable {
    var resource: ResourceIndex
    var node: NodeIndex
    /// The ID of the history entry.
    var entry: String
}

/// A ticket of a multi-site cluster.
package struct Ticket: Sendable, Equatable {
    package var id: String
    package var isGranted = false
    package var isStandby = false
    /// When the ticket was last granted, in seconds since the epoch.
    package var lastGranted: Int64?
}

/// A failed operation to show in the cluster status.
struct FailedOperation: Sendable {
    var key: String
    var nodeName: String
    var resource: ResourceIndex
    var entry: RecordedOperation
}

extension ClusterState {
    /// The clock used to evaluate rules and dates.
    var clock: CivilClock { CivilClock(now: input.now, offset: input.utcOffset) }

    /// The current time in whole seconds, the unit of recorded failure times.
    var epoch: Int64 { input.now.seconds }

    func node(named name: String?) -> NodeIndex? { name.flatMap { nodeByName[NodeName($0)] } }

    // MARK: - Ancestors

    /// Returns a resource's outermost ancestor, or the resource itself if it has no parent.
    func outermost(of resource: ResourceIndex) -> ResourceIndex {
        var current = resource
        while let parent = resources[current].parent { current = parent }
        return current
    }

    func isAncestor(_ ancestor: ResourceIndex, of resource: ResourceIndex) -> Bool {
        var current = resources[resource].parent
        while let parent = current {
            if parent == ancestor { return true }
            current = resources[parent].parent
        }
        return false
    }

    /// Returns what a failure of a primitive bans: the primitive itself, or its clone if the instances are anonymous.
    func placementUnit(of resource: ResourceIndex) -> ResourceIndex {
        resources[resource].flags.contains(.unique) ? resource : resources[resource].root
    }

    /// Whether a resource is a bundle or is part of one.
    func isBundled(_ resource: ResourceIndex) -> Bool {
        resources[outermost(of: resource)].isBundle
    }

    // MARK: - Nodes

    /// Whether a node is a guest or bundle node, meaning that its connection runs in a container.
    func isGuest(_ node: NodeIndex) -> Bool {
        guard nodes[node].isRemoteKind, let connection = nodes[node].connection else { return false }
        return resources[connection].launcher != nil
    }

    /// Whether a node is the node inside a bundle replica.
    func isBundleNode(_ node: NodeIndex) -> Bool {
        nodes[node].isRemoteKind && nodes[node].connection.map(isBundled) ?? false
    }

    func isPlainRemote(_ node: NodeIndex) -> Bool {
        guard nodes[node].isRemoteKind else { return false }
        guard let connection = nodes[node].connection else { return true }
        return resources[connection].launcher == nil
    }

    func guestLauncher(of node: NodeIndex) -> ResourceIndex? {
        guard isGuest(node), let connection = nodes[node].connection else { return nil }
        return resources[connection].launcher
    }

    func shutdownRequested(_ node: NodeIndex) -> Bool {
        guard let value = nodes[node].attributes["shutdown"] else { return false }
        return value != "0"
    }

    /// Returns the highest role that a resource's `target-role` allows: `stopped` or `unpromoted`. Returns `nil` if
    /// `target-role` does not restrict the resource.
    func targetRole(of index: ResourceIndex) -> Role? {
        guard let text = resources[index].meta["target-role"], let role = TextValue.role(text) else { return nil }
        switch role {
        case .unknown, .started, .promoted: return nil
        case .stopped: return .stopped
        case .unpromoted:
            return resources[resources[index].root].flags.contains(.promotable) ? .unpromoted : nil
        }
    }

    /// Whether `target-role` prevents a resource from starting or being promoted.
    func isDisabled(_ index: ResourceIndex) -> Bool { targetRole(of: index) != nil }

    func nodesWithChangedMaintenance() -> [NodeIndex] {
        nodeOrder.filter {
            let flags = present[$0].flags
            return nodes[$0].isRemoteKind && flags.contains(.maintenance) != flags.contains(.remoteMaintenance)
        }
    }
}
