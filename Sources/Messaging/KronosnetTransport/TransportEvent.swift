package import ClusterTypes

/// An event that a transport delivers on its owner's event loop.
package enum TransportEvent: Sendable, Equatable {
    /// A complete packet, authenticated if there is a key. Its content must still be validated.
    case packetReceived([UInt8])
    /// No more packets are waiting at the moment.
    case packetsPaused
    /// A node became reachable because its first link came up, or unreachable because it has been silent for too long.
    case reachabilityChanged(NodeID, isReachable: Bool)
    /// A link came up or went down. Any resulting reachability change was delivered first. libknet reports only a
    /// node's first and last link.
    case linkChanged
    /// A node's daemon is not running, according to ICMP "port unreachable" errors on every link. These errors are not
    /// authenticated and can be forged.
    case daemonMissing(NodeID)
    /// A configured node is using a different key or crypto settings. Reported at most once a minute.
    case packetsUnreadable(from: NodeID)
    /// The MTU changed. The value is the size in bytes of the largest packet that reaches every node without
    /// fragmentation.
    case mtuChanged(Int)
    case reported(LogLevel, String)
}
