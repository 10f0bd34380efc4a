import Basics

/// All constraints: those in the configuration, and those implied by groups, clones and bundles. This is the result of
/// the scheduler's second phase.
struct ConstraintSet: Sendable {
    var locations: [LocationConstraint] = []
    /// The location constraints of each resource, as indices into `locations`. The one that was read last comes first.
    var locationsOfResource = PositionLists()
    var orderings: [Ordering] = []
    var ticketsOfResource: [ResourceIndex: [TicketConstraint]] = [:]
    /// All tickets by name, including those that appear only in constraints.
    var tickets: [String: Ticket] = [:]
    /// The actions that follow from constraints wherever resources are placed, such as fencing after the loss of a
    /// ticket.
    var requiredActions = RequiredActions()
    /// The state of all resources and nodes at the start of placement. Its scores already include location constraints,
    /// stickiness and failures.
    var initialPlacement = Placement()
}

/// A list of constraint indices for each resource. The default is an empty list.
struct PositionLists: Sendable {
    private var lists: [[Int]] = []

    subscript(resource: ResourceIndex) -> [Int] {
        get { resource.int < lists.count ? lists[resource.int] : [] }
        set {
            while lists.count <= resource.int { lists.append([]) }
            lists[resource.int] = newValue
        }
    }

    mutating func insert(_ position: Int, at place: Int, for resource: ResourceIndex) {
        while lists.count <= resource.int { lists.append([]) }
        lists[resource.int].insert(position, at: place)
    }
}

/// The `resource-discovery` mode, which determines whether a resource is probed on a node.
enum ProbeMode: UInt8, Sendable, Comparable {
    case always, never, exclusive
    static func < (left: ProbeMode, right: ProbeMode) -> Bool { left.rawValue < right.rawValue }
}

struct LocationConstraint: Sendable {
    var id: String
    var resource: ResourceIndex
    /// The role that the constraint applies to, or `unknown` for every role. It is compared with the role that the
    /// resource will have.
    var role = Role.unknown
    var probeMode = ProbeMode.always
    var nodes: [(node: NodeIndex, score: Score)] = []
}

struct Colocation: Sendable {
    struct Flags: OptionSet, Sendable {
        let rawValue: UInt8
        /// The `influence` option: the node preferences of the dependent (`rsc`) count when the primary (`with-rsc`) is
        /// placed.
        static let influence = Flags(rawValue: 1)
        /// The colocation is configured, rather than implied by a group or container.
        static let explicit = Flags(rawValue: 2)
    }

    var id: String
    /// The colocation's `node-attribute`. Nodes with the same value for it count as the same location.
    var nodeAttribute = "#uname"
    var score: Score
    var dependent: ResourceIndex
    var primary: ResourceIndex
    var dependentRole = Role.unknown
    var primaryRole = Role.unknown
    var flags: Flags

    var isMandatory: Bool { score.isInfinite || score.isMinusInfinite }
    var factor: Float { Float(score.value) / 1_000_000 }
}

/// All colocations. For each resource, it also lists the colocations that involve it, in the order in which they are
/// applied.
struct ColocationTable: Sendable {
    private var colocations: [Colocation] = []
    /// The colocations in which each resource is the dependent.
    var asDependent = PositionLists()
    /// The colocations in which each resource is the primary.
    var asPrimary = PositionLists()
    /// Whether these lists are still in the order of the resources' priorities, which placement changes.
    var isSorted = true

    subscript(position: Int) -> Colocation { _read { yield colocations[position] } }

    /// Stores a colocation and returns its index. The caller must add that index to `asDependent` and `asPrimary`.
    mutating func append(_ colocation: Colocation) -> Int {
        colocations.append(colocation)
        return colocations.count - 1
    }
}

/// The "first" or "then" side of an ordering. It is either one specific action, or all actions of a resource that have
/// a given key, such as its stops on all nodes.
struct OrderingEnd: Sendable {
    /// The resource whose actions are ordered. It is `nil` for an action that has no resource, such as fencing;
    /// `key.task` then holds that action's unique name.
    var resource: ResourceIndex?
    var key: ActionKey
    var task: Task
    var action: ActionIndex?
}

struct Ordering: Sendable {
    var first: OrderingEnd
    var then: OrderingEnd
    var relation: Relation
}

enum TicketLossPolicy: Sendable { case stop, demote, fence, freeze }

struct TicketConstraint: Sendable {
    var ticket: String
    var role: Role
    var policy: TicketLossPolicy
}
