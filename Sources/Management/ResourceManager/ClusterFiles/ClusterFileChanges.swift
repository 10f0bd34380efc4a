internal import APIMessages
import Basics

/// Coordinates changes to corosync.conf (node list, addresses, cluster name) and the authentication key on all nodes.
struct ClusterFileChanges: Sendable {
    /// How long a newly added node is assumed to be still starting. During this time, a further change to corosync.conf
    /// is rejected with "try again" instead of an error that the node is offline.
    private static let joinTimeout = Duration.seconds(30)

    /// Whether this node sends its packets without authentication.
    var lacksKey = false
    /// Tracks the members' responses to the change of corosync.conf or the key that this node is coordinating. `nil` if
    /// it is not coordinating one.
    private var vote: ClusterFileVote?
    private var lastNumber: UInt64 = 0
    /// The most recently added node, until it joins.
    private var added: (node: NodeID, at: Instant)?

    /// Starts a change of corosync.conf or the authentication key for a client, by asking all members to do a dry run
    /// of it.
    mutating func propose(
        _ change: ClusterFileChange, for client: RequestID, in cluster: ClusterView
    ) -> [ComponentEffect] {
        if let failure = objection(to: change, in: cluster) { return [.respond(client, .refused(failure))] }
        lastNumber += 1
        let order = ClusterFileRequest(
            change: change, asker: cluster.settings.node, number: lastNumber, isDryRun: true)
        vote = ClusterFileVote(order, for: client)
        return [.send(.changeFiles(order))]
    }

    /// Returns the reason why corosync.conf or the authentication key cannot be changed now, or `nil` if they can.
    ///
    /// All nodes must be online. An offline node would come back with the old node list or key, and would then disrupt
    /// the Totem ring or fail to join it.
    private func objection(to change: ClusterFileChange, in cluster: ClusterView) -> ClientFailure? {
        // After the removal, this node would start alone without asking the witness.
        if case .remove(let node) = change.step, let witness = cluster.witness, witness != .paired, !witness.isPeerDown
        {
            return ClientFailure(
                .unavailable,
                "cannot remove \(node.name), because it may still be running resources. If you have confirmed that it "
                    + "is powered off, run: crm node clearstate \(node.name)")
        }
        if case .remove(let node) = change.step {
            // The name comes from the client, but the ID decides which node is removed.
            do { try HoldingRules(cluster).checkRemoval(of: cluster.named(node.id)) } catch { return error }
        }
        guard cluster.isQuorate else {
            return ClientFailure(.unavailable, "cannot change corosync.conf or the key while the cluster has no quorum")
        }
        let missing = cluster.settings.nodes.filter { $0.id != change.node?.id && !cluster.isMember($0.id) }
        if let added, missing.map(\.id) == [added.node], cluster.now - added.at < Self.joinTimeout {
            return ClientFailure(.versionConflict, "\(missing[0].name) was just added: try again when it has joined")
        }
        if let first = missing.first {
            return ClientFailure(
                .unavailable,
                "\(missing.map(\.name).joined(separator: ", ")) \(missing.count == 1 ? "is" : "are") offline and would "
                    + "miss the change. Start all nodes first, or remove \(first.name) permanently with: "
                    + "crm cluster remove \(first.name)")
        }
        // A node that is shutting down leaves the process group before it leaves the ring.
        if case .remove(let node) = change.step, cluster.isMember(node.id) || cluster.witness == .paired {
            return ClientFailure(.invalid, "node \(node.name) is running: it must be stopped before it is removed")
        }
        guard vote != nil else { return nil }
        return ClientFailure(.versionConflict, "another change to corosync.conf or the key is in progress: try again")
    }

    /// Handles a request to change corosync.conf or the authentication key, which every member receives. Returns the
    /// effects that make the change on this node, or only test it if the request is a dry run.
    mutating func delivered(_ order: ClusterFileRequest, in cluster: ClusterView) -> [ComponentEffect] {
        if order == vote?.order { vote?.delivered(to: cluster.members.map(\.node)) }
        // The node may have joined since the proposal, and would continue as a cluster of its own.
        if case .remove(let node) = order.change.step, cluster.isMember(node.id) {
            return [
                .send(
                    .changedFiles(
                        order, refusal: "node \(node.name) has just joined: it must be stopped before it is removed"))
            ]
        }
        guard case .add(let node, _) = order.change.step, !order.isDryRun else {
            return [.emit(.changeFiles(order))]
        }
        added = (node.id, cluster.now)
        // A new node cannot be running resources, so it must not be fenced for never having been seen.
        return [.change(cluster.isSettledDC ? NodeStates.departed(node) : []), .emit(.changeFiles(order))]
    }

    mutating func answered(_ order: ClusterFileRequest, refusal: String?, by node: NamedNode) -> [ComponentEffect] {
        guard order == vote?.order else { return [] }
        let next = vote?.answered(refusal, by: node.id, named: node.name)
        return advance(to: next)
    }

    /// Ends the change that this node coordinates, because its request cannot be sent.
    mutating func abandon(because reason: String) -> [ComponentEffect] { advance(to: .refused(reason)) }

    mutating func membershipEstablished(_ change: DCElection.Establishment) -> [ComponentEffect] {
        if let node = added?.node, change.joined.contains(node) { added = nil }
        return change.lost.flatMap { node in
            let next = vote?.lost(node)
            return advance(to: next)
        }
    }

    private mutating func advance(to next: ClusterFileVote.Next?) -> [ComponentEffect] {
        guard let next, let client = vote?.client else { return [] }
        let response: ClientResponse
        switch next {
        case .waits: return []
        case .goOn(let order): return [.send(.changeFiles(order))]
        case .done: response = .done
        case .refused(let reason): response = .refused(ClientFailure(.failed, reason))
        }
        vote = nil
        return [.respond(client, response)]
    }
}
