import CIB
import Replication
import XMLTree

/// Gives every member the DC's `ControllerFacts`, so that a tool gets the same answers on any node. A member's own facts can differ,
/// as when it has joined during a restart backoff. No decision of the cluster depends on this copy.
struct SharedFacts: Sendable {
    private static let firstVersion: ProtocolVersion = 5

    private var sent: ControllerFacts?
    private var received: ControllerFacts?

    mutating func groupChanged() { self = SharedFacts() }

    /// On the DC, sends its facts unless the members have them already.
    mutating func share(_ facts: ControllerFacts, version: ProtocolVersion?) -> [ComponentEffect] {
        guard let version, version >= Self.firstVersion, facts != sent else { return [] }
        sent = facts
        return [.send(.facts(facts.element))]
    }

    mutating func delivered(_ element: XMLElement) { received = ControllerFacts(element) }

    /// Returns the DC's facts with this node's clock, or this node's own for as long as the DC has sent none.
    func current(own: ControllerFacts, isDC: Bool) -> ControllerFacts {
        guard !isDC, var facts = received else { return own }
        facts.clockDifferences = own.clockDifferences
        return facts
    }
}
