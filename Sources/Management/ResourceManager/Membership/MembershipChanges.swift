import ClusterTypes

/// The membership changes that have accumulated since they were last published, or last recorded by the DC.
struct MembershipChanges: Sendable {
    var joined: [NodeID] = []
    var lost: [NodeID] = []
    /// The nodes that were lost with actions in flight and have not rejoined.
    var interrupted: [NodeID] = []
    /// Whether the local CIB was replaced by another node's, whose operation history for the members may be outdated.
    var documentWasReplaced = false
    /// The DC before these changes, or `nil` if there was none.
    var previousDC: NodeID?
    /// The names of the members before these changes.
    var formerMembers: [String] = []

    mutating func add(_ establishment: DCElection.Establishment) {
        for node in establishment.joined where !joined.contains(node) { joined.append(node) }
        for node in establishment.lost where !lost.contains(node) { lost.append(node) }
        for node in establishment.joined { interrupted.removeAll { $0 == node } }
        joined.sort()
        lost.sort()
    }
}
