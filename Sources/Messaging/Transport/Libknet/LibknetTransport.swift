package import Basics
internal import CKronosnet
package import CorosyncConf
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
    private let receiver: Receiver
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

// MARK: - Reconfiguring

// Reconfiguration at runtime.
extension LibknetTransport {
    /// Applies new settings for nodes, links, timers and limits. Unchanged links are not disturbed.
    ///
    /// A new key is at first accepted only for receiving. ``changeKeys(phase:)`` starts using it once every node has
    /// it.
    ///
    /// - Returns: the changes that failed. All others have been applied.
    package func reconfigure(_ changed: TransportSettings) -> [TransportFailure] {
        let changed = changed.withLossyPingTimeouts
        var failures: [TransportFailure] = []
        func attempt(_ body: () throws(TransportFailure) -> Void) {
            do { try body() } catch { failures.append(error) }
        }
        for peer in settings.peers where !changed.peers.contains(where: { $0.node == peer.node }) {
            attempt { () throws(TransportFailure) in
                try handle.removeNode(try TransportSettings.knetHostID(peer.node), links: peer.links.map(\.number))
            }
            receiver.pass(.reachabilityChanged(peer.node, isReachable: false))
            receiver.pass(.linkChanged)
        }
        attempt { () throws(TransportFailure) in try handle.configure(changed) }
        for peer in changed.peers {
            let known = settings.peers.first { $0.node == peer.node }
            attempt { () throws(TransportFailure) in
                let number = try TransportSettings.knetHostID(peer.node)
                if known == nil || changed.linkMode != settings.linkMode {
                    try handle.setNode(number, mode: changed.linkMode, isNew: known == nil)
                }
                try adjust(peer, known?.links ?? [], number)
            }
        }
        if changed.compression != settings.compression {
            attempt { () throws(TransportFailure) in
                try handle.compress(changed.compression ?? .init(model: "none", threshold: 0, level: 0))
            }
        }
        if changed.protection != settings.protection {
            attempt { () throws(TransportFailure) in try handle.stage(changed.protection) }
        }
        settings = changed
        return failures
    }

    /// The current encryption settings or, during a key change, the new ones.
    package var protection: TransportSettings.Protection? { settings.protection }

    private func adjust(
        _ peer: TransportSettings.Peer, _ known: [TransportSettings.Link], _ number: knet_node_id_t
    ) throws(TransportFailure) {
        for link in known where !peer.links.contains(where: { $0.number == link.number }) {
            handle.removeLink(UInt8(clamping: link.number), to: number)
        }
        for link in peer.links {
            let old = known.first { $0.number == link.number }
            if old == link { continue }
            if let old, old.local == link.local, old.remote == link.remote, old.protocolName == link.protocolName {
                try handle.tune(link, to: number)
                continue
            }
            if old != nil { handle.removeLink(UInt8(clamping: link.number), to: number) }
            if !isOpen(link.local), link.local.isLocal { try link.local.checkIsFree() }
            try handle.addLink(link, to: number)
        }
    }

    /// Returns whether this node is already listening on the address. Links to several nodes share one socket.
    private func isOpen(_ address: SocketAddress) -> Bool {
        settings.peers.contains { $0.links.contains { $0.local == address } }
    }

    /// Advances a key change. Phase 1 encrypts with the new key, which every node must already have; phase 2 discards
    /// the old key.
    package func changeKeys(phase: UInt32) throws(TransportFailure) { try handle.changeKeys(phase: phase) }
}

// MARK: - Statistics

extension LibknetTransport {
    /// Returns the status and counters of all links, sorted by node and link.
    package func observeLinks() -> [LinkObservation] {
        settings.peers.flatMap { peer in
            peer.links.compactMap { link in
                guard let host = knet_node_id_t(exactly: peer.node.rawValue),
                    let status = handle.rawStatus(of: UInt8(clamping: link.number), to: host)
                else { return nil }
                return LinkObservation(
                    node: peer.node, number: link.number, isEnabled: status.enabled == 1,
                    isConnected: status.connected == 1, mtu: status.mtu,
                    latency: .microseconds(Int64(status.stats.latency_ave)), source: link.local.addressBytes,
                    destination: link.remote.addressBytes, counters: Self.counters(status))
            }
        }
    }

    /// Returns libknet's node-wide counters under Corosync's key names.
    package func observeHandle() -> [ConfigurationMap.Entry] {
        guard let stats = handle.rawStatistics() else { return [] }
        func entry(_ key: String, _ value: UInt64) -> ConfigurationMap.Entry { .init(key: key, value: .uint64(value)) }
        return [
            entry("tx_uncompressed_packets", stats.tx_uncompressed_packets),
            entry("tx_compressed_packets", stats.tx_compressed_packets),
            entry("tx_compressed_original_bytes", stats.tx_compressed_original_bytes),
            entry("tx_compressed_size_bytes", stats.tx_compressed_size_bytes),
            entry("tx_compress_time_min", stats.tx_compress_time_min),
            entry("tx_compress_time_max", stats.tx_compress_time_max),
            entry("tx_compress_time_ave", stats.tx_compress_time_ave),
            entry("rx_compressed_packets", stats.rx_compressed_packets),
            entry("rx_compressed_original_bytes", stats.rx_compressed_original_bytes),
            entry("rx_compressed_size_bytes", stats.rx_compressed_size_bytes),
            entry("rx_compress_time_min", stats.rx_compress_time_min),
            entry("rx_compress_time_max", stats.rx_compress_time_max),
            entry("rx_compress_time_ave", stats.rx_compress_time_ave),
            entry("tx_crypt_time_min", stats.tx_crypt_time_min), entry("tx_crypt_time_max", stats.tx_crypt_time_max),
            entry("tx_crypt_time_ave", stats.tx_crypt_time_ave),
            entry("tx_crypt_byte_overhead", stats.tx_crypt_byte_overhead),
            entry("tx_crypt_packets", stats.tx_crypt_packets), entry("rx_crypt_time_min", stats.rx_crypt_time_min),
            entry("rx_crypt_time_max", stats.rx_crypt_time_max), entry("rx_crypt_time_ave", stats.rx_crypt_time_ave),
            entry("rx_crypt_packets", stats.rx_crypt_packets),
        ]
    }

    /// Resets libknet's counters.
    package func resetCounters() { handle.resetStatistics() }

    private static func counters(_ status: knet_link_status) -> [ConfigurationMap.Entry] {
        let stats = status.stats
        func wide(_ key: String, _ value: UInt64) -> ConfigurationMap.Entry { .init(key: key, value: .uint64(value)) }
        func count(_ key: String, _ value: UInt32) -> ConfigurationMap.Entry { .init(key: key, value: .uint32(value)) }
        return [
            .init(key: "enabled", value: .uint8(status.enabled)),
            .init(key: "connected", value: .uint8(status.connected)), count("mtu", status.mtu),
            wide("tx_data_packets", stats.tx_data_packets), wide("rx_data_packets", stats.rx_data_packets),
            wide("tx_data_bytes", stats.tx_data_bytes), wide("rx_data_bytes", stats.rx_data_bytes),
            wide("tx_ping_packets", stats.tx_ping_packets), wide("rx_ping_packets", stats.rx_ping_packets),
            wide("tx_ping_bytes", stats.tx_ping_bytes), wide("rx_ping_bytes", stats.rx_ping_bytes),
            wide("tx_pong_packets", stats.tx_pong_packets), wide("rx_pong_packets", stats.rx_pong_packets),
            wide("tx_pong_bytes", stats.tx_pong_bytes), wide("rx_pong_bytes", stats.rx_pong_bytes),
            wide("tx_pmtu_packets", stats.tx_pmtu_packets), wide("rx_pmtu_packets", stats.rx_pmtu_packets),
            wide("tx_pmtu_bytes", stats.tx_pmtu_bytes), wide("rx_pmtu_bytes", stats.rx_pmtu_bytes),
            wide("tx_total_packets", stats.tx_total_packets), wide("rx_total_packets", stats.rx_total_packets),
            wide("tx_total_bytes", stats.tx_total_bytes), wide("rx_total_bytes", stats.rx_total_bytes),
            wide("tx_total_errors", stats.tx_total_errors), wide("rx_total_retries", stats.tx_total_retries),
            count("tx_pmtu_errors", stats.tx_pmtu_errors), count("tx_pmtu_retries", stats.tx_pmtu_retries),
            count("tx_ping_errors", stats.tx_ping_errors), count("tx_ping_retries", stats.tx_ping_retries),
            count("tx_pong_errors", stats.tx_pong_errors), count("tx_pong_retries", stats.tx_pong_retries),
            count("tx_data_errors", stats.tx_data_errors), count("tx_data_retries", stats.tx_data_retries),
            count("latency_min", stats.latency_min), count("latency_max", stats.latency_max),
            count("latency_ave", stats.latency_ave), count("latency_samples", stats.latency_samples),
            count("down_count", stats.down_count), count("up_count", stats.up_count),
        ]
    }
}

extension KronosnetHandle {
    func rawStatus(of link: UInt8, to node: knet_node_id_t) -> knet_link_status? {
        var status = knet_link_status()
        let size = MemoryLayout<knet_link_status>.size
        return knet_link_get_status(handle, node, link, &status, size) == 0 ? status : nil
    }

    func rawStatistics() -> knet_handle_stats? {
        var stats = knet_handle_stats()
        return knet_handle_get_stats(handle, &stats, MemoryLayout<knet_handle_stats>.size) == 0 ? stats : nil
    }

    func resetStatistics() { _ = knet_handle_clear_stats(handle, Int32(KNET_CLEARSTATS_HANDLE_AND_LINK)) }
}
