package import Basics

/// The reason why a node entered the gather phase to form a new ring.
package enum GatherReason: Sendable, Equatable, CustomStringConvertible {
    case started
    case tokenLost
    /// The token was lost, and all links to these nodes are down.
    case nodesUnreachable([NodeID])
    /// The token did not arrive within the shorter timeout that `heartbeat_failures_allowed` sets.
    case heartbeatMissed
    /// These nodes did not answer this node's join messages in time.
    case nodesSilent([NodeID])
    /// The node was suspected, and there is evidence that it is down.
    case failureProved(NodeID)
    case tokenLostWhileCommitting
    case tokenLostInRecovery
    case consensusTimedOut
    /// This node has been missing a message for `fail_recv_const` token rotations.
    case failedToReceive
    case foreignMessage(from: NodeID)
    case mergeDetected(from: NodeID)
    case joinReceived(from: NodeID)
    case joinReceivedWhileCommitting(from: NodeID)
    case joinReceivedInRecovery(from: NodeID)
    case nodeLeft(NodeID)
    /// An administrator requested a new ring.
    case requested

    package var description: String {
        switch self {
        case .started: "the node started"
        case .tokenLost: "the token was lost"
        case .nodesUnreachable(let nodes): "the token was lost and all links to \(Self.list(nodes)) are down"
        case .heartbeatMissed: "the heartbeat timeout (heartbeat_failures_allowed) expired"
        case .nodesSilent(let nodes): "no response from \(Self.list(nodes))"
        case .failureProved(let node): "a fence device confirmed that node \(node) is down"
        case .tokenLostWhileCommitting: "the token was lost while a ring was being committed"
        case .tokenLostInRecovery: "the token was lost during recovery"
        case .consensusTimedOut: "the consensus timeout expired"
        case .failedToReceive: "this node failed to receive messages"
        case .foreignMessage(let node): "node \(node) sent a message from another ring"
        case .mergeDetected(let node): "node \(node) announced another ring"
        case .joinReceived(let node): "node \(node) wants to form a new ring"
        case .joinReceivedWhileCommitting(let node):
            "node \(node) wants to form a new ring while one was being committed"
        case .joinReceivedInRecovery(let node): "node \(node) wants to form a new ring during recovery"
        case .nodeLeft(let node): "node \(node) left"
        case .requested: "an administrator requested it"
        }
    }

    private static func list(_ nodes: [NodeID]) -> String {
        (nodes.count == 1 ? "node " : "nodes ") + nodes.map(\.description).joined(separator: ", ")
    }
}

/// An event of the ring protocol that is written to the log.
package enum RingReport: Sendable, Equatable, CustomStringConvertible {
    case gathering(GatherReason)
    /// A new ring was installed. `departures` lists the nodes that left, each with the reason. `interruption` is how
    /// long there was no working ring.
    case ringInstalled(RingConfiguration, departures: [Departure], interruption: Duration)
    /// A malformed packet was dropped. This is reported at most once per second.
    case packetRejected(from: NodeID?, WireFailure)
    case retransmitRequested(count: Int)
    /// The token has not arrived within the time that `token_warning` sets, but is not considered lost yet. `by` is the
    /// time since it last arrived, and `limit` is the token timeout.
    case tokenLate(by: Duration, limit: Duration)
    /// The operating system did not run this process for the given time, so its information about the other nodes is
    /// out of date.
    case processPaused(Duration)

    package var description: String {
        switch self {
        case .gathering(let reason): "Forming a new ring: \(reason)"
        case .ringInstalled(let configuration, let departures, _):
            "Ring \(configuration.ring) installed, members: \(Self.list(configuration.members))"
                + (configuration.joined.isEmpty ? "" : ", joined: \(Self.list(configuration.joined))")
                + (departures.isEmpty
                    ? "" : ", left: \(departures.map(\.description).joined(separator: ", "))")
        case .packetRejected(let node, let failure):
            "Dropped a packet from \(node.map { "node \($0)" } ?? "an unknown node"): \(failure)"
        case .retransmitRequested(let count): "Requested retransmission of \(count) message\(count == 1 ? "" : "s")"
        case .tokenLate(let duration, let limit):
            "Token has not been received in \(duration.milliseconds) ms; the token timeout is \(limit.milliseconds) ms"
        case .processPaused(let duration):
            "The daemon was not scheduled for \(duration.milliseconds) ms; check the load on this node or its hypervisor"
        }
    }

    private static func list(_ nodes: [NodeID]) -> String { nodes.map(\.description).joined(separator: " ") }
}
