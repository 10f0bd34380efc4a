import ClusterTypes

/// All configured and implicit constraints, with resources and nodes as indices. This is the result of the scheduler's
/// second phase.
struct ConstraintSet: Sendable {
    var locations: [LocationConstraint] = []
    /// The location constraints of each resource, in reverse order of reading.
    var locationsOfResource = PositionLists()
    var orderings: [Ordering] = []
    var ticketsOfResource: [ResourceIndex: [TicketConstraint]] = [:]
    /// All tickets by name, including those that appear only in constraints.
    var tickets: [String: Ticket] = [:]
    /// The actions that constraints require regardless of placement.
    var requiredActions = RequiredActions()
    /// The state and the initial scores before any resource is placed.
    var outset = Placement()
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
        /// The dependent's preferences affect the primary.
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

/// All colocations, and each resource's colocations in order of precedence.
struct ColocationTable: Sendable {
    private var colocations: [Colocation] = []
    /// The colocations in which each resource is the dependent.
    var asDependent = PositionLists()
    /// The colocations in which each resource is the primary.
    var asPrimary = PositionLists()

    subscript(position: Int) -> Colocation { _read { yield colocations[position] } }

    /// Adds a colocation without linking it to any resource, and returns its index.
    mutating func append(_ colocation: Colocation) -> Int {
        colocations.append(colocation)
        return colocations.count - 1
    }
}

/// One end of an ordering: either a specific action, or all actions of a resource with a given key.
struct OrderingEnd: Sendable {
    /// The resource, or `nil` for a cluster-wide action such as fencing, which `key` then identifies by name.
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
