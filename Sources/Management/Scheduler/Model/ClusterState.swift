import ClusterTypes
import XMLTree

/// The first phase's result: the configuration and what is known of the present, as flat tables.
struct ClusterState: Sendable {
    let input: SchedulerInput
    let references: References
    /// How everything stands.
    var present = Placement()
    /// What the present calls for.
    var chores = Chores()
    var options = ClusterOptions()
    var nodes = Table<Node>()
    /// The nodes by name, digits compared as numbers.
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
    /// What runs on, unwatched, on nodes in maintenance whose daemons were stopped.
    var leftRunning: [(resource: ResourceIndex, node: NodeIndex)] = []
    /// Of those nodes, the ones on which a clone has a promoted instance, by the clone.
    var leftPromoted: [ResourceIndex: Set<NodeIndex>] = [:]
    /// Containers of bundles to stop once all history is read.
    var stopNeeded: [ResourceIndex] = []
    /// Checks of parameters that wait for the placement of a container.
    var delayedChecks: [DelayedCheck] = []
    /// Recurring operations whose failure expired; they are scheduled again.
    var expiredRecurring: Set<ExpiredOperation> = []

    init(_ input: SchedulerInput) {
        self.input = input
        references = References(input.cib)
    }
}

/// A history entry whose parameters are compared with the configured ones once a container is placed.
struct DelayedCheck: Sendable {
    var element: XMLElement
    var resource: ResourceIndex
    var node: NodeIndex
    var isLastFailure: Bool
}

struct ExpiredOperation: Hashable, Sendable {
    var resource: ResourceIndex
    var node: NodeIndex
    /// The id of the history entry.
    var entry: String
}

/// A ticket of a multi-site cluster.
package struct Ticket: Sendable, Equatable {
    package var id: String
    package var isGranted = false
    package var isStandby = false
    /// In seconds since the epoch.
    package var lastGranted: Int64?
}

/// A failure worth showing to people.
struct FailedOperation: Sendable {
    var key: String
    var nodeName: String
    var resource: ResourceIndex
    var element: XMLElement
}

extension ClusterState {
    /// What rules and dates are judged by.
    var clock: CivilClock { CivilClock(now: input.now, offset: input.utcOffset) }

    /// The instant as whole seconds, as failure times are kept.
    var epoch: Int64 { input.now.seconds }

    func node(named name: String?) -> NodeIndex? { name.flatMap { nodeByName[NodeName($0)] } }

    // MARK: - Ancestors

    /// The outermost resource around one, itself when in no other.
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

    /// Whether it is a bundle or part of one.
    func isBundled(_ resource: ResourceIndex) -> Bool {
        resources[outermost(of: resource)].isBundle
    }

    // MARK: - Nodes

    /// A guest node or the node of a bundle's replica: its connection runs in a container.
    func isGuest(_ node: NodeIndex) -> Bool {
        guard nodes[node].isRemoteKind, let connection = nodes[node].connection else { return false }
        return resources[connection].launcher != nil
    }

    /// The node inside a bundle's replica.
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

    /// The role that `target-role` limits a resource to; `nil` when it does not.
    func targetRole(of index: ResourceIndex) -> Role? {
        guard let text = resources[index].meta["target-role"], let role = TextValue.role(text) else { return nil }
        switch role {
        case .unknown, .started, .promoted: return nil
        case .stopped: return .stopped
        case .unpromoted:
            return resources[resources[index].top].flags.contains(.promotable) ? .unpromoted : nil
        }
    }

    /// Whether `target-role` keeps it from (full) activity.
    func isDisabled(_ index: ResourceIndex) -> Bool { targetRole(of: index) != nil }

    func nodesWithChangedMaintenance() -> [NodeIndex] {
        nodeOrder.filter {
            let flags = present[$0].flags
            return nodes[$0].isRemoteKind && flags.contains(.maintenance) != flags.contains(.remoteMaintenance)
        }
    }
}
