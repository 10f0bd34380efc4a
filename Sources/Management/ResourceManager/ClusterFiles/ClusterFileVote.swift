import Basics

/// Collects the members' answers to a change of corosync.conf or the key, on the node that requested it.
///
/// No member makes the change until all have confirmed that they can. Otherwise an unwritable file or a differing node
/// list on one node would leave nodes that cannot find each other.
struct ClusterFileVote: Sendable, Equatable {
    enum Next: Equatable {
        case waits
        /// The dry run succeeded on all members. The payload is the request to send next, which makes the real change.
        case goOn(ClusterFileRequest)
        case done
        case refused(String)
    }

    let client: RequestID
    private(set) var order: ClusterFileRequest
    /// The members that have not answered yet, or `nil` until the request has been delivered.
    private var awaited: Set<NodeID>?
    private var refusals: [String] = []

    init(_ order: ClusterFileRequest, for client: RequestID) {
        self.order = order
        self.client = client
    }

    /// Notes that the request has been delivered to these members.
    mutating func delivered(to members: [NodeID]) { awaited = Set(members) }

    mutating func answered(_ refusal: String?, by node: NodeID, named name: String) -> Next {
        if let refusal { refusals.append("\(name): \(refusal)") }
        return lost(node)
    }

    /// Stops waiting for a member that has answered or left, and returns the next step.
    mutating func lost(_ node: NodeID) -> Next {
        guard awaited?.remove(node) != nil, awaited?.isEmpty == true else { return .waits }
        awaited = nil
        guard refusals.isEmpty else { return .refused(refusals.joined(separator: "\n")) }
        guard order.isDryRun else { return .done }
        order.isDryRun = false
        return .goOn(order)
    }
}
