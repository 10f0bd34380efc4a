internal import Basics
internal import CorosyncConf

/// Decides which half keeps quorum when a quorate partition splits evenly (`auto_tie_breaker`).
///
/// The tie breaker lets a half *keep* quorum, but never gain it. Only nodes that were in the quorate partition before
/// the split count. They must hold half of the votes and include the tie-breaker node. All members of that partition
/// choose the same tie-breaker node.
///
/// - Source: votequorum(5), auto_tie_breaker.
/// - Deviation: Corosync also counts nodes that did not come from the quorate partition, so after several membership
///   changes each half could find its own tie-breaker node.
struct TieBreaker: Sendable, Equatable {
    private let rule: QuorumSettings.TieBreaker
    /// The sorted members of this node's last quorate partition; empty if there has not been one.
    private(set) var quorateMembers: [NodeID] = []

    init(_ rule: QuorumSettings.TieBreaker) { self.rule = rule }

    var isOn: Bool { rule != .none }

    /// Records the members of the current quorate partition.
    mutating func becameQuorate(members: [NodeID]) { quorateMembers = members }

    /// The node whose partition keeps quorum in an even split.
    var node: NodeID? {
        switch rule {
        case .none: nil
        case .lowestNode: quorateMembers.first
        case .highestNode: quorateMembers.last
        case .listed(let nodes): nodes.first { quorateMembers.contains($0) }
        }
    }

    /// Returns whether `together`, the nodes that remain from the last quorate partition, includes the tie-breaker
    /// node.
    func keepsQuorum(_ together: [NodeID]) -> Bool { node.map { together.contains($0) } ?? false }
}
