import TransitionGraph
import XMLTree

/// One transition graph and how far it has got: which actions are ready, running, done or failed.
///
/// A synapse's actions become ready when all of its inputs are done; a failed action holds back what depends on it for
/// good. Every step costs time in proportion to the edges it touches.
struct TransitionRun: Sendable {
    enum State: UInt8, Sendable { case waiting, ready, running, done, failed }

    /// What a node has to do.
    struct Load: Sendable {
        /// Operations that are ready or running.
        var open = 0
        var running = 0
        /// Live migrations among those that run.
        var migrations = 0
    }

    let id: Int
    let graph: TransitionGraph
    /// The node that carries the graph out, if it is one: it leaves after everything else, so that the others still get what the graph
    /// has for them.
    private let conductor: String?
    /// By index into the graph's actions.
    private(set) var states: [State]
    private let indices: [TransitionGraph.ActionID: Int]
    private let synapseActions: [[Int]]
    /// The synapses that have an action as input, by action.
    private let dependents: [[Int]]
    /// Inputs that are not done yet, by synapse.
    private var openInputs: [Int]
    private var ready = ReadyActions()
    private var readyCount = 0
    /// What others are owed once the things it tells of have happened, whatever becomes of the rest of the graph: notifications
    /// after a change. Empty where nobody wants any.
    private let owed: Set<TransitionGraph.ActionID>
    /// Those that have become ready.
    private var dueActions: [Int] = []
    /// The owed actions that tell of something that has failed, by index. Nothing follows them but what is owed as well.
    private var afterFailure: Set<Int> = []
    /// By the name of the node.
    private var loads: [String: Load] = [:]
    private(set) var runningCount = 0
    private(set) var doneCount = 0

    init(id: Int, graph: TransitionGraph, conductor: String? = nil) {
        self.conductor = conductor
        self.id = id
        self.graph = graph
        var indices: [TransitionGraph.ActionID: Int] = [:]
        for (index, action) in graph.actions.enumerated() { indices[action.id] = index }
        self.indices = indices
        states = Array(repeating: .waiting, count: graph.actions.count)
        var dependents: [[Int]] = Array(repeating: [], count: graph.actions.count)
        // An input that the graph does not hold can never be done: its synapse stays closed.
        openInputs = graph.synapses.map(\.inputs.count)
        for (synapse, description) in graph.synapses.enumerated() {
            for input in description.inputs {
                if let index = indices[input] { dependents[index].append(synapse) }
            }
        }
        self.dependents = dependents
        owed = Set(graph.synapses.lazy.filter { $0.priority >= Self.owedPriority }.flatMap(\.actions))
        synapseActions = graph.synapses.map { $0.actions.compactMap { indices[$0] } }
        for synapse in graph.synapses.indices where openInputs[synapse] == 0 { open(synapse) }
    }

    private mutating func open(_ synapse: Int) {
        for index in synapseActions[synapse] where states[index] == .waiting {
            let action = graph.actions[index]
            states[index] = .ready
            readyCount += 1
            ready.append(index, to: action.queue)
            if !owed.isEmpty, owed.contains(action.id) { dueActions.append(index) }
            changeLoad(of: action) { $0.open += 1 }
        }
    }

    private static let owedPriority = 1_000_000

    /// A number among the graph's settings, such as `batch-limit`.
    func setting(_ name: String) -> Int? {
        for attribute in graph.settings where attribute.name == name { return Int(attribute.value) }
        return nil
    }

    func action(_ id: TransitionGraph.ActionID) -> TransitionGraph.Action? { indices[id].map { graph.actions[$0] } }

    private func load(of node: String) -> Load { loads[node] ?? Load() }

    /// The operations of resources that wait for an action, directly or through others.
    func operations(after action: TransitionGraph.ActionID) -> [TransitionGraph.Action] {
        guard let index = indices[action] else { return [] }
        var isFound = Array(repeating: false, count: states.count)
        var waiting = [index]
        var found: [TransitionGraph.Action] = []
        while let index = waiting.popLast() {
            for later in dependents[index].lazy.flatMap({ synapseActions[$0] }) where !isFound[later] {
                isFound[later] = true
                waiting.append(later)
                if graph.actions[later].kind == .resource { found.append(graph.actions[later]) }
            }
        }
        return found
    }

    /// Whether an action is ready, though it may not be allowed to begin.
    var hasReadyActions: Bool { readyCount > 0 }

    /// Nothing runs and nothing can begin.
    var isFinished: Bool { runningCount == 0 && readyCount == 0 }

    /// Whether something may still come to be owed.
    var mayOwe: Bool { !owed.isEmpty && runningCount > 0 }

    /// Whether something is owed for a failure, which holds up all else that concerns its resource.
    var owesForFailure: Bool { !afterFailure.isEmpty }
}

// MARK: - Beginning

extension TransitionRun {
    /// Takes the action that has been ready longest among those that may begin; it counts as running until it is confirmed or failed.
    ///
    /// - Parameters:
    ///   - mayLeave: whether a node can be let go that has nothing to do for this graph.
    ///   - obstacle: the component whose operations an action must wait for, if there is one (see `release`).
    mutating func takeNext(
        within limits: ActionLimits, mayLeave: (String) -> Bool = { _ in true },
        obstacle: (TransitionGraph.Action) -> Int? = { _ in nil }
    ) -> TransitionGraph.Action? {
        while let queue = ready.next(where: { isOpen($0, limits, mayLeave) }), let index = ready.first(of: queue) {
            // What was owed may have begun out of turn.
            guard states[index] == .ready else {
                ready.removeFirst(of: queue)
                continue
            }
            if let component = obstacle(graph.actions[index]) {
                ready.moveFirst(of: queue, to: .component(component))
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
        case .operation(let node):
            limits.admitOperation(on: node, isMigration: false, besides: load(of: node), runningCount: runningCount)
        case .migration(let node):
            limits.admitOperation(on: node, isMigration: true, besides: load(of: node), runningCount: runningCount)
        case .monitor(let node):
            ready.first(of: .operation(node: node)) == nil && isOpen(.operation(node: node), limits, mayLeave)
        case .departure(let node) where node == conductor: runningCount == 0 && readyCount == 1 && mayLeave(node)
        case .departure(let node): load(of: node).open == 0 && mayLeave(node)
        case .component: false
        }
    }

    /// Nobody has to wait any more for the components that are not among these.
    mutating func release(except held: Set<Int>) {
        for component in ready.components where !held.contains(component) {
            while let index = ready.first(of: .component(component)) {
                ready.moveFirst(of: .component(component), to: graph.actions[index].queue)
            }
        }
    }

    /// Takes the ready actions that are owed.
    mutating func takeOwed() -> [TransitionGraph.Action] {
        let due = dueActions
        dueActions = []
        return due.filter { states[$0] == .ready }.map { begin($0) }
    }

    private mutating func begin(_ index: Int) -> TransitionGraph.Action {
        let action = graph.actions[index]
        states[index] = .running
        readyCount -= 1
        runningCount += 1
        changeLoad(of: action) { load in
            load.running += 1
            if action.isMigration { load.migrations += 1 }
        }
        return action
    }

    private mutating func changeLoad(of action: TransitionGraph.Action, _ change: (inout Load) -> Void) {
        if action.kind == .resource, let node = action.node { change(&loads[node, default: Load()]) }
    }
}

// MARK: - Ending

extension TransitionRun {
    /// The action is done as the graph expects.
    mutating func confirm(_ action: TransitionGraph.ActionID) {
        guard let index = end(action, as: .done) else { return }
        doneCount += 1
        if afterFailure.contains(index) { return openOwed(after: index) }
        for synapse in dependents[index] { countInput(of: synapse) }
    }

    /// The action came to another end than the graph expects. Who was told that an agent's operation would come still hears that it is over.
    mutating func fail(_ action: TransitionGraph.ActionID) {
        guard let index = end(action, as: .failed), graph.actions[index].kind == .resource else { return }
        openOwed(after: index)
    }

    private mutating func openOwed(after index: Int) {
        for synapse in dependents[index] where graph.synapses[synapse].priority >= Self.owedPriority {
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
            if action.isMigration { load.migrations -= 1 }
        }
        return index
    }
}

extension TransitionGraph.Action {
    fileprivate var isMigration: Bool { operation == "migrate_to" || operation == "migrate_from" }

    /// What it has to wait for once it is ready. Pseudo-actions and the controller's own need nothing.
    fileprivate var queue: ReadyActions.Queue {
        if operation == "do_shutdown" { return .departure(node: node ?? "") }
        guard kind == .resource, let node else { return .nothing }
        if operation == "monitor", !isProbe { return .monitor(node: node) }
        return isMigration ? .migration(node: node) : .operation(node: node)
    }
}
