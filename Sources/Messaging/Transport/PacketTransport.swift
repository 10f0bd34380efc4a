package import Basics
package import CorosyncConf

/// Carries Totem packets between nodes, encrypted if there is a key.
///
/// A transport runs on one event loop. It may lose packets, which Totem then retransmits.
package protocol PacketTransport: AnyObject {
    /// The current encryption settings or, during a key change, the new ones.
    var protection: TransportSettings.Protection? { get }

    /// Sends a Totem packet to another node, or to all nodes if `node` is `nil`.
    ///
    /// Writes the destination into the packet's header, as Corosync's transports do. The packet is dropped if it is
    /// shorter than a header or the send queue is full.
    func send(_ packet: [UInt8], to node: NodeID?)

    /// Sends a Totem packet that has been lost repeatedly to all nodes, in whatever other way may get it through.
    func retransmit(_ packet: [UInt8])

    /// Sets what this node's link report says about its part in the cluster; see `LinkReport`.
    func describeNode(isQuorate: Bool, resourceCount: Int)

    /// Pings a node at once. The next packet from that node causes the event `probeAnswered`.
    func probe(_ node: NodeID)

    /// Applies new settings for nodes, links, timers and limits. Unchanged links are not disturbed.
    ///
    /// A new key is at first accepted only for receiving. ``changeKeys(phase:)`` starts using it once every node has
    /// it.
    ///
    /// - Returns: the changes that failed. All others have been applied.
    func reconfigure(_ changed: TransportSettings) -> [TransportFailure]

    /// Advances a key change. Phase 1 encrypts with the new key, which every node must already have; phase 2 discards
    /// the old key.
    func changeKeys(phase: UInt32) throws(TransportFailure)

    /// Returns the status and counters of all links, sorted by node and link.
    func observeLinks() -> [LinkObservation]

    /// Returns the counters of the transport as a whole (what libknet calls the handle), with Corosync's key names.
    func observeHandle() -> [ConfigurationMap.Entry]

    /// Resets all counters.
    func resetCounters()

    /// Closes the transport. No events are delivered afterwards.
    func close()

    /// Like ``close()``, but may skip cleanup because the process is about to exit.
    func abandon()
}

extension PacketTransport {
    /// Does nothing, because libknet and plain UDP cannot send a ping on demand.
    package func probe(_ node: NodeID) {}

    package func retransmit(_ packet: [UInt8]) { send(packet, to: nil) }

    /// Does nothing, because libknet and plain UDP send no link reports.
    package func describeNode(isQuorate: Bool, resourceCount: Int) {}
}

/// Reads the destination node from a Totem packet's header.
///
/// Corosync 3 stores the destination in the packet, so the receiver checks it too. A destination of 0 means all nodes.
/// - Source: Corosync's `struct totem_message_header`, a packed struct.
package enum PacketTarget {
    package static let offset = 9
    package static let end = 13

    /// Returns whether the packet is addressed to this node.
    static func admits(_ packet: [UInt8], node: NodeID) -> Bool {
        guard packet.count >= end else { return false }
        let target = packet.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self) }
        return target == 0 || target == node.rawValue
    }
}

/// Passes a transport's events to its event handler. Events that arrive after the transport has closed are dropped.
package final class Receiver {
    package var isOpen = true
    private let receive: (TransportEvent) -> Void

    package init(_ receive: @escaping (TransportEvent) -> Void) { self.receive = receive }

    package func pass(_ event: TransportEvent) { if isOpen { receive(event) } }
}
