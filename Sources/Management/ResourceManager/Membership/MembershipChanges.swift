import ClusterTypes

/// The joins and departures that have not been processed yet. One instance collects those still to be published as
/// cluster events, and another collects those still to be written to the CIB.
struct MembershipChanges: Sendable {
    var joined: [NodeID] = []
    var lost: [NodeID] = []
    /// Whether this node has replaced its CIB with another node's copy. That copy may have outdated operation history
    /// for the members, so the DC must write their history again.
    var documentWasReplaced = false
    /// The DC before these changes, or `nil` if there was none.
    var previousDC: NodeID?
    /// The names of the members before these changes.
    var formerMembers: [String] = []

    mutating func add(earlier: Self) {
        add(DCElection.Establishment(members: [], joined: earlier.joined, lost: earlier.lost))
        documentWasReplaced = documentWasReplaced || earlier.documentWasReplaced
        previousDC = earlier.previousDC
    }

    mutating func add(_ establishment: DCElection.Establishment) {
        for node in establishment.joined where !joined.contains(node) { joined.append(node) }
        for node in establishment.lost where !lost.contains(node) { lost.append(node) }
        joined.sort()
        lost.sort()
    }
}
