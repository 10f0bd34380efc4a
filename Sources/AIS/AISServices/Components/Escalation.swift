internal import Basics

/// How many recoveries of one kind may happen within a probation period, which starts with the first of them.
package struct EscalationLimit: Sendable, Equatable {
    package var count: UInt32
    package var probation: Duration

    /// The default is no limit.
    package init(count: UInt32 = .max, probation: Duration = .zero) {
        self.count = count
        self.probation = probation
    }
}

/// Counts the recoveries on a node, and chooses a more drastic one when a milder one has not helped.
///
/// - Source: SA Forum, "Availability Management Framework" B.01.01, section "Recovery Escalation Policy".
struct Escalation: Sendable {
    enum Scope: String, Sendable {
        case componentRestart = "component restart"
        case unitRestart = "service unit restart"
        case componentFailover = "component failover"
        case unitFailover = "service unit failover"
        case nodeFailover = "node failover"

        var isFailover: Bool { self != .componentRestart && self != .unitRestart }
        var restartsUnit: Bool { self != .componentRestart && self != .componentFailover }
    }

    private enum Counter: Hashable {
        case componentRestarts(unit: AISName)
        case unitRestarts(unit: AISName)
        case failovers
    }

    private var periods: [Counter: (count: UInt32, end: Instant)] = [:]

    /// Counts a failure, and returns how to recover from it.
    ///
    /// - Parameter isActive: Whether the component's service unit has a workload that could fail over.
    mutating func scope(of recovery: Recovery, for failed: ComponentDefinition, isActive: Bool, now: Instant) -> Scope {
        periods = periods.filter { $0.value.end > now }
        guard recovery <= .componentFailover else { return .nodeFailover }
        if recovery < .componentFailover {
            if allows(.componentRestarts(unit: failed.unit), failed.componentRestarts, now) { return .componentRestart }
            if allows(.unitRestarts(unit: failed.unit), failed.unitRestarts, now) { return .unitRestart }
        }
        if isActive, !allows(.failovers, failed.unitFailovers, now) { return .nodeFailover }
        return recovery == .componentFailover ? .componentFailover : .unitFailover
    }

    /// Counts a recovery if it is within its limit. Otherwise, the count starts again.
    private mutating func allows(_ counter: Counter, _ limit: EscalationLimit, _ now: Instant) -> Bool {
        let (count, end) = periods.removeValue(forKey: counter) ?? (0, now + limit.probation)
        guard count < limit.count else { return false }
        if periods.count <= 2 * ComponentLimits.components { periods[counter] = (count + 1, end) }
        return true
    }
}
