internal import Basics

/// Checks that a CPG client is told whenever a member of its group drops out of the Totem ring, even if that member has
/// already rejoined.
struct DepartureChecker {
    private struct Client {
        /// The group membership last reported to the client.
        var members: [GroupMember] = []
        /// The group members whose node has left the Totem ring, but whose departure has not been reported to this
        /// client yet. Each value is the sequence number of the ring that formed without the member.
        var unnoticed: [GroupMember: UInt64] = [:]
    }

    private(set) var violations: [Violation] = []
    private var clients: [GroupMember: Client] = [:]

    /// Records that `node` is entering the new Totem ring `ring`, and has lost contact with `nodes`, which were in its
    /// previous ring.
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

    /// Checks that the clients on `node` have been notified of all departures up to and including `ring`. Call this
    /// when the node has finished synchronizing for that ring, even if a newer ring has already formed.
    mutating func synchronized(_ ring: RingID, on node: NodeID, at time: Instant) {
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
