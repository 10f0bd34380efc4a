package import ClusterTypes

/// What a transport tells its owner, on the owner's event loop.
package enum TransportEvent: Sendable, Equatable {
    /// A whole packet, authenticated when there is a key; its content is still to be doubted.
    case packetReceived([UInt8])
    /// No further packet is there for now.
    case packetsPaused
    /// A node's first link came up, or nothing has been heard from it for as long as it may be silent.
    case reachabilityChanged(NodeID, isReachable: Bool)
    /// Links came up or went down; what it means for their node has been said before. Libknet tells of a node's first and last only.
    case linkChanged
    /// A node's machine answered on every link that no daemon listens there. Anybody can forge such an answer.
    case daemonMissing(NodeID)
    /// A configured node sends with another key or encryption; told at most once a minute.
    case packetsUnreadable(from: NodeID)
    /// The largest packet, in bytes, that travels unfragmented to every node.
    case mtuChanged(Int)
    case reported(LogLevel, String)
}
