import ClusterTypes
import Executor
import TransitionGraph

/// The transition in progress, and the replaced transitions that may still have to send clone notifications.
struct ActiveTransition: Sendable {
    private(set) var run: TransitionRun
    /// Whether the transition was aborted. An aborted transition starts no more actions, except clone notifications
    /// that are due.
    private(set) var isAborted = false
    private(set) var replacedRuns: [TransitionRun]
    /// The sets of related resources (components of `ResourceDependencies`) whose state has changed since the
    /// scheduler's input was captured. Their actions wait for the next transition.
    private var staleComponents: Set<Int>

    init(_ run: TransitionRun, staleComponents: Set<Int>, replacing previous: ActiveTransition?) {
        self.run = run
        self.staleComponents = staleComponents
        replacedRuns = previous.map { $0.replacedRuns + ($0.run.mayNeedNotifications ? [$0.run] : []) } ?? []
    }

    /// Aborts the transition, unless it has already finished or been aborted.
    mutating func abort(reason: String, into effects: inout [Controller.Effect]) {
        guard !run.isFinished, !isAborted else { return }
        isAborted = true
        effects.append(.publish(.transitionAborted(id: run.id, reason: reason)))
        effects.append(.report(.info, "transition \(run.id) aborted: \(reason)"))
    }

    mutating func end(_ action: TransitionGraph.ActionID, isAsExpected: Bool) {
        if isAsExpected { run.confirm(action) } else { run.fail(action) }
    }

    /// Records an action's result in the earlier, replaced transition that started it. That transition may then have
    /// clone notifications to send.
    mutating func end(_ action: TransitionGraph.ActionID, ofReplaced transition: Int64, isAsExpected: Bool) {
        guard let index = replacedRuns.firstIndex(where: { Int64($0.id) == transition }) else { return }
        if isAsExpected { replacedRuns[index].confirm(action) } else { replacedRuns[index].fail(action) }
    }

    /// Holds back the remaining actions of a set of related resources (a component of `ResourceDependencies`) until the
    /// next transition.
    mutating func markStale(_ component: Int) { staleComponents.insert(component) }

    /// Starts the actions that are ready, and the notifications that aborted or replaced transitions must still send.
    mutating func startActions(
        with dispatcher: inout ActionDispatcher, in surroundings: Controller.Surroundings,
        into effects: inout [Controller.Effect]
    ) {
        if !isAborted, run.hasReadyActions { startReadyActions(with: &dispatcher, in: surroundings, into: &effects) }
        if isAborted || run.hasFailureNotifications {
            _ = dispatcher.startNotifications(of: &run, in: surroundings, into: &effects)
        }
        replacedRuns = replacedRuns.compactMap { run in
            var run = run
            let hasStarted = dispatcher.startNotifications(of: &run, in: surroundings, into: &effects)
            // An action that was running on a lost node is never reported.
            let isAlive =
                hasStarted || surroundings.inFlight.contains(transition: run.id, from: surroundings.settings.node)
            return run.mayNeedNotifications && isAlive ? run : nil
        }
    }

    /// Starts the ready actions in graph order, within the limits for the cluster and for each node.
    private mutating func startReadyActions(
        with dispatcher: inout ActionDispatcher, in surroundings: Controller.Surroundings,
        into effects: inout [Controller.Effect]
    ) {
        let held = blockedComponents(dispatcher.takenOver, in: surroundings)
        run.release(except: held)
        // After a result that this transition did not expect, no node may shut down before the next scheduler run.
        let isStale = !staleComponents.isEmpty
        let limits = ActionLimits(
            run: run, options: surroundings.options, loads: surroundings.loads, memberCount: surroundings.memberCount)
        while let action = run.takeNext(
            within: limits, mayLeave: { !isStale && !surroundings.isBusy($0) },
            obstacle: { held.isEmpty ? nil : surroundings.components(of: $0).first(where: held.contains) })
        {
            dispatcher.start(action, of: &run, in: surroundings, into: &effects)
            // The resource's agent has changed. The next transition must probe it before anything starts.
            if action.operation == "delete", surroundings.dependencies.knows(action.resource?.id ?? "") { break }
        }
    }

    /// Returns the sets of related resources (components) whose actions must wait: those whose state has changed since
    /// the scheduler ran, and those with an action of another transition in flight. Recurring monitors do not count,
    /// because any operation that changes the resource cancels them.
    private func blockedComponents(_ takenOver: TakenOverActions, in surroundings: Controller.Surroundings) -> Set<Int>
    {
        var held = staleComponents
        for entry in surroundings.inFlight.entries(exceptOf: run.id, from: surroundings.settings.node)
        where !entry.recurs && takenOver.action(entry.transitionKey) == nil {
            held.insert(surroundings.dependencies.component(of: entry.resource))
            if let remote = entry.remote { held.insert(surroundings.dependencies.component(of: remote)) }
        }
        return held
    }
}

extension Controller.Surroundings {
    /// Returns whether an operation of any transition is running on a node.
    fileprivate func isBusy(_ node: String) -> Bool {
        inFlight.entries.contains { settings.name(of: $0.node) == node }
    }

    /// Returns the sets of related resources (components) that must be idle before an action can start: that of its
    /// resource and, on a remote node, that of the connection.
    fileprivate func components(of action: TransitionGraph.Action) -> [Int] {
        guard action.kind != .pseudo, let resource = action.resource else { return [] }
        // A remote node's connection resource has the same name as the node.
        let names = [resource.id] + (action.routerNode == nil ? [] : [action.node ?? ""])
        return names.map { dependencies.component(of: $0) }
    }
}
