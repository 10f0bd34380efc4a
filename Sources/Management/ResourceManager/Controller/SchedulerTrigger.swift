import Agents
import Basics
import Executor
import TransitionGraph

/// Decides when the scheduler runs, and records what happens while it is running.
struct SchedulerTrigger: Sendable {
    enum Urgency: Sendable, Comparable {
        case none
        /// Nothing has failed, so the run may wait for the other probes of the resources that probes have found.
        case afterProbes
        case soft
        case urgent
    }

    /// A scheduler run in progress, with the results that have arrived since its input was captured.
    struct PendingRun: Sendable {
        let id: ScheduleID
        /// The resources that had an unexpected operation result while the scheduler was running. Each number
        /// identifies a set of related resources (see `ResourceDependencies`).
        fileprivate(set) var changedComponents: Set<Int> = []
        /// The actions that completed as expected while the scheduler was running.
        fileprivate(set) var completed: [InFlightActions.Entry] = []
    }

    /// The state of the `transition-delay` timer, which lets further events arrive before the scheduler runs.
    private enum Delay: Sendable { case needed, armed, over }

    /// The number of the last scheduler run. Its transition has the same number.
    private(set) var lastNumber: UInt64
    private(set) var pending: PendingRun?
    /// How urgently another scheduler run is needed, not counting the one in progress.
    private(set) var urgency = Urgency.none
    private var delay = Delay.over
    private var repetition = TransitionLoopDetector()
    /// Whether the next run is postponed because the last ones produced the same transition.
    private var isBackingOff = false
    /// Whether an action of an earlier transition has succeeded since the last plan.
    private var hasLateSuccess = false
    /// The resources that a probe has found active since the last scheduler run began. They may be active on other
    /// nodes too.
    private var foundResources: Set<String> = []

    init(lastNumber: UInt64) { self.lastNumber = lastNumber }

    var isIdle: Bool { pending == nil && urgency == .none }

    mutating func request(_ urgency: Urgency, restartsDelay: Bool = true) {
        self.urgency = max(self.urgency, urgency)
        if restartsDelay { delay = .needed }
    }

    /// Starts a scheduler run if one is needed and nothing postpones it.
    mutating func startIfDue(in context: Controller.Context, into effects: inout [Controller.Effect]) {
        guard urgency != .none, pending == nil, context.isSettled, !context.awaitsChanges, !isBackingOff,
            urgency > .afterProbes || !awaitsProbes(in: context)
        else { return }
        if context.options.transitionDelay > .zero, delay != .over {
            if delay == .needed { effects.append(.arm(.transitionDelay, after: context.options.transitionDelay)) }
            delay = .armed
            return
        }
        // An action of this node's previous daemon must not be taken for one of the new transition.
        repeat {
            lastNumber &+= 1
        } while lastNumber < Int.max
            && context.inFlight.contains(transition: Int(lastNumber), from: context.settings.node)
        pending = PendingRun(id: ScheduleID(lastNumber))
        urgency = .none
        foundResources = []
        effects.append(.compute(ScheduleID(lastNumber)))
    }

    /// Marks the scheduler run in progress as finished and returns it. Returns `nil` if `id` belongs to an older run.
    mutating func finish(_ id: ScheduleID) -> PendingRun? { pending?.id == id ? pending.take() : nil }

    /// Returns whether the scheduler should wait for outstanding probes. This is the case if a probe has found a
    /// resource active and its probes on other nodes have not finished, because the right recovery depends on all the
    /// results.
    private func awaitsProbes(in context: Controller.Context) -> Bool {
        !foundResources.isEmpty
            && context.inFlight.entries.contains { $0.isProbe && foundResources.contains($0.resource) }
    }

    /// Records the result of an operation for the next scheduler run.
    ///
    /// If the scheduler is backing off from a transition loop, a failure that has not been seen recently ends the
    /// backoff. Only repeats of the same failure are slowed down.
    mutating func note(
        _ report: ActionReport, entry: InFlightActions.Entry?, component: Int, into effects: inout [Controller.Effect]
    ) {
        if report.judgement.isUnexpected,
            repetition.note(TransitionLoopDetector.Failure(operation: report.key, node: report.node, code: report.code))
        {
            cancelBackoff(into: &effects)
        }
        if let entry, entry.isProbe, !report.isAsExpected { foundResources.insert(entry.resource) }
        if report.isAsExpected, let entry {
            pending?.completed.append(entry)
        } else {
            pending?.changedComponents.insert(component)
        }
    }

    /// Notes that the next plan may repeat the last one only because that was still waiting for another running action.
    mutating func noteLateSuccess() { hasLateSuccess = true }

    /// Records a new transition, and postpones the next run if the scheduler keeps planning the same actions.
    mutating func backOff(after graph: TransitionGraph, at now: Instant, into effects: inout [Controller.Effect]) {
        if hasLateSuccess { return hasLateSuccess = false }
        let pause = repetition.note(graph, at: now)
        guard pause > .zero else { return }
        isBackingOff = true
        let warning =
            "the last \(repetition.count + 1) transitions planned the same actions; delaying the next one by \(pause). "
            + "To check for failing resources, run: crm status"
        effects += [.arm(.pause, after: pause), .report(.warning, warning)]
    }

    /// Cancels the backoff that slows down repeated identical transitions, and resets the loop detection. Call this
    /// after an event that justifies planning the same actions again, such as a configuration change.
    mutating func resetBackoff(into effects: inout [Controller.Effect]) {
        repetition.forget()
        cancelBackoff(into: &effects)
    }

    private mutating func cancelBackoff(into effects: inout [Controller.Effect]) {
        if isBackingOff { effects.append(.cancel(.pause)) }
        isBackingOff = false
    }

    mutating func backoffExpired() { isBackingOff = false }

    mutating func delayExpired() { delay = .over }
}

extension ActionReport {
    /// Whether the operation had the result that its transition expects.
    ///
    /// Any result of a notification will do. The history records it as successful, so the scheduler would only plan the
    /// same notification again, and never get to the action that it announces.
    var isAsExpected: Bool { status != .cancelled && (key.operation == "notify" || !judgement.isUnexpected) }
}
