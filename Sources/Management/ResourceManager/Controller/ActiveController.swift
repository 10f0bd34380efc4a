import Agents
import Basics
import CIB
import CIBReading
import Executor
import Fencing
import TransitionGraph
import XMLTree

/// The controller's state for as long as this node remains DC. It requests scheduler runs, executes the transitions and
/// handles the results of their actions.
struct ActiveController: Sendable {
    typealias Effect = Controller.Effect
    typealias Context = Controller.Context

    private(set) var scheduler: SchedulerTrigger
    private(set) var announced: ControllerActivity?
    /// The current transition, or `nil` if none is in progress.
    private var transition: ActiveTransition?
    /// Starts the actions of transitions. The same dispatcher is kept from one transition to the next, because a
    /// recurring monitor that an earlier transition started can still report results.
    private var dispatcher = ActionDispatcher()
    private var owedNotifications = OwedNotifications()
    private var retries = FailureRetries()
    private var hasAnnouncedRetries = false
    /// Why the scheduler may find more to do after the current transition, even if that goes as planned. Fencing erases
    /// a node's history, so what it ran in maintenance mode becomes managed again. A node's promotion score counts only
    /// once the clone has been probed there, and not in the transition that recovers from a failed promotion.
    private var reasonForAnotherRun: String?

    init(lastSchedule: UInt64) { scheduler = SchedulerTrigger(lastNumber: lastSchedule) }

    mutating func receive(_ event: Controller.Event, in context: Context, into effects: inout [Effect]) {
        switch event {
        case .activated(let uuid):
            dispatcher.transitionUUID = uuid
            // From now on, this node enforces the timeouts of the actions that the previous DC started.
            for entry in context.inFlight.entries {
                let deadline = entry.timeout + context.options.clusterDelay
                effects.append(.arm(.action(key: entry.transitionKey), after: deadline))
            }
            reschedule(.urgent, reason: "this node is the DC", into: &effects)
        case .deactivated: return scheduler.resetBackoff(into: &effects)
        case .reconsider(let reason, let isUrgent):
            if isUrgent { scheduler.resetBackoff(into: &effects) }
            reschedule(isUrgent ? .urgent : .soft, reason: reason, into: &effects)
        case .computed(let id, let outcome):
            guard let finished = scheduler.finish(id) else { return }
            take(outcome, of: finished, in: context, into: &effects)
        case .reported(let report, let entry, let isPaced):
            if isPaced { scheduler.resetBackoff(into: &effects) }
            retries.record(report, at: context.now)
            take(report, entry: entry, in: context, into: &effects)
        case .fencingFinished(let outcome): take(outcome, in: context, into: &effects)
        case .historyDeleted(let resource, let node):
            reschedule(
                .urgent, reason: "the agent of \(resource) changed, so it must be probed on \(node)", into: &effects)
        case .timerFired(.recheck): reschedule(.soft, reason: "the cluster recheck timer expired", into: &effects)
        case .timerFired(.retry):
            reschedule(.urgent, reason: "retrying a failed fencing or scheduler run", into: &effects)
        case .timerFired(.restartBackoff): reschedule(.soft, reason: "a restart backoff has ended", into: &effects)
        case .timerFired(.failureRetry):
            reschedule(.soft, reason: "a failed resource is due for a retry", into: &effects)
        case .timerFired(.pause): scheduler.backoffExpired()
        case .timerFired(.transitionDelay): scheduler.delayExpired()
        case .timerFired, .changesSettled: break
        }
        if context.isSettled { transition?.startActions(with: &dispatcher, in: context, into: &effects) }
        if let reason = reasonForAnotherRun, transition?.run.isFinished ?? true {
            reasonForAnotherRun = nil
            reschedule(.soft, reason: reason, into: &effects)
        }
        scheduler.startIfDue(in: context, into: &effects)
        announceActivity(into: &effects)
    }

    /// Requests a scheduler run. An urgent request also aborts the current transition.
    private mutating func reschedule(_ urgency: SchedulerTrigger.Urgency, reason: String, into effects: inout [Effect])
    {
        scheduler.request(urgency)
        if urgency == .urgent { transition?.abort(reason: reason, into: &effects) }
    }

    private mutating func announceActivity(into effects: inout [Effect]) {
        var activity = ControllerActivity.computing
        if let transition, case let run = transition.run, !run.isFinished || transition.isAborted {
            activity = .transition(id: run.id, completed: run.doneCount, actions: run.graph.actions.count)
        } else if scheduler.isIdle, transition?.replacedRuns.isEmpty ?? true, !dispatcher.awaitsEndOfFencing {
            activity = .idle
            if let run = transition.take()?.run, !run.graph.actions.isEmpty {
                owedNotifications.collect(from: run)
                effects.append(.publish(.transitionFinished(id: run.id)))
                effects.append(.report(.info, "transition \(run.id) is complete"))
            }
        }
        let previous = announced
        announced = activity
        // Other nodes learn when a transition begins and ends. Only clients of the DC see its progress.
        if case .transition(let id, _, _) = activity, case .transition(id, _, _) = previous { return }
        if activity != previous { effects.append(.announce(activity)) }
    }

    // MARK: New transitions

    private mutating func take(
        _ outcome: ScheduleOutcome, of finished: SchedulerTrigger.PendingRun, in context: Context,
        into effects: inout [Effect]
    ) {
        switch outcome {
        case .failed(let reason):
            effects.append(.publish(.schedulingFailed(reason: reason)))
            effects.append(.report(.error, "the scheduler failed and will be retried in 10s: \(reason)"))
            effects.append(.arm(.retry, after: .seconds(10)))
        case .computed(let schedule):
            if scheduler.urgency == .urgent { return }  // The scheduler's input is out of date.
            let id = Int(clamping: finished.id.rawValue)
            reasonForAnotherRun = schedule.reasonForAnotherRun
            begin(schedule.graph, id: id, after: finished, in: context)
            for warning in schedule.warnings { effects.append(.report(.warning, warning)) }
            for line in schedule.summary { effects.append(.report(.info, line)) }
            if case let count = schedule.graph.actions.count, count > 0 {
                effects.append(.publish(.transitionComputed(id: id, actions: count, summary: schedule.summary)))
            }
            scheduler.backOff(after: schedule.graph, at: context.now, into: &effects)
            // Even with cluster-recheck-interval=0, rules and failure timeouts need a recheck at certain times.
            var waits = [context.options.recheckInterval].filter { $0 > .zero }
            if let time = schedule.recheckAt {
                let (seconds, overflow) = time.seconds.subtractingReportingOverflow(context.wallTime.seconds)
                if !overflow { waits.append(.seconds(max(seconds, 0)) + .seconds(1)) }
            }
            if let wait = waits.min() { effects.append(.arm(.recheck, after: wait)) }
            retry(context.restraint == nil ? schedule.stranded : [], in: context, into: &effects)
        }
    }

    private mutating func retry(_ stranded: [StrandedResource], in context: Context, into effects: inout [Effect]) {
        retries.forgetResources { id in context.dependencies.knows(id) || stranded.contains { $0.id == id } }
        let plan = retries.plan(stranded, at: context.now, wallTime: context.wallTime)
        if let wait = plan.later.map(\.wait).min() { effects.append(.arm(.failureRetry, after: wait)) }
        if hasAnnouncedRetries || !plan.later.isEmpty { effects.append(.announceRetries(plan.later)) }
        hasAnnouncedRetries = !plan.later.isEmpty
        for (resource, nodes) in plan.due.sorted(by: { $0.key < $1.key }) {
            effects.append(.retry(resource: resource, nodes: nodes))
        }
    }

    /// Replaces the current transition with a newly computed graph.
    ///
    /// Operations that earlier transitions started may still be running, or may have completed while the scheduler ran.
    /// If the new graph contains the same operation, that is not started again.
    ///
    /// The controller adds the `OwedNotifications`. It makes no other change to the scheduler's graph.
    private mutating func begin(
        _ graph: TransitionGraph, id: Int, after finished: SchedulerTrigger.PendingRun, in context: Context
    ) {
        func earlier(_ entry: InFlightActions.Entry, _ status: TakenOverActions.Status) -> TakenOverActions
            .EarlierOperation?
        {
            let member = context.settings.nodes.first { $0.id == entry.node }
            return (entry.remote ?? member?.name).map { .init(node: $0, request: entry.request, status: status) }
        }
        let inFlight = context.inFlight.entries(exceptOf: id, from: context.settings.node)
        let takenOver = TakenOverActions(
            inFlight.compactMap { earlier($0, .isUnderWay) } + finished.completed.compactMap { earlier($0, .isDone) },
            in: graph)
        var graph = graph
        if let run = transition?.run { owedNotifications.collect(from: run) }
        owedNotifications.add(to: &graph, in: context)
        // A result that the new graph does not account for needs another scheduler run.
        var stale = finished.changedComponents
        for entry in finished.completed where takenOver.action(entry.transitionKey) == nil {
            stale.insert(context.dependencies.component(of: entry.resource))
            if entry.key.operation != "monitor" { scheduler.request(.soft, restartsDelay: false) }
        }
        if !stale.isEmpty { scheduler.request(.afterProbes, restartsDelay: false) }
        let run = TransitionRun(id: id, graph: graph, dcName: context.settings.nodeName)
        transition = ActiveTransition(run, staleComponents: stale, replacing: transition)
        dispatcher.reset(takingOver: takenOver)
        for entry in finished.completed { noteCandidate(entry, in: context) }
    }

    /// Asks for another scheduler run if a successful action may have made an instance fit for promotion, or a
    /// resource free to start or move.
    private mutating func noteCandidate(_ entry: InFlightActions.Entry, in context: Context) {
        // An interrupted migration is completed whatever the plan has become.
        if entry.request.operation == "migrate_from" { reasonForAnotherRun = "\(entry.resource) has migrated" }
        // What a failed probe has said no longer counts after that stop.
        if entry.request["CRM_meta_" + TransitionGraph.Action.cleanupMark] != nil {
            reasonForAnotherRun = "\(entry.resource) is no longer in doubt"
        }
        guard entry.request["CRM_meta_promoted_max"] != nil else { return }
        if entry.request.isProbe { reasonForAnotherRun = "\(entry.resource) has been probed" }
        guard ["start", "demote"].contains(entry.request.operation) else { return }
        let node = entry.remote.map { NodeStateID($0) } ?? NodeStateID(entry.node)
        if context.document.history(of: entry.resource, on: node)?.lastFailure?.name == "promote" {
            reasonForAnotherRun = "\(entry.resource) has been recovered from a failed promotion"
        }
    }

    // MARK: Results

    /// Handles the result of an action or of a recurring monitor on any node.
    private mutating func take(
        _ report: ActionReport, entry: InFlightActions.Entry?, in context: Context,
        into effects: inout [Effect]
    ) {
        let component = context.dependencies.component(of: report.key.resource)
        scheduler.note(report, entry: entry, component: component, into: &effects)
        let isFinding = report.key.operation == "monitor" && (report.key.interval == .zero || report.isAsExpected)
        let urgency: SchedulerTrigger.Urgency = isFinding ? .afterProbes : .soft
        if let entry, let action = ownAction(report.transitionKey, entry: entry) {
            transition?.end(action, ofReplaced: entry.transition, isAsExpected: report.isAsExpected)
        }
        if let action = runningAction(report.transitionKey, entry: entry) {
            transition?.end(action, isAsExpected: report.isAsExpected)
            guard report.isAsExpected else {
                dispatcher.takenOver.forget(report.transitionKey)
                transition?.markStale(component)
                return reschedule(urgency, reason: "\(report.key) failed", into: &effects)
            }
            dispatcher.takenOver.end(report.transitionKey)
            if let entry { noteCandidate(entry, in: context) }
            // The shutdown lock forced the resource onto this node, although another node may be preferred.
            if entry?.request.shutdownLock != nil, report.key.operation == "start" {
                reschedule(.soft, reason: "the shutdown lock of \(report.key.resource) was released", into: &effects)
            }
            return
        }
        // A monitor that was cancelled or restarted before its first result was cancelled on purpose.
        if report.status == .cancelled, entry?.recurs ?? true { return }
        // This is a late result of an earlier transition, or a new result of a recurring operation.
        transition?.markStale(component)
        if report.isAsExpected, entry?.recurs == false { scheduler.noteLateSuccess() }
        reschedule(urgency, reason: "\(report.key) ended with \(report.result)", into: &effects)
    }

    /// Returns the action of the current transition that a transition key refers to.
    private func runningAction(_ transitionKey: String, entry: InFlightActions.Entry?) -> TransitionGraph.ActionID? {
        if let action = dispatcher.takenOver.action(transitionKey) { return action }
        guard let id = transition?.run.id, let entry, entry.transition == Int64(id) else { return nil }
        return ownAction(transitionKey, entry: entry)
    }

    /// Returns an action's ID within its transition, or `nil` if another DC started the action.
    private func ownAction(_ transitionKey: String, entry: InFlightActions.Entry) -> TransitionGraph.ActionID? {
        guard transitionKey.hasSuffix(":" + dispatcher.transitionUUID) else { return nil }
        return Int(exactly: entry.action).map { TransitionGraph.ActionID($0) }
    }

    private mutating func take(_ outcome: FencingOutcome, in context: Context, into effects: inout [Effect]) {
        scheduler.resetBackoff(into: &effects)  // Failed fencing has its own backoff and limit.
        let action = dispatcher.takeAction(for: outcome)
        if dispatcher.awaitsEndOfFencing {
            reschedule(.urgent, reason: "fencing of \(outcome.target) has completed", into: &effects)
        }
        switch outcome.result {
        case .succeeded:
            if let action, let planned = transition?.run.action(action) {
                if outcome.action == .on { effects.append(unfenced(outcome.target, by: planned, in: context)) }
                let guests = planned.downedNodes.filter {
                    $0 != outcome.target && context.document.knowsRemoteNode($0)
                }
                if !guests.isEmpty { effects.append(.markGuestsDown(guests)) }
                transition?.end(action, isAsExpected: true)
                if outcome.action != .on { reasonForAnotherRun = "a node was fenced" }
            }
            // The transition did not expect fencing that an administrator or another DC requested. A scheduler run in
            // progress still assumes that the node must be fenced.
            if action == nil || scheduler.pending != nil {
                reschedule(.urgent, reason: "\(outcome.target) was fenced", into: &effects)
            }
        case .spared:
            guard let action else { return }
            transition?.end(action, isAsExpected: false)
            reschedule(.soft, reason: "\(outcome.target) is reachable again", into: &effects)
        case .noDevice, .timedOut, .failed:
            if let action { transition?.end(action, isAsExpected: false) }
            context.armFencingRetry(into: &effects)
        }
    }

    /// Returns the effect that sets node attributes after a node has been unfenced. The attributes hold the time of the
    /// unfencing and digests of the device parameters, so that the next transition does not unfence the node again.
    ///
    /// - Source: Pacemaker Explained, "Unfencing". The attribute names are those that Pacemaker's scheduler reads.
    private func unfenced(_ node: String, by action: TransitionGraph.Action, in context: Context) -> Effect {
        var attributes = [(name: "#node-unfenced", value: String(context.wallTime.seconds))]
        for kind in ["all", "secure"] {
            if let digests = action["CRM_meta_digests_\(kind)"] { attributes.append(("#digests-\(kind)", digests)) }
        }
        return .setAttributes(attributes, node: node)
    }
}
