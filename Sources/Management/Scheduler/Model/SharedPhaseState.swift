import Basics

/// The state shared by all scheduler phases: caches, and output collected for the caller.
struct SharedPhaseState: Sendable {
    /// The current time. This and `recheckAt` are in seconds since the epoch.
    private let now: Int64
    private(set) var recheckAt: Int64?
    private(set) var notices: [SchedulerNotice] = []
    /// The score and utilization output for `SchedulerOutput.scores`. It stays empty unless that output was requested.
    var scoreLines: [ReportEntry] = []
    /// The number of actions omitted from the graph because they could never run.
    var stalledCount = 0
    /// The failures that keep resources off nodes.
    var failureBans: [FailureBan] = []
    /// The resources with a failure that would have expired, if it did not still need recovery.
    var overdueFailures: Set<String> = []
    /// The recorder of the reasons for decisions, or `nil` if no explanation was requested.
    var ledger: LedgerRecorder?

    /// The cache of agent parameters.
    var parameters: [ParameterKey: [String: String]] = [:]
    /// The cached meta-attributes of each operation unpacked so far. `operationMetaIndex` maps an operation to its
    /// index in this array.
    var operationMeta: [[String: String]] = []
    var operationMetaIndex: [OperationMetaKey: Int32] = [:]
    var digests: [DigestKey: OperationDigests] = [:]
    private var taskNames = Task.wellKnown
    private var tasksByName: [String: Task] = Dictionary(
        Task.wellKnown.enumerated().map { ($1, Task(UInt32($0))) }, uniquingKeysWith: { first, _ in first })

    struct ParameterKey: Hashable {
        var resource: ResourceIndex
        /// The node, or `nil` if the parameters are the same on all nodes.
        var node: NodeIndex?
    }

    init(_ input: SchedulerInput) {
        now = input.now.seconds
        if input.options.explains { ledger = LedgerRecorder() }
    }

    /// Requests another scheduler run at `time` (seconds since the epoch), unless an earlier one is already requested.
    mutating func recheck(at time: Int64) {
        guard time > now else { return }
        if let recheckAt, recheckAt <= time { return }
        recheckAt = time
    }

    mutating func warn(_ message: String) { notices.append(SchedulerNotice(.warning, message)) }

    mutating func complain(_ message: String) { notices.append(SchedulerNotice(.error, message)) }

    // MARK: - Task names

    mutating func task(named name: String) -> Task {
        if let task = tasksByName[name] { return task }
        let task = Task(UInt32(taskNames.count))
        taskNames.append(name)
        tasksByName[name] = task
        return task
    }

    func name(of task: Task) -> String { taskNames[Int(task.rawValue)] }
}

/// The cache key for an operation's meta-attributes.
struct OperationMetaKey: Hashable {
    var resource: ResourceIndex
    var key: ActionKey
    var task: Task
    var node: NodeIndex?
}
