internal import Basics
internal import ResourceManager
internal import TransitionGraph
internal import XMLTree

/// Checks that no recovery waits for an action that it is not ordered after.
///
/// It sees only what a DC does in response to each event. A planned action that has no inputs and is not requested at once
/// is *waiting*, and so is a failure without a scheduler run. There are many good reasons for that, but the end of another
/// action removes none of them. So if that is what gets the DC going, it has waited for this action.
struct WaitChecker {
    private struct Subject: Hashable {
        let resource: String
        let operation: String
        let node: String
    }

    private struct Wait {
        let since: Instant
        /// The unrelated action whose end has made the DC plan again.
        var cause: String?
    }

    private struct Controller {
        var transition: UInt64 = 0
        /// The actions of that transition that have no inputs, by their numbers.
        var free: [Int: Subject] = [:]
        var waits: [Subject: Wait] = [:]
        var failure: (resource: String, at: Instant)?
    }

    /// An ordinary action takes a fraction of this, and a slow one at least twice as long.
    private static let tolerance = Duration.milliseconds(250)
    private static let changes = ["start", "stop", "promote", "demote"]

    private var controllers: [Int: Controller] = [:]
    private(set) var violations: [Violation] = []

    /// Checks what a node's resource manager has done about one event.
    mutating func saw(
        _ event: ResourceManagerNode.Event, _ effects: [ResourceManagerNode.Effect], on node: Int, at time: Instant
    ) {
        switch event {
        case .started, .messaging(.groupChanged): return controllers[node] = nil
        case .scheduleComputed(let id, .computed(let schedule)): plan(schedule.graph, id, on: node, at: time)
        default: break
        }
        var ended: String?
        for effect in effects {
            switch effect {
            case .publish(let event): note(event.kind, ended: &ended, on: node, at: time)
            case .arm(.action(let key), _): requested(key, after: ended, on: node, at: time)
            case .computeSchedule: replanned(after: ended, on: node, at: time)
            default: break
            }
        }
    }

    private mutating func plan(_ graph: TransitionGraph, _ id: ScheduleID, on node: Int, at time: Instant) {
        let former = controllers[node]?.waits ?? [:]
        var controller = Controller(transition: id.rawValue, failure: controllers[node]?.failure)
        // Under a limit, any action waits for any other.
        let isLimited =
            graph.settings.contains { $0.name == "batch-limit" && $0.value != "0" } || graph.actions.count > 50
        let ancestry = GraphAncestry(graph)
        for action in graph.actions where action.kind == .resource && !isLimited && ancestry.isFree(action.id) {
            guard Self.changes.contains(action.operation), let resource = action.resource else { continue }
            let subject = Subject(resource: resource.id, operation: action.operation, node: action.node ?? "")
            controller.free[action.id.rawValue] = subject
            controller.waits[subject] = former[subject].flatMap { $0.cause == nil ? nil : $0 } ?? Wait(since: time)
        }
        controllers[node] = controller
    }

    private mutating func note(_ event: ClusterEvent.Kind, ended: inout String?, on node: Int, at time: Instant) {
        switch event {
        case .resourceFailed(let resource, _, _):
            if controllers[node]?.failure == nil { controllers[node]?.failure = (resource, time) }
        case .actionFinished(let operation, let resource, let place, let code, _, _):
            for subject in Array(controllers[node]?.waits.keys ?? [:].keys)
            where Self.mayWait(subject, for: operation, of: resource) {
                controllers[node]?.waits[subject] = nil
            }
            // An unexpected result also ends the pause after repeated plans.
            if code == 0, Self.changes.contains(where: { operation == "\(resource)_\($0)_0" }) {
                ended = "\(operation) on \(place)"
            }
        default: break
        }
    }

    /// The rule for the simulated configuration, whose only orderings are `ConfigurationEdits.orderings`.
    private static func mayWait(_ subject: Subject, for operation: String, of resource: String) -> Bool {
        resource == subject.resource
            || resource == ConfigurationEdits.server && !operation.hasSuffix("_stop_0")
                && ConfigurationEdits.clients.contains(subject.resource) && subject.operation == "start"
    }

    private mutating func requested(_ transitionKey: String, after ended: String?, on node: Int, at time: Instant) {
        let fields = transitionKey.split(separator: ":")
        guard fields.count > 1, UInt64(fields[1]) == controllers[node]?.transition, let number = Int(fields[0]),
            let subject = controllers[node]?.free[number],
            let wait = controllers[node]?.waits.removeValue(forKey: subject), let cause = wait.cause ?? ended
        else { return }
        report("the \(subject.operation) of \(subject.resource) on \(subject.node)", cause, wait.since, at: time)
    }

    private mutating func replanned(after ended: String?, on node: Int, at time: Instant) {
        guard var controller = controllers[node] else { return }
        if let ended, let failure = controller.failure {
            report("the plan for the failure of \(failure.resource)", ended, failure.at, at: time)
        }
        controller.failure = nil
        controller.waits = ended == nil ? [:] : controller.waits.mapValues { Wait(since: $0.since, cause: ended) }
        controllers[node] = controller
    }

    private mutating func report(_ subject: String, _ cause: String, _ since: Instant, at time: Instant) {
        guard time - since > Self.tolerance else { return }
        let text = "\(subject) has waited \((time - since).milliseconds) ms for \(cause), which it is not ordered after"
        violations.append(Violation(.noNeedlessWaits, at: time, text))
    }
}
