import TransitionGraph
import XMLTree

/// The progress of one transition graph: which actions are ready, running, done or failed.
///
/// As in Pacemaker, the graph consists of synapses, each with a list of actions and a list of inputs (the actions that
/// must complete first). The actions become ready when all inputs are done. A failed action permanently blocks the
/// actions that depend on it. Each step takes time proportional to the number of edges that it touches.
struct TransitionRun: Sendable {
    enum State: UInt8, Sendable { case waiting, ready, running, done, failed }

    /// The number of operations on one node.
    struct Load: Sendable {
        /// Operations that are ready or running.
        var open = 0
        var running = 0
        /// Running live migrations from or to the node.
        var migrations = 0
    }

    let id: Int
    let graph: TransitionGraph
    /// The name of the DC that executes the graph, if known. If the graph shuts down several nodes, the DC goes last,
    /// so that it can still send the other nodes their actions.
    private let dcName: String?
    /// The state of each action, indexed like the graph's actions.
    private(set) var states: [State]
    private let indices: [TransitionGraph.ActionID: Int]
    private let synapseActions: [[Int]]
    /// For each action, the synapses that have it as an input.
    private let dependents: [[Int]]
    /// For each synapse, the number of inputs that are not done yet.
    private var openInputs: [Int]
    private var ready = ReadyActions()
    private var readyCount = 0
    /// The IDs of the graph's clone post-notifications. Once the operation that a post-notification reports has
    /// happened, the notification must be sent even if the transition is aborted. Empty if no clone uses notifications.
    private let postNotifications: Set<TransitionGraph.ActionID>
    /// The indices of the post-notifications that have become ready.
    private var dueNotifications: [Int] = []
    /// The clone post-notifications that report a failed operation, as indices into the graph's actions. When one of
    /// them completes, only further post-notifications may start; all other dependent actions stay blocked.
    private var afterFailure: Set<Int> = []
    /// The numbers of ready and running operations on each node, by node name.
    private var loads: [String: Load] = [:]
    private(set) var runningCount = 0
    private(set) var doneCount = 0

    init(id: Int, graph: TransitionGraph, dcName: String? = nil) {
        self.dcName = dcName
        self.id = id
        self.graph = graph
        var indices: [TransitionGraph.ActionID: Int] = [:]
        for (index, action) in graph.actions.enumerated() { indices[action.id] = index }
        self.indices = indices
        states = Array(repeating: .waiting, count: graph.actions.count)
        var dependents: [[Int]] = Array(repeating: [], count: graph.actions.count)
        // An input that is missing from the graph never completes, so its synapse stays closed.
        openInputs = graph.synapses.map(\.inputs.count)
        for (synapse, description) in graph.synapses.enumerated() {
            for input in description.inputs {
                if let index = indices[input] { dependents[index].append(synapse) }
            }
        }
        self.dependents = dependents
        postNotifications = Set(
            graph.synapses.lazy.filter { $0.priority >= Self.postNotifyPriority }.flatMap(\.actions))
        synapseActions = graph.synapses.map { $0.actions.compactMap { indices[$0] } }
        for synapse in graph.synapses.indices where openInputs[synapse] == 0 { open(synapse) }
    }

    private mutating func open(_ synapse: Int) {
        for index in synapseActions[synapse] where states[index] == .waiting {
            let action = graph.actions[index]
            states[index] = .ready
            readyCount += 1
            ready.append(index, to: action.queue)
            if !postNotifications.isEmpty, postNotifications.contains(action.id) { dueNotifications.append(index) }
            changeLoad(of: action) { $0.open += 1 }
        }
    }

    private static let postNotifyPriority = 1_000_000

    /// Returns a numeric attribute of the graph, such as `batch-limit`.
    func setting(_ name: String) -> Int? {
        for attribute in graph.settings where attribute.name == name { return Int(attribute.value) }
        return nil
    }

    func action(_ id: TransitionGraph.ActionID) -> TransitionGraph.Action? { indices[id].map { graph.actions[$0] } }

    func isRunning(_ id: TransitionGraph.ActionID) -> Bool { indices[id].map { states[$0] == .running } ?? false }

    private func load(of node: String) -> Load { loads[node] ?? Load() }

    /// Whether any action is ready. A limit may still prevent it from starting.
    var hasReadyActions: Bool { readyCount > 0 }

    /// Whether no action is running and none can start.
    var isFinished: Bool { runningCount == 0 && readyCount == 0 }

    /// Whether an action that is still running may lead to further clone post-notifications.
    var mayNeedNotifications: Bool { !postNotifications.isEmpty && runningCount > 0 }

    /// Whether an operation has failed that clone instances must be notified about. These post-notifications are sent
    /// even though the failure blocks the resource's other actions.
    var hasFailureNotifications: Bool { !afterFailure.isEmpty }
}

// MARK: - Starting actions

extension TransitionRun {
    /// Picks the next action to start, marks it as running and returns it. Returns `nil` if no action may start now. Of
    /// the eligible actions, the one that has been ready longest is picked. It counts as running until `confirm` or
    /// `fail` is called.
    ///
    /// - Parameters:
    ///   - mayLeave: Returns whether a node with no remaining actions in this graph may shut down.
    ///   - obstacle: Returns `nil` if an action is free to start. Otherwise the action stays queued until `release` is
    ///     called for that obstacle.
    mutating func takeNext(
        within limits: ActionLimits, mayLeave: (String) -> Bool = { _ in true },
        obstacle: (TransitionGraph.Action) -> ReadyActions.Obstacle? = { _ in nil }
    ) -> TransitionGraph.Action? {
        while let queue = ready.next(where: { isOpen($0, limits, mayLeave) }), let index = ready.first(of: queue) {
            // A post-notification may already have been started by `takeDueNotifications`.
            guard states[index] == .ready else {
                ready.removeFirst(of: queue)
                continue
            }
            if let obstacle = obstacle(graph.actions[index]) {
                ready.moveFirst(of: queue, to: .behind(obstacle))
                continue
            }
            ready.removeFirst(of: queue)
            return begin(index)
        }
        return nil
    }

    private func isOpen(_ queue: ReadyActions.Queue, _ limits: ActionLimits, _ mayLeave: (String) -> Bool) -> Bool {
        switch queue {
        case .nothing: true
        case .operation(let node): limits.admitOperation(on: node, besides: load(of: node), runningCount: runningCount)
        case .migration(let node, let partner):
            isOpen(.operation(node: node), limits, mayLeave)
                && [node, partner].allSatisfy { limits.admitMigration(on: $0, besides: load(of: $0)) }
        case .monitor(let node):
            ready.first(of: .operation(node: node)) == nil && isOpen(.operation(node: node), limits, mayLeave)
        case .departure(let node) where node == dcName: runningCount == 0 && readyCount == 1 && mayLeave(node)
        case .departure(let node): load(of: node).open == 0 && mayLeave(node)
        case .behind: false
        }
    }

    /// Lets the actions start again that were queued behind obstacles which are gone.
    mutating func release(where isGone: (ReadyActions.Obstacle) -> Bool) {
        for obstacle in ready.obstacles where isGone(obstacle) {
            while let index = ready.first(of: .behind(obstacle)) {
                ready.moveFirst(of: .behind(obstacle), to: graph.actions[index].queue)
            }
        }
    }

    /// Starts and returns the clone post-notifications that are ready.
    mutating func takeDueNotifications() -> [TransitionGraph.Action] {
        let due = dueNotifications
        dueNotifications = []
        return due.filter { states[$0] == .ready }.map { begin($0) }
    }

    private mutating func begin(_ index: Int) -> TransitionGraph.Action {
        let action = graph.actions[index]
        states[index] = .running
        readyCount -= 1
        runningCount += 1
        changeLoad(of: action) { $0.running += 1 }
        countMigration(action, by: 1)
        return action
    }

    private mutating func countMigration(_ action: TransitionGraph.Action, by change: Int) {
        guard case .migration(let node, let partner) = action.queue else { return }
        for end in [node, partner] { loads[end, default: Load()].migrations += change }
    }

    private mutating func changeLoad(of action: TransitionGraph.Action, _ change: (inout Load) -> Void) {
        if action.kind == .resource, let node = action.node { change(&loads[node, default: Load()]) }
    }
}

// MARK: - Completing actions

extension TransitionRun {
    /// Records that an action completed as expected.
    mutating func confirm(_ action: TransitionGraph.ActionID) {
        guard let index = end(action, as: .done) else { return }
        doneCount += 1
        if afterFailure.contains(index) { return openNotifications(after: index) }
        for synapse in dependents[index] { countInput(of: synapse) }
    }

    /// Records an unexpected result. The post-notifications of a failed resource operation still become due.
    mutating func fail(_ action: TransitionGraph.ActionID) {
        guard let index = end(action, as: .failed), graph.actions[index].kind == .resource else { return }
        openNotifications(after: index)
    }

    private mutating func openNotifications(after index: Int) {
        for synapse in dependents[index] where graph.synapses[synapse].priority >= Self.postNotifyPriority {
            afterFailure.formUnion(synapseActions[synapse])
            countInput(of: synapse)
        }
    }

    private mutating func countInput(of synapse: Int) {
        openInputs[synapse] -= 1
        if openInputs[synapse] == 0 { open(synapse) }
    }

    private mutating func end(_ action: TransitionGraph.ActionID, as state: State) -> Int? {
        guard let index = indices[action], states[index] == .running else { return nil }
        states[index] = state
        runningCount -= 1
        let action = graph.actions[index]
        changeLoad(of: action) { load in
            load.open -= 1
            load.running -= 1
        }
        countMigration(action, by: -1)
        return index
    }
}

/// Returns the node at the other end of a step of a live migration, or `nil` for any other operation.
func migrationPartner(of operation: String, attribute: (String) -> String?) -> String? {
    switch operation {
    case "migrate_to": attribute("CRM_meta_migrate_target") ?? ""
    case "migrate_from": attribute("CRM_meta_migrate_source") ?? ""
    default: nil
    }
}

extension TransitionGraph.Action {
    /// The queue in which this action waits between becoming ready and being started. Pseudo-actions, and actions that
    /// the DC performs itself (except a node shutdown), are not delayed by any limit.
    fileprivate var queue: ReadyActions.Queue {
        if operation == "do_shutdown" { return .departure(node: node ?? "") }
        guard kind == .resource, let node else { return .nothing }
        if operation == "monitor", !isProbe { return .monitor(node: node) }
        let partner = migrationPartner(of: operation) { self[$0] }
        return partner.map { .migration(node: node, partner: $0) } ?? .operation(node: node)
    }
}
