/// The condition of the network between all nodes, as far as one node knows it.
///
/// Each node measures its own links and sends the result to the others, whether or not they are in a ring. A node that
/// runs Corosync sends no report, so it appears only in the reports of other nodes.
///
/// - Source: link-state routing, as in Alfatafta et al., "Toward a Generic Fault Tolerance Technique for Partial Network
///   Partitioning", OSDI 2020.
package struct LinkMatrix: Sendable, Equatable {
    /// The latest report of each node, including this one. The report of a node that has fallen silent is dropped.
    package var reports: [NodeID: LinkReport]

    package init(reports: [NodeID: LinkReport] = [:]) { self.reports = reports }

    /// Returns what `node` has measured about its path to `peer`, or `nil` if that is unknown.
    package func path(from node: NodeID, to peer: NodeID) -> PathReading? { reports[node]?.path(to: peer) }
}

/// One node's row of the ``LinkMatrix``.
package struct LinkReport: Sendable, Equatable {
    /// The path to each other configured node, in ascending order of their IDs.
    package var paths: [PathReading]
    /// Whether the node's ring has quorum.
    package var isQuorate: Bool
    /// The number of resources that would have to move if the node left.
    package var resourceCount: Int

    package init(paths: [PathReading], isQuorate: Bool = false, resourceCount: Int = 0) {
        self.paths = paths
        self.isQuorate = isQuorate
        self.resourceCount = resourceCount
    }

    package func path(to peer: NodeID) -> PathReading? { paths.first { $0.peer == peer } }
}

/// The ways in which one node reaches another.
package struct PathReading: Sendable, Equatable {
    package var peer: NodeID
    /// The direct links, in ascending order of their numbers.
    package var links: [LinkReading]
    /// The node that relays the traffic because no direct link is good; `nil` if there is none.
    package var relay: NodeID?
    /// Whether the peer can report its links, relay packets and be reached through a relay. That is unknown, and so
    /// false, until it has answered a ping.
    package var peerCanRelay: Bool
    /// Whether the same links have been up or down, with the same relay, for at least two seconds. Until then, a fault
    /// may only mean that a node is starting, stopping or paused.
    package var isSteady: Bool

    package init(
        peer: NodeID, links: [LinkReading], relay: NodeID? = nil, peerCanRelay: Bool = true, isSteady: Bool = true
    ) {
        self.peer = peer
        self.links = links
        self.relay = relay
        self.peerCanRelay = peerCanRelay
        self.isSteady = isSteady
    }

    /// Whether the peer answers on at least one link.
    package var isDirect: Bool { links.contains { $0.state != .down } }

    /// Whether the peer answers, directly or through a relay.
    package var works: Bool { relay != nil || isDirect }
}

/// One link, as measured by the node at one end.
package struct LinkReading: Sendable, Equatable {
    package enum State: UInt8, Sendable {
        case up
        /// The link answers, but is avoided if possible, because it loses packets or has failed recently.
        case held
        /// Pings are not answered. The fault may be in either direction; see `hearsPeer`.
        case down
    }

    /// The link number, from 0 to 7.
    package var number: UInt8
    package var state: State
    /// Whether the link carries data.
    package var isInUse = false
    /// Whether packets from the peer arrive. If they do on a link that is down, only the outbound direction is broken.
    package var hearsPeer = false
    /// Whether so many pings or their answers are lost that the link is avoided.
    package var isLossy = false
    /// The share of recent pings that did not reach the peer, from 0 to 100.
    package var lossPercent: UInt8 = 0
    /// The recent round-trip time; zero while it is unknown.
    package var roundTrip = Duration.zero
    /// The largest IP packet that reaches the peer, in bytes; 0 while it is unknown.
    package var mtu = 0
    /// The largest IP packet that the kernel sends to the peer, in bytes; 0 while it is unknown. If this exceeds `mtu`,
    /// something on the path drops large packets without reporting it.
    package var interfaceMTU = 0
    /// How often the link has failed and recovered while the peer was running. The count starts again after ten minutes
    /// without a failure.
    package var recentFailures: UInt8 = 0

    package init(number: UInt8, state: State) {
        self.number = number
        self.state = state
    }

    /// Whether the path silently drops packets that the interface allows.
    package var dropsLargePackets: Bool { mtu > 0 && mtu < interfaceMTU }
}

/// What the link matrix means for the membership protocol.
package struct Connectivity: Sendable, Equatable {
    /// The other nodes that report their links, in ascending order. They run Lockstep.
    package var reporting: [NodeID]
    /// Those among them that should not be in a ring with this node, because not all members could reach each other.
    package var avoided: [NodeID]

    package init(reporting: [NodeID] = [], avoided: [NodeID] = []) {
        self.reporting = reporting
        self.avoided = avoided
    }
}
