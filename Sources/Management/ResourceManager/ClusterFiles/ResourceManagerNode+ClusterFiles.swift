internal import APIMessages
import ClusterTypes

// What all members have alike in their files, and change while they run: who the nodes are and where, the cluster's name, its key.
extension ResourceManagerNode {
    /// How long a node that was just taken in counts as on its way.
    private static let arrivalLimit = Duration.seconds(30)

    /// Asks the members for a change of their files. All must be there: one that comes back with another node list or key than the
    /// others have would disturb the ring, or never find it.
    mutating func propose(_ change: ClusterFileChange, for client: RequestID) throws(ClientFailure) {
        guard quorum?.isQuorate == true else {
            throw ClientFailure(.unavailable, "the cluster has no quorum: the files of its nodes cannot change now")
        }
        let present = roster.members.map(\.node)
        let missing = settings.nodes.filter { $0.id != change.node?.id && !present.contains($0.id) }
        if let newcomer, missing.map(\.id) == [newcomer.node], now - newcomer.since < Self.arrivalLimit {
            throw ClientFailure(.versionConflict, "\(missing[0].name) is about to join: try again when it has")
        }
        guard missing.isEmpty else {
            let names = missing.map(\.name)
            throw ClientFailure(
                .unavailable,
                "\(names.joined(separator: ", ")) cannot learn of it now, being off: start it first, or remove it for good: "
                    + "crm cluster remove \(names[0])")
        }
        if case .remove(let node) = change.step, present.contains(node.id) {
            throw ClientFailure(.invalid, "node \(node.name) runs: it must be stopped before it is removed")
        }
        guard clusterFileVote == nil else {
            throw ClientFailure(.versionConflict, "another such change is under way: try again")
        }
        lastClusterFileVote += 1
        let order = ClusterFileOrder(
            change: change, asker: settings.node, number: lastClusterFileVote, isRehearsal: true)
        clusterFileVote = ClusterFileVote(order, for: client)
        send(.changeFiles(order))
    }

    /// The order has come, to all members at the same place.
    mutating func obey(_ order: ClusterFileOrder) {
        if order == clusterFileVote?.order { clusterFileVote?.delivered(to: roster.members.map(\.node)) }
        if case .add(let node, _) = order.change.step, !order.isRehearsal {
            newcomer = (node.id, now)
            // It is new, and has nothing that could run: nobody must fence it because it was never seen.
            if isSettledController { self.change(NodeStates.departed(node)) }
        }
        emit(.changeFiles(order))
    }

    mutating func filesChanged(_ order: ClusterFileOrder, refusal: String?, at node: NodeID) {
        guard order == clusterFileVote?.order else { return }
        let name = name(of: node)
        advanceFileChange { $0.answered(refusal, by: node, named: name) }
    }

    mutating func advanceFileChange(_ step: (inout ClusterFileVote) -> ClusterFileVote.Next) {
        guard var vote = clusterFileVote else { return }
        let next = step(&vote)
        clusterFileVote = vote
        switch next {
        case .waits: return
        case .goOn(let order): return send(.changeFiles(order))
        case .done: emit(.respond(vote.client, .done))
        case .refused(let reason): emit(.respond(vote.client, .refused(ClientFailure(.failed, reason))))
        }
        clusterFileVote = nil
    }
}
