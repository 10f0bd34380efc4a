package import ClusterTypes

/// An event that a transport delivers on its owner's event loop.
package enum TransportEvent: Sendable, Equatable {
    /// A complete packet, authenticated if there is a key. Its content must still be validated.
    case packetReceived([UInt8])
    /// No more packets are waiting at the moment.
    case packetsPaused
    /// A node's first link came up, or the node has been silent for longer than the limit.
    case reachabilityChanged(NodeID, isReachable: Bool)
    /// A link came up or went down. Any resulting reachability change was delivered first. libknet reports only a
    /// node's first and last link.
    case linkChanged
    /// A node reported on every link that no daemon is listening. These ICMP errors are not authenticated and can be
    /// forged.
    case daemonMissing(NodeID)
    /// A configured node is using a different key or crypto settings. Reported at most once a minute.
    case packetsUnreadable(from: NodeID)
    /// The size in bytes of the largest packet that reaches every node without fragmentation.
    case mtuChanged(Int)
    case reported(LogLevel, String)
}
