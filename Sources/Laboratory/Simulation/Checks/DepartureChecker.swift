internal import ClusterTypes

/// Checks that a client is notified when members of its group leave the ring, even if they have already rejoined.
struct DepartureChecker {
    private struct Client {
        /// The group membership last reported to the client.
        var members: [GroupMember] = []
        /// Members that have left the ring since the last synchronisation but have not been reported as having left.
        /// Each value is the sequence number of the ring that formed without the member.
        var unnoticed: [GroupMember: UInt64] = [:]
    }

    private(set) var violations: [Violation] = []
    private var clients: [GroupMember: Client] = [:]

    /// Records the members of a node's ring that did not move to the next ring with it.
    mutating func lost(_ nodes: [NodeID], goingInto ring: RingID, on node: NodeID) {
        for (member, client) in clients where member.node == node {
            for other in client.members where nodes.contains(other.node) {
                clients[member]?.unnoticed[other] = ring.sequence
            }
        }
    }

    mutating func changed(_ configuration: GroupConfiguration, for client: GroupMember) {
        guard configuration.members.contains(client) else { return clientLeft(client) }
        clients[client, default: Client()].members = configuration.members
        for change in configuration.left { clients[client]?.unnoticed[change.member] = nil }
    }

    /// Checks a node's clients once all changes for this ring have been reported to them. The next ring may already
    /// have formed.
    mutating func synchronised(_ ring: RingID, on node: NodeID, at time: Instant) {
        for (member, client) in clients.sorted(by: { $0.key < $1.key }) where member.node == node {
            let missed = client.unnoticed.filter { $0.value <= ring.sequence }.keys.sorted()
            guard !missed.isEmpty else { continue }
            let names = missed.map(\.description).joined(separator: ", ")
            violations.append(
                .init(.noticedAbsence, at: time, "\(member) was not notified that \(names) left the ring"))
            for other in missed { clients[member]?.unnoticed[other] = nil }
        }
    }

    mutating func clientLeft(_ client: GroupMember) { clients[client] = nil }
}
