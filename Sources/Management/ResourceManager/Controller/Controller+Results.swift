import Agents
import ClusterTypes
import Executor
import Fencing
import TransitionGraph

extension Controller {
    /// An operation ended, here or elsewhere, as ordered or on its own (a recurring monitor).
    mutating func take(
        _ report: ActionReport, entry: InFlightActions.Entry?, in surroundings: Surroundings,
        into effects: inout [Effect]
    ) {
        let component = surroundings.dependencies.component(of: report.key.resource)
        if report.judgement.isUnexpected { noteFailure(of: report, into: &effects) }
        noteEnd(of: report, entry: entry)
        if let entry, entry.isProbe, !report.isAsExpected { foundResources.insert(entry.resource) }
        if case .computing = phase {
            if report.isAsExpected, let entry {
                endedMeanwhile.append(entry)
            } else {
                changedComponents.insert(component)
            }
        }
        if let action = runningAction(report.transitionKey, entry: entry) {
            if report.isAsExpected {
                takenOver.end(report.transitionKey)
                run?.confirm(action)
                // It came back for its node alone, whatever else was better.
                if entry?.request.shutdownLock != nil, report.key.operation == "start" {
                    want(.soft, reason: "\(report.key.resource) is kept for no node any more", into: &effects)
                }
                return
            }
            takenOver.forget(report.transitionKey)
            run?.fail(action)
            staleComponents.insert(component)
            want(.soft, reason: "\(report.key) failed", into: &effects)
            return
        }
        // What ended a monitor before its first result, or began it anew, was ordered: it is no news.
        if report.status == .cancelled, entry?.recurs ?? true { return }
        // A late end of an earlier graph's action, or news of a recurring operation: the present graph does not know it.
        staleComponents.insert(component)
        guard !hasOthersInFlight(component: component, in: surroundings) else { return }
        want(.soft, reason: "\(report.key) ended with \(report.outcome)", into: &effects)
    }

    /// Whether something that was found running is still looked for elsewhere: what to do with it depends on that.
    func awaitsProbes(in surroundings: Surroundings) -> Bool {
        !foundResources.isEmpty
            && surroundings.inFlight.entries.contains { $0.isProbe && foundResources.contains($0.resource) }
    }

    /// A graph that was replaced goes on as far as it owes something.
    private mutating func noteEnd(of report: ActionReport, entry: InFlightActions.Entry?) {
        guard let entry, report.transitionKey.hasSuffix(":" + transitionUUID),
            let index = formerRuns.firstIndex(where: { Int64($0.id) == entry.transition }),
            let number = Int(exactly: entry.action)
        else { return }
        if report.isAsExpected {
            formerRuns[index].confirm(TransitionGraph.ActionID(number))
        } else {
            formerRuns[index].fail(TransitionGraph.ActionID(number))
        }
    }

    /// While another action of the component still runs, its end will ask for the schedule.
    private func hasOthersInFlight(component: Int, in surroundings: Surroundings) -> Bool {
        surroundings.inFlight.entries.contains {
            !$0.recurs && surroundings.dependencies.component(of: $0.resource) == component
                && runningAction($0.transitionKey, entry: $0) == nil
        }
    }

    /// A new graph begins while operations of earlier ones are under way, or have just ended: what it plans as well is not ordered again,
    /// and what was to follow them still does.
    mutating func takeOver(from surroundings: Surroundings, for transition: Int, _ graph: inout TransitionGraph) {
        func earlier(
            _ entry: InFlightActions.Entry, _ standing: TakenOverActions.Standing
        ) -> TakenOverActions.Earlier? {
            let member = surroundings.settings.nodes.first { $0.id == entry.node }
            guard let node = entry.remote ?? member?.name else { return nil }
            return .init(node: node, request: entry.request, standing: standing)
        }
        let others = surroundings.inFlight.entries(exceptOf: transition, from: surroundings.settings.node)
        let later = others.map { operationsThatWait(for: $0, surroundings.dependencies) }
        takenOver = TakenOverActions(
            others.compactMap { earlier($0, .isUnderWay) } + endedMeanwhile.compactMap { earlier($0, .isDone) },
            in: graph)
        graph.keepOrder(
            after: zip(others, later).compactMap { entry, later in
                takenOver.action(entry.transitionKey).map { .init(action: $0, later: later) }
            })
        staleComponents = changedComponents
        // What the graph does not know of is news.
        for entry in endedMeanwhile where takenOver.action(entry.transitionKey) == nil {
            staleComponents.insert(surroundings.dependencies.component(of: entry.resource))
        }
    }

    /// What the present graph has still to do once an operation has ended that changes its resource, with resources that depend on each
    /// other.
    private func operationsThatWait(
        for entry: InFlightActions.Entry, _ dependencies: ResourceDependencies
    ) -> [TransitionGraph.Action] {
        guard entry.request.changesState, let run,
            let action = runningAction(entry.transitionKey, entry: entry)
        else { return [] }
        let component = dependencies.component(of: entry.resource)
        return run.operations(after: action).filter { later in
            later.resource.map { dependencies.component(of: $0.id) == component } ?? false
        }
    }

    /// The action of the present graph that a transition key names and that was in flight.
    private func runningAction(
        _ transitionKey: String, entry: InFlightActions.Entry?
    ) -> TransitionGraph.ActionID? {
        if let action = takenOver.action(transitionKey) { return action }
        guard let run, let entry, entry.transition == Int64(run.id), transitionKey.hasSuffix(":" + transitionUUID),
            let number = Int(exactly: entry.action)
        else { return nil }
        return TransitionGraph.ActionID(number)
    }

    mutating func take(
        _ outcome: FencingOutcome, in surroundings: Surroundings, into effects: inout [Effect]
    ) {
        forgetRepetition(into: &effects)  // Failed fencing has a pace and a limit of its own.
        let index = fencings.firstIndex { outcome.requests.contains($0.request) }
        let action = index.map { fencings.remove(at: $0).action }
        if awaitsEndOfFencing { want(.urgent, reason: "the fencing of \(outcome.target) has ended", into: &effects) }
        switch outcome.result {
        case .succeeded:
            if let action {
                recordUnfencing(outcome, action, in: surroundings, into: &effects)
                let guests = run?.action(action)?.downedNodes.filter { name in
                    name != outcome.target && surroundings.document.knowsRemoteNode(name)
                }
                if let guests, !guests.isEmpty { effects.append(.guestsEnded(guests)) }
                run?.confirm(action)
            }
            // An operator's or another controller's fencing is news for the graph; an own one is what it waited for.
            // A schedule that is being computed still believes that the node must be fenced.
            let isComputing = if case .computing = phase { true } else { false }
            if action == nil || isComputing { want(.urgent, reason: "\(outcome.target) was fenced", into: &effects) }
        case .spared:
            guard let action else { return }
            run?.fail(action)
            want(.soft, reason: "\(outcome.target) is heard again", into: &effects)
        case .noDevice, .timedOut, .failed:
            if let action { run?.fail(action) }
            awaitFencing(in: surroundings, into: &effects)
        }
    }

    /// Notes when a node was unfenced, and by which devices with which parameters, so that the next schedule does not ask again.
    ///
    /// - Source: Pacemaker Explained, "Unfencing"; the attributes' names are those its scheduler reads.
    private func recordUnfencing(
        _ outcome: FencingOutcome, _ action: TransitionGraph.ActionID, in surroundings: Surroundings,
        into effects: inout [Effect]
    ) {
        guard outcome.action == .on, let planned = run?.action(action) else { return }
        var attributes = [(name: "#node-unfenced", value: String(surroundings.wallTime.seconds))]
        for kind in ["all", "secure"] {
            if let digests = planned["CRM_meta_digests_\(kind)"] { attributes.append(("#digests-\(kind)", digests)) }
        }
        effects.append(.setAttributes(attributes, node: outcome.target))
    }

    mutating func take(
        _ timer: ResourceManagerNode.Timer, in surroundings: Surroundings, into effects: inout [Effect]
    ) {
        switch timer {
        case .recheck: want(.soft, reason: "the time for a recheck has come", into: &effects)
        case .retry: want(.urgent, reason: "a failed step is tried again", into: &effects)
        case .pause: endPause()
        case .transitionDelay: patience = .over
        case .action, .startWait, .departure, .shutdownEscalation, .executor, .remote, .fencer, .attribute, .heartbeat,
            .pacemakerGrace, .store:
            break  // The node's own.
        }
    }
}

extension ActionReport {
    /// The operation ended as the graph that ordered it counts on.
    fileprivate var isAsExpected: Bool { !judgement.isUnexpected && status != .cancelled }
}
