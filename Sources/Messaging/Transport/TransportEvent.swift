package import Basics

/// An event that a transport delivers on its owner's event loop.
package enum TransportEvent: Sendable, Equatable {
    /// A complete packet, authenticated if there is a key. Its content must still be validated.
    case packetReceived([UInt8])
    /// The transport has delivered a batch of received packets, and there are no more for the moment.
    case packetsPaused
    /// A node became reachable because its first link came up, or unreachable because it has been silent for too long.
    case reachabilityChanged(NodeID, isReachable: Bool)
    /// A link came up or went down. If that changed a node's reachability, `reachabilityChanged` precedes this event.
    /// With libknet, this event occurs only when a node's first link comes up or its last link goes down.
    case linkChanged
    /// A packet has arrived from a node that was probed.
    case probeAnswered(NodeID)
    /// Packets from this node cannot be decrypted, because it uses a different key or different crypto settings. This
    /// is reported at most once a minute.
    case packetsUnreadable(from: NodeID)
    /// The MTU changed. The value is the size in bytes of the largest packet that reaches every node without
    /// fragmentation.
    case mtuChanged(Int)
    case matrixChanged(LinkMatrix)
    case connectivityChanged(Connectivity)
    case reported(LogLevel, String)
}
