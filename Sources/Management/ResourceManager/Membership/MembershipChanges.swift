import Basics

/// The joins and departures that have not been published as cluster events yet.
struct MembershipChanges: Sendable {
    var joined: [NodeID] = []
    var lost: [NodeID] = []
    /// The DC before these changes, or `nil` if there was none.
    var previousDC: NodeID?
    /// The names of the members before these changes.
    var formerMembers: [String] = []

    mutating func add(_ establishment: DCElection.Establishment) {
        for node in establishment.joined where !joined.contains(node) { joined.append(node) }
        for node in establishment.lost where !lost.contains(node) { lost.append(node) }
        joined.sort()
        lost.sort()
    }
}
