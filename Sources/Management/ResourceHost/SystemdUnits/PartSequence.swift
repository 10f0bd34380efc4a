internal import Agents

/// Extends a stop or a probe from a unit to its `UnitParts`, one at a time. The resource is stopped only if all
/// of them are. It does no I/O.
///
/// - Source: docs/reference/systemd-resources.md, "The parts of a unit".
struct PartSequence {
    private let whole: UnitOperation
    /// The operation that is in progress: first that on the whole, and then those on its parts.
    private(set) var operation: UnitOperation
    private var pending: [String] = []
    private var seen: Set<String>
    /// What to report if all parts turn out to be stopped.
    private var stopped: AgentOutcome?

    init(_ operation: UnitOperation) {
        (whole, self.operation, seen) = (operation, operation, [operation.unit])
    }

    var unit: String { operation.unit }

    /// Notes a state of the present unit. systemd forgets some parts once that has stopped, so every state counts.
    ///
    /// - Parameter isGranted: Returns whether the cluster runs a unit on this node.
    mutating func note(_ state: UnitState, isGranted: (String) -> Bool) {
        guard whole.endsLeftovers, [.stop, .probe, .stoppingProbe].contains(whole.kind) else { return }
        // It differs if the resource names an alias.
        seen.insert(state.id)
        pending += state.parts.filter { part in
            guard seen.insert(part).inserted else { return false }
            // A socket may have started the service of another resource again, after the cluster had stopped that.
            if whole.resourceUnits.contains(part) { return whole.kind == .stop && !isGranted(part) }
            // A socket or timer that is waiting is no copy of anything.
            return whole.kind != .probe || part.hasSuffix(".service") || part.hasSuffix(".target")
        }
    }

    /// Takes the outcome of `operation`. Returns that of the whole, or `nil` if `operation` is now that on the next part.
    mutating func conclude(_ outcome: AgentOutcome) -> AgentOutcome? {
        let expected: ResultCode = whole.kind == .stop ? .ok : .notRunning
        guard outcome.ending == .exited(expected.rawValue) else {
            guard unit != whole.unit, whole.kind != .stop, outcome.ending == .exited(0) else { return outcome }
            return UnitProcedure.outcome(.genericError, "\(whole.unit) is stopped, but its part \(unit) is running")
        }
        // The output of a stopping probe says that there was something to stop.
        if stopped?.output.isEmpty != false { stopped = outcome }
        guard !pending.isEmpty else { return stopped }
        operation.unit = pending.removeFirst()
        return nil
    }
}
