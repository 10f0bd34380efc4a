import Agents
import Basics

typealias ActionIndex = Index<Action>
typealias EdgeIndex = Index<ActionEdge>

/// An action name such as `start`, stored as an index into a table of names. Standard names are constants, and others
/// are added to the table as they appear.
struct Task: Hashable, Sendable {
    let rawValue: UInt32

    init(_ rawValue: UInt32) { self.rawValue = rawValue }

    /// The names of the constants below, in the same order.
    static let wellKnown = [
        "start", "running", "stop", "stopped", "promote", "promoted", "demote", "demoted", "notify", "notified",
        "monitor",
        "migrate_to", "migrate_from", "reload-agent", "cancel", "delete", "lrm_delete", "clear_failcount", "stonith",
        "do_shutdown", "maintenance_nodes", "reload", "asyncmon", "on", "off", "reboot", "stop",
    ]
    static let start = Task(0)
    static let running = Task(1)
    static let stop = Task(2)
    static let stopped = Task(3)
    static let promote = Task(4)
    static let promoted = Task(5)
    static let demote = Task(6)
    static let demoted = Task(7)
    static let notify = Task(8)
    static let notified = Task(9)
    static let monitor = Task(10)
    static let migrateTo = Task(11)
    static let migrateFrom = Task(12)
    static let reloadAgent = Task(13)
    static let cancel = Task(14)
    static let delete = Task(15)
    static let clearHistory = Task(16)
    static let clearFailCount = Task(17)
    static let fence = Task(18)
    static let shutdown = Task(19)
    static let maintenanceNodes = Task(20)
    /// The stop that ends a `Doubt`. It is a task of its own so that no ordering makes it imply other actions.
    static let cleanupStop = Task(26)

    /// The pseudo-action that marks this task as complete for a group, clone or bundle, such as `running` for `start`,
    /// or `nil` if there is none.
    var completion: Task? {
        switch self {
        case .start, .stop, .promote, .demote, .notify: Task(rawValue + 1)
        default: nil
        }
    }

    /// For a pseudo-action that marks a completion, the task that has completed, such as `start` for `running`. For any
    /// other task, the task itself.
    var origin: Task {
        switch self {
        case .running, .stopped, .promoted, .demoted: Task(rawValue - 1)
        default: self
        }
    }

    var isCompletion: Bool {
        switch self {
        case .running, .stopped, .promoted, .demoted, .notified: true
        default: false
        }
    }

    /// The opposite task, or `nil` if there is none.
    var inverse: Task? {
        switch self {
        case .start: .stop
        case .stop: .start
        case .promote: .demote
        case .demote: .promote
        case .promoted: .demoted
        case .demoted: .promoted
        case .running: .stopped
        case .stopped: .running
        default: nil
        }
    }

    var isUp: Bool { self == .start || self == .running || self == .promote || self == .promoted }
    var isDown: Bool { self == .stop || self == .stopped || self == .demote || self == .demoted }
}

/// Distinguishes the actions of one resource from each other, like an operation key without the resource ID. It
/// consists of the task, the interval in milliseconds and, for a clone notification, its type.
struct ActionKey: Hashable, Sendable {
    enum Notification: UInt8, Sendable { case none, pre, post, confirmedPre, confirmedPost }

    var task: Task
    var interval: UInt32 = 0
    var notification = Notification.none

    init(_ task: Task, interval: UInt32 = 0, notification: Notification = .none) {
        self.task = task
        self.interval = interval
        self.notification = notification
    }
}

/// The condition that must be met before an action may run.
enum ActionRequirement: UInt8, Sendable { case nothing, quorum, fencing }

/// An action that the scheduler considers. Many turn out to be unnecessary and never enter the transition graph.
struct Action: Sendable {
    struct Flags: OptionSet, Sendable {
        let rawValue: UInt16
        /// The action runs nothing and only orders other actions.
        static let pseudo = Flags(rawValue: 1 << 0)
        static let runnable = Flags(rawValue: 1 << 1)
        /// The action is not needed to reach the desired state.
        static let optional = Flags(rawValue: 1 << 2)
        static let alwaysInGraph = Flags(rawValue: 1 << 3)
        static let migratable = Flags(rawValue: 1 << 4)
        static let reschedule = Flags(rawValue: 1 << 5)
        static let onController = Flags(rawValue: 1 << 6)
        static let inGraph = Flags(rawValue: 1 << 7)
        static let visited = Flags(rawValue: 1 << 8)
        static let deduplicated = Flags(rawValue: 1 << 9)
        static let migrationAbort = Flags(rawValue: 1 << 10)
    }

    var task: Task
    var key: ActionKey
    var resource: ResourceIndex?
    var node: NodeIndex?
    var flags: Flags
    var needs = ActionRequirement.nothing
    var reason: ActionReason?
    var priority = Score.zero
    /// The index of the operation's meta-attributes in the `SharedPhaseState.operationMeta` cache, or a negative value
    /// if there are none.
    var metaIndex: Int32 = -1
    /// The agent exit code that the scheduler expects from this action.
    var expected = ResultCode.ok
    /// The meta-attributes that the scheduler adds to the configured ones, such as `migrate_target`.
    var meta: [MetaEntry] = []
    /// The operation that a `cancel` action applies to.
    var cancelledTask: Task?
    /// The minimum number of preceding actions that must be runnable for this action to run, or 0 if there is no
    /// minimum. It implements `clone-min` and `require-all=false`.
    var requiredRunnable: Int32 = 0
    var runnableBefore: Int32 = 0

    var nextOfResource: ActionIndex?
    /// The next newer action with the same resource and key (see `ActionGroup`), or `nil` if this is the newest.
    var nextOfGroup: ActionIndex?
    var firstBefore: EdgeIndex?
    var firstAfter: EdgeIndex?
    var beforeCount: Int32 = 0
    var afterCount: Int32 = 0

    struct MetaEntry: Sendable {
        var name: String
        var value: String
    }

    func metaValue(_ name: String) -> String? {
        for entry in meta where entry.name == name { return entry.value }
        return nil
    }

    mutating func setMeta(_ name: String, _ value: String) {
        for index in meta.indices where meta[index].name == name {
            meta[index].value = value
            return
        }
        meta.append(MetaEntry(name: name, value: value))
    }

    /// Adds a meta-attribute unless it is already set.
    mutating func addMeta(_ name: String, _ value: String) {
        if metaValue(name) == nil { meta.append(MetaEntry(name: name, value: value)) }
    }

    var isRecurring: Bool { key.interval > 0 || metaValue("interval") != nil }
}

/// The type of an ordering between two actions, called "first" and "then" as in an ordering constraint. Each flag is
/// one effect of the ordering. An action is "required" if it has to be executed, meaning that it is not `optional`.
struct Relation: OptionSet, Sendable, Hashable {
    let rawValue: UInt32
    /// If both actions run, the "first" action runs before the "then" action.
    static let ordered = Relation(rawValue: 1 << 0)
    static let ifSameNode = Relation(rawValue: 1 << 1)
    /// The ordering applies only if the "then" action is on the same node as the "first" action, or is a migration to
    /// that node.
    static let ifSameNodeOrTarget = Relation(rawValue: 1 << 2)
    static let ifFirstUnmigratable = Relation(rawValue: 1 << 3)
    static let ifRequiredOnSameNode = Relation(rawValue: 1 << 4)
    static let guestAllowed = Relation(rawValue: 1 << 5)
    /// If the "first" action has to be executed, so does the "then" action.
    static let firstImpliesThen = Relation(rawValue: 1 << 6)
    static let thenImpliesFirst = Relation(rawValue: 1 << 7)
    static let promotedThenImpliesFirst = Relation(rawValue: 1 << 8)
    static let firstImpliesSameNodeThen = Relation(rawValue: 1 << 9)
    static let firstImpliesThenGraphed = Relation(rawValue: 1 << 10)
    static let thenImpliesFirstGraphed = Relation(rawValue: 1 << 11)
    /// If the "first" action is unrunnable, the "then" action is unrunnable too.
    static let unrunnableFirstBlocks = Relation(rawValue: 1 << 12)
    static let nestedRemoteProbe = Relation(rawValue: 1 << 13)
    static let minimumRunnable = Relation(rawValue: 1 << 14)
    static let unmigratableThenBlocks = Relation(rawValue: 1 << 15)
    /// The "first" action is the stop of a restart and the "then" action is its start. If the start has to be executed,
    /// so does the stop.
    static let intermediateStop = Relation(rawValue: 1 << 16)
    static let asymmetric = Relation(rawValue: 1 << 17)
    static let thenCancelsFirst = Relation(rawValue: 1 << 18)
    static let serialize = Relation(rawValue: 1 << 19)
    static let firstElseThen = Relation(rawValue: 1 << 20)
}

/// An ordering between two actions, as an edge from `first` to `then`. It is an element of two linked lists: the edges
/// that start at `first`, and the edges that end at `then`.
struct ActionEdge: Sendable {
    let first: ActionIndex
    let then: ActionIndex
    /// How `then` currently depends on `first`. It is cleared if the ordering turns out not to apply.
    var relation: Relation
    /// The value of `relation` when the edge was created, before the planner changed or cleared it.
    let original: Relation
    var isGraphed = false
    /// The next edge in the list of edges that end at `then`.
    var nextBefore: EdgeIndex?
    /// The next edge in the list of edges that start at `first`.
    var nextAfter: EdgeIndex?
}
