package import Basics
package import CorosyncConf
internal import Glibc
internal import Kronosnet
package import Linux

/// Sends Totem packets as plain UDP datagrams, as Corosync does with `transport: udpu` (unicast) and `transport: udp`
/// (multicast or broadcast).
///
/// There is one link, no encryption and no reachability reporting, so only Totem's timeouts detect failed nodes.
///
/// - Source: corosync.conf(5); the packets that corosync 3.1.7 sends.
package final class DatagramTransport: PacketTransport {
    /// The maximum number of consecutive receive calls on a socket, after which the event loop gets to handle timers
    /// and other descriptors.
    private static let batchLimit = 8

    private var settings: TransportSettings
    private let loop: EventLoop
    private let receiver: Receiver
    private let own: DatagramSocket
    /// The socket that receives multicast or broadcast packets.
    private let shared: DatagramSocket?
    private let arrivals = ReceiveBuffers()
    private var complaints = LogRateLimiter()
    private var traffic: [NodeID: Traffic] = [:]

    private struct Traffic {
        var sent = 0
        var received = 0
        var sentBytes = 0
        var receivedBytes = 0
    }

    /// Opens this node's socket and starts receiving.
    ///
    /// - Parameter receive: called on `loop`, never from within this initializer.
    /// - Throws: if an address is in use or not local.
    package init(
        _ settings: TransportSettings, loop: EventLoop, receive: @escaping (TransportEvent) -> Void
    ) throws(TransportFailure) {
        guard let address = settings.ownAddresses[0] else {
            throw TransportFailure("this node has no ring0_addr, which the udp and udpu transports require")
        }
        self.settings = settings
        self.loop = loop
        receiver = Receiver(receive)
        own = try DatagramSocket(address)
        own.allowFragments()
        if let group = settings.datagrams?.shared {
            shared = try DatagramSocket(group)
            try own.enableMulticast(hops: settings.datagrams?.hops ?? 1)
            try shared?.join(group, at: address)
        } else {
            shared = nil
        }
        for socket in [own, shared].compactMap({ $0 }) {
            do { try watch(socket, for: .readable) } catch { throw TransportFailure(error.description) }
        }
    }

    deinit { close() }

    package var protection: TransportSettings.Protection? { nil }

    private func watch(_ socket: DatagramSocket, for readiness: Readiness) throws(SystemCallFailure) {
        try loop.watch(socket.descriptor, for: readiness) { [unowned self] ready in
            // ICMP errors prove nothing, because a firewall can send them too.
            if ready.isHungUp { _ = socket.takeErrors() }
            if ready.canWrite {
                socket.sendWaiting()
                if !socket.isWaiting { try? watch(socket, for: .readable) }
            }
            if ready.canRead { readPackets(from: socket) }
        }
    }

    // MARK: Sending

    package func send(_ packet: [UInt8], to node: NodeID?) {
        guard receiver.isOpen, !packet.isEmpty else { return }
        if node == nil, let group = settings.datagrams?.shared {
            transmit(packet, to: group)
            return
        }
        for peer in settings.peers where node == nil || peer.node == node {
            guard let link = peer.links.first else { continue }
            transmit(packet, to: link.remote)
            traffic[peer.node, default: Traffic()].sent += 1
            traffic[peer.node, default: Traffic()].sentBytes += packet.count
        }
    }

    /// Sends a packet. Send errors are treated as packet loss.
    private func transmit(_ packet: [UInt8], to destination: SocketAddress) {
        let outcome = packet.withUnsafeBytes { own.send($0, segment: packet.count, to: destination) }
        if outcome == .queued { try? watch(own, for: [.readable, .writable]) }
    }

    // MARK: Receiving

    private func readPackets(from socket: DatagramSocket) {
        for _ in 0..<Self.batchLimit {
            let isMore = arrivals.receive(from: socket) { [unowned self] group in process(group) }
            if !isMore { break }
        }
        receiver.pass(.packetsPaused)
    }

    private func process(_ group: ReceiveBuffers.Group) {
        let source = SocketAddress(group.source).addressBytes
        if source == own.local.addressBytes { return }  // This node's own multicast.
        let peer = settings.peers.first { $0.links.first?.remote.addressBytes == source }
        guard peer != nil || !settings.blocksUnlistedAddresses else {
            let text = "Packet rejected from \(Endpoint(group.source)): the address is not in the nodelist"
            if complaints.admits(text, at: .now()) { receiver.pass(.reported(.warning, text)) }
            return
        }
        group.forEach { datagram in
            if let peer {
                traffic[peer.node, default: Traffic()].received += 1
                traffic[peer.node, default: Traffic()].receivedBytes += datagram.count
            }
            receiver.pass(.packetReceived(Array(datagram)))
        }
    }

    // MARK: Changes

    package func reconfigure(_ changed: TransportSettings) -> [TransportFailure] {
        var changed = changed
        var failures: [TransportFailure] = []
        if changed.ownAddresses[0] != settings.ownAddresses[0] {
            failures.append(
                TransportFailure("with transport udp or udpu, changing this node's address or port requires a restart"))
            changed.ownAddresses = settings.ownAddresses
        }
        settings = changed
        return failures
    }

    package func changeKeys(phase: UInt32) {}

    // MARK: Statistics

    /// Reports every link as connected, because this transport does not track reachability.
    package func observeLinks() -> [LinkObservation] {
        settings.peers.compactMap { peer in
            guard let link = peer.links.first else { return nil }
            let counted = traffic[peer.node] ?? Traffic()
            let counters: [(String, Int)] = [
                ("tx_data_packets", counted.sent), ("rx_data_packets", counted.received),
                ("tx_data_bytes", counted.sentBytes), ("rx_data_bytes", counted.receivedBytes),
            ]
            return LinkObservation(
                node: peer.node, number: 0, isEnabled: true, isConnected: true, mtu: 1500, latency: .zero,
                source: link.local.addressBytes, destination: link.remote.addressBytes,
                counters: counters.map { .init(key: $0.0, value: .uint64(UInt64(clamping: $0.1))) })
        }
    }

    package func observeHandle() -> [ConfigurationMap.Entry] { [] }

    package func resetCounters() { traffic = [:] }

    // MARK: Closing

    package func close() {
        guard receiver.isOpen else { return }
        receiver.isOpen = false
        own.sendWaiting()
        for socket in [own, shared].compactMap({ $0 }) { loop.unwatch(socket.descriptor) }
    }

    package func abandon() { close() }
}
