package import Basics
internal import CKronosnet
internal import Glibc
package import Linux

/// The knet transport based on libknet, for the features that the built-in one lacks: compression and SCTP.
///
/// libknet starts its own threads, which inherit the scheduling class of the thread that creates the transport. It may
/// lose packets, which Totem then retransmits.
package final class LibknetTransport: PacketTransport {
    /// The maximum number of packets to read in a row, after which the event loop gets to handle timers and other
    /// descriptors.
    private static let batchLimit = 64

    var settings: TransportSettings
    let loop: EventLoop
    let receiver: Receiver
    private let log: KronosnetLog
    private let relay: CallbackRelay
    let handle: KronosnetHandle
    private var complaints = LogRateLimiter()
    private var buffer = [UInt8](repeating: 0, count: TransportSettings.packetLimit)

    /// Opens all links and starts sending and receiving.
    ///
    /// - Parameter receive: called on `loop`, never from within this initializer.
    /// - Throws: if an address is in use, no address is local, or libknet rejects a setting.
    package init(
        _ settings: TransportSettings, loop: EventLoop, receive: @escaping (TransportEvent) -> Void
    ) throws(TransportFailure) {
        let settings = settings.withLossyPingTimeouts
        self.settings = settings
        self.loop = loop
        let receiver = Receiver(receive)
        self.receiver = receiver
        log = try KronosnetLog()
        relay = CallbackRelay(events: loop.makeMailbox { receiver.pass($0) })
        let node = try TransportSettings.knetHostID(settings.node)
        if !settings.peers.isEmpty { try settings.requireAnAddress() }
        // libknet can bind to an address that is missing, and uses it once it appears.
        for address in Set(settings.peers.flatMap { $0.links.map(\.local) }) where address.isLocal {
            try address.checkIsFree()
        }
        handle = try KronosnetHandle(node: node, log: log)
        try handle.configure(settings)
        try handle.notify(relay)
        try handle.openDataDescriptor()
        try handle.protect(settings.protection)
        if let compression = settings.compression { try handle.compress(compression) }
        try addNodes()
        try handle.forward(true)
        try watch()
    }

    deinit { close() }

    private func addNodes() throws(TransportFailure) {
        for peer in settings.peers {
            let number = try TransportSettings.knetHostID(peer.node)
            try handle.addNode(number, mode: settings.linkMode)
            for link in peer.links { try handle.addLink(link, to: number) }
        }
    }

    private func watch() throws(TransportFailure) {
        do {
            try loop.watch(handle.dataDescriptor, for: .readable) { [unowned self] _ in readPackets() }
            try loop.watch(log.readEnd, for: .readable) { [unowned self] _ in readLog() }
        } catch { throw TransportFailure(error.description) }
    }

    // MARK: Packets

    /// Sends a Totem packet to another node, or to all nodes if `node` is `nil`.
    ///
    /// Writes the destination into the packet's header, as Corosync's transports do. The packet is dropped if it is
    /// shorter than a header or the send queue is full.
    package func send(_ packet: [UInt8], to node: NodeID?) {
        let (start, end) = (PacketTarget.offset, PacketTarget.end)
        guard packet.count >= end, packet.count <= TransportSettings.packetLimit else { return }
        var target = node?.rawValue ?? 0
        // Ignore errors: if the queue is full, the packet is dropped.
        _ = packet.withUnsafeBytes { bytes in
            withUnsafeMutableBytes(of: &target) { target in
                var parts = [
                    iovec(iov_base: UnsafeMutableRawPointer(mutating: bytes.baseAddress), iov_len: start),
                    iovec(iov_base: target.baseAddress, iov_len: end - start),
                    iovec(
                        iov_base: UnsafeMutableRawPointer(mutating: bytes.baseAddress?.advanced(by: end)),
                        iov_len: bytes.count - end),
                ]
                return parts.withUnsafeMutableBufferPointer { parts in
                    var message = msghdr()
                    (message.msg_iov, message.msg_iovlen) = (parts.baseAddress, parts.count)
                    return sendmsg(handle.dataDescriptor, &message, Int32(MSG_NOSIGNAL))
                }
            }
        }
    }

    private func readPackets() {
        for _ in 0..<Self.batchLimit {
            let count = read(handle.dataDescriptor, &buffer, buffer.count)
            // Either no packets are left, or the descriptor was closed during shutdown.
            if count <= 0 { break }
            receiver.pass(.packetReceived(Array(buffer[..<count])))
        }
        receiver.pass(.packetsPaused)
    }

    private func readLog() {
        let now = Instant.now()
        for line in log.takeAll() where line.severity != .error || complaints.admits(line.text, at: now) {
            receiver.pass(.reported(line.severity, line.text))
        }
    }

    /// Flushes queued packets and closes the transport, which takes about two seconds. No events are delivered
    /// afterwards.
    package func close() {
        stopEvents()
        handle.close()
    }

    /// Like ``close()``, but leaves the links to be cleaned up when the process exits.
    ///
    /// This skips libknet's flush, which takes a second and a half. Packets that were already sent still reach the
    /// network a moment later.
    package func abandon() {
        stopEvents()
        handle.abandon()
    }

    private func stopEvents() {
        receiver.isOpen = false
        loop.unwatch(handle.dataDescriptor)
        loop.unwatch(log.readEnd)
    }
}

extension TransportSettings {
    /// A copy of these settings in which each link always uses its longer `lossyPingTimeout`, if it has one. Only a
    /// peer with a single link has one.
    ///
    /// Once a node's links are down, libknet drops all its traffic until it has answered several pings. With the normal
    /// ping timeout, even a pause shorter than the token timeout would thus exclude the node from the ring. With
    /// multiple links, the timeout stays short so that the next link takes over in time.
    var withLossyPingTimeouts: TransportSettings {
        var result = self
        for peer in peers.indices {
            for (link, each) in peers[peer].links.enumerated() {
                result.peers[peer].links[link].pingTimeout = each.lossyPingTimeout ?? each.pingTimeout
            }
        }
        return result
    }
}
