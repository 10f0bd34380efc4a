import Agents
import ClusterTypes
import Executor
import Fencing
import TransitionGraph
import XMLTree

extension Controller {
    /// Starts what the graph allows, in its order, within the limits of cluster and nodes.
    mutating func startReadyActions(in surroundings: Surroundings, into effects: inout [Effect]) {
        guard run?.hasReadyActions == true, var run else { return }
        // Held by nobody else, it is changed without being copied.
        self.run = nil
        let held = heldComponents(of: run, in: surroundings)
        run.release(except: held)
        // An operation ended that the graph knows nothing of: the next graph says what follows from it.
        let isNews = !staleComponents.isEmpty
        let limits = ActionLimits(
            run: run, options: surroundings.options, loads: surroundings.loads, memberCount: surroundings.memberCount)
        while let action = run.takeNext(
            within: limits, mayLeave: { !isNews && !surroundings.isBusy($0) },
            obstacle: { held.isEmpty ? nil : surroundings.components(of: $0).first(where: held.contains) })
        {
            start(action, of: &run, in: surroundings, into: &effects)
            if action.operation == "delete", surroundings.dependencies.knows(action.resource?.id ?? "") {
                // It has another agent now, which must be asked what runs before anything starts. The next graph does that.
                break
            }
        }
        self.run = run
    }

    /// Starts what graphs that are given up still owe: who runs beside an instance that has started, or failed to, must hear of it.
    mutating func startOwedActions(in surroundings: Surroundings, into effects: inout [Effect]) {
        if isRunStopped || run?.owesForFailure == true, var run {
            self.run = nil
            _ = startOwedActions(of: &run, in: surroundings, into: &effects)
            self.run = run
        }
        let former = formerRuns
        formerRuns = []
        for var run in former {
            let hasStarted = startOwedActions(of: &run, in: surroundings, into: &effects)
            // What ran on a node that is lost will never be reported.
            let isAlive =
                hasStarted || surroundings.inFlight.contains(transition: run.id, from: surroundings.settings.node)
            if run.mayOwe && isAlive { formerRuns.append(run) }
        }
    }

    private mutating func startOwedActions(
        of run: inout TransitionRun, in surroundings: Surroundings, into effects: inout [Effect]
    ) -> Bool {
        var hasStarted = false
        while case let actions = run.takeOwed(), !actions.isEmpty {
            for action in actions { start(action, of: &run, in: surroundings, into: &effects) }
            hasStarted = true
        }
        return hasStarted
    }

    /// The components that wait: those of actions in flight that are not this graph's, and those whose state is newer
    /// than the graph. Nobody waits for a monitor that recurs: what changes the resource ends it.
    private func heldComponents(of run: TransitionRun, in surroundings: Surroundings) -> Set<Int> {
        var held = staleComponents
        for entry in surroundings.inFlight.entries(exceptOf: run.id, from: surroundings.settings.node)
        where !entry.recurs && takenOver.action(entry.transitionKey) == nil {
            held.insert(surroundings.dependencies.component(of: entry.resource))
            if let remote = entry.remote { held.insert(surroundings.dependencies.component(of: remote)) }
        }
        return held
    }

    private mutating func start(
        _ action: TransitionGraph.Action, of run: inout TransitionRun, in surroundings: Surroundings,
        into effects: inout [Effect]
    ) {
        if withholds(action, in: surroundings, into: &effects) { return run.fail(action.id) }
        switch action.kind {
        case .pseudo:
            if action.operation == "stonith" { effects.append(.guestsEnded(action.downedNodes)) }
            run.confirm(action.id)
        // The history of a resource that is gone is the document's; no agent takes part.
        case .resource where action.operation == "delete":
            startClusterAction(action, of: &run, in: surroundings, into: &effects)
        case .resource:
            switch takenOver.standing(of: action.id) {
            case nil: execute(action, of: &run, in: surroundings, into: &effects)
            case .isDone: run.confirm(action.id)
            case .isUnderWay: break  // Its end will be that of this action.
            }
        case .cluster: startClusterAction(action, of: &run, in: surroundings, into: &effects)
        }
    }

    /// Whether an action must not run now. A new transition follows when the reason is gone.
    private mutating func withholds(
        _ action: TransitionGraph.Action, in surroundings: Surroundings, into effects: inout [Effect]
    ) -> Bool {
        if action.kind == .pseudo { return false }
        if surroundings.isBesidePacemaker, ["start", "promote", "migrate_to", "stonith"].contains(action.operation) {
            effects.append(.report(.warning, "\(action.operationKey) is not run while a node is running Pacemaker"))
            return true
        }
        // A node can rejoin while its fence agent is still running, and would lose power in the middle of the action.
        guard action.kind == .resource, takenOver.standing(of: action.id) == nil,
            let target = surroundings.fencingTargets.first(where: { $0 == action.node || $0 == action.routerNode })
        else { return false }
        if !awaitsEndOfFencing {
            effects.append(.report(.info, "actions on \(target) wait until its fencing has ended"))
        }
        awaitsEndOfFencing = true
        return true
    }

    private func execute(
        _ action: TransitionGraph.Action, of run: inout TransitionRun, in surroundings: Surroundings,
        into effects: inout [Effect]
    ) {
        guard let order = order(for: action, of: run, in: surroundings) else {
            effects.append(
                .report(.error, "action \(action.operationKey) of transition \(run.id) names no known node or agent"))
            run.fail(action.id)
            return
        }
        effects.append(.execute(order))
        let deadline = order.request.timeout + order.request.startDelay + surroundings.options.clusterDelay
        effects.append(.arm(.action(key: order.request.transitionKey), after: deadline))
    }

    private func order(
        for action: TransitionGraph.Action, of run: TransitionRun, in surroundings: Surroundings
    ) -> ExecutionOrder? {
        guard let resource = action.resource, let standard = AgentStandard(rawValue: resource.standard),
            // What runs on a remote node goes to the member that is connected to it.
            let node = (action.routerNode ?? action.node).flatMap({ surroundings.settings.node(named: $0) })
        else { return nil }
        let remote = action.routerNode == nil ? nil : action.node
        let expected = action["CRM_meta_op_target_rc"].flatMap { Int32($0) } ?? 0
        let place = OperationPlace(member: node, remote: remote)
        let name = resource.recordedName { surroundings.document.history(of: $0, on: place) != nil }
        var agent = AgentReference(standard, provider: resource.provider, resource.type)
        if ["demote", "stop"].contains(action.operation),
            let entry = surroundings.document.history(of: name, on: place)
        {
            // The configuration may name another one since: who started the service knows how to end it.
            agent = AgentReference(recordedIn: entry) ?? agent
        }
        var request = OperationRequest(
            resource: name, agent: agent,
            operation: action.operation, attributes: action.parameters,
            transitionKey: "\(action.id):\(run.id):\(expected):\(transitionUUID)")
        request.shutdownLock = action.shutdownLock
        var cancelled: OperationKey?
        if action.operation == "cancel" {
            cancelled = OperationKey(
                resource: name, operation: action["CRM_meta_operation"] ?? "monitor",
                interval: request.interval)
        }
        return ExecutionOrder(
            node: node, remote: remote, transition: Int64(run.id), action: Int64(action.id.rawValue), request: request,
            cancels: cancelled)
    }

    /// How long an action that an earlier controller ordered may still take.
    func deadline(of entry: InFlightActions.Entry, in surroundings: Surroundings) -> Duration {
        entry.timeout + surroundings.options.clusterDelay
    }
}

// MARK: - What the controller does itself

extension Controller {
    private mutating func startClusterAction(
        _ action: TransitionGraph.Action, of run: inout TransitionRun, in surroundings: Surroundings,
        into effects: inout [Effect]
    ) {
        let node = action.node ?? ""
        let owner = surroundings.settings.node(named: node).map { NodeStateID($0) } ?? NodeStateID(node)
        let name = action.resource?.recordedName { surroundings.document.history(of: $0, on: owner) != nil }
        switch (action.operation, name) {
        case ("stonith", _):
            startFencing(action, of: &run, in: surroundings, into: &effects)
            return
        case ("do_shutdown", _): effects.append(.letGo(node: node))
        case ("clear_failcount", _?):
            if let resource = action.resource { effects.append(.clearFailCount(resource: resource, node: node)) }
        case ("delete", let resource?), ("lrm_delete", let resource?):
            effects.append(.deleteHistory(resource: resource, node: node))
        default:
            effects.append(.report(.error, "the schedule holds the unknown cluster action \(action.operation)"))
            run.fail(action.id)
            return
        }
        run.confirm(action.id)
    }

    private mutating func startFencing(
        _ action: TransitionGraph.Action, of run: inout TransitionRun, in surroundings: Surroundings,
        into effects: inout [Effect]
    ) {
        let target = action.node ?? ""
        guard let kind = FencingAction(rawValue: action["CRM_meta_stonith_action"] ?? "reboot") else {
            effects.append(
                .report(.error, "the schedule asks for the unknown fencing action of \(action.operationKey)"))
            run.fail(action.id)
            return
        }
        guard surroundings.mayFenceNow(target, kind) else {
            run.fail(action.id)
            awaitFencing(in: surroundings, into: &effects)
            return
        }
        let delay = action["CRM_meta_priority_fencing_delay"].flatMap { Duration(timeText: $0) }
        let request = FencingRequest(
            id: FencingRequest.ID("\(action.id):\(run.id):\(transitionUUID)"), target: target, action: kind,
            timeout: surroundings.options.fencingTimeout, delay: delay ?? .zero,
            origin: surroundings.settings.nodeName, client: FencingRequest.controller)
        fencings.append((request.id, action.id))
        effects.append(.fence(request))
    }

    /// Has a schedule made when the first of the nodes that could not be fenced may be tried again.
    func awaitFencing(in surroundings: Surroundings, into effects: inout [Effect]) {
        let limit = surroundings.options.fencingMaxAttempts
        guard let wait = surroundings.pace.shortestWait(limit: limit, at: surroundings.now) else { return }
        effects.append(.arm(.retry, after: wait))
    }
}

extension Controller.Surroundings {
    /// Whether an operation runs on a node, whichever graph ordered it.
    fileprivate func isBusy(_ node: String) -> Bool {
        inFlight.entries.contains { settings.name(of: $0.node) == node }
    }

    /// The components that must be at rest when an action begins.
    fileprivate func components(of action: TransitionGraph.Action) -> [Int] {
        guard action.kind != .pseudo, let resource = action.resource else { return [] }
        // The connection to a remote node is a resource of that name.
        let names = [resource.id] + (action.routerNode == nil ? [] : [action.node ?? ""])
        return names.map { dependencies.component(of: $0) }
    }

    /// Whether the pause since the last failure is over. Whatever asks for a new schedule meanwhile, it lasts.
    fileprivate func mayFenceNow(_ target: String, _ action: FencingAction) -> Bool {
        if settings.relapse == .fencingGivesUp {
            return !pace.failures.contains { $0.target == target && $0.failures >= options.fencingMaxAttempts }
        }
        return pace.wait(for: target, action, limit: options.fencingMaxAttempts, at: now) == .zero
    }
}
