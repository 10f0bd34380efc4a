package import Basics
package import CorosyncConf
internal import Glibc
internal import Kronosnet
package import Linux

/// The built-in knet transport, which runs the ``Kronosnet`` protocol over UDP sockets on one event loop.
///
/// Packets are encrypted and sent on the calling thread, without blocking. Each packet is encrypted once for all
/// destinations, and all its fragments are sent in one system call.
package final class KronosnetTransport: PacketTransport {
    /// The maximum number of consecutive receive calls on a socket, after which the event loop gets to handle timers
    /// and other descriptors.
    private static let batchLimit = 8

    var settings: TransportSettings
    let loop: EventLoop
    let receiver: Receiver
    private var engine: KronosnetProtocol
    private var keyring: Keyring
    var statistics = CryptoStatistics()
    /// One socket per local address, keyed by the address bytes.
    private var sockets: [[UInt8]: DatagramSocket] = [:]
    /// The socket and remote address of each link. The two indices are the `peer` and `link` of a
    /// `KronosnetProtocol.LinkIndex`.
    var routes: [[Route]] = []
    /// The peers' IP addresses from the nodelist. With `block_unlisted_ips`, packets from any other address are
    /// dropped.
    private var listedAddresses: Set<Endpoint> = []
    private var complaints = LogRateLimiter()
    private let fragments = FragmentBuffer()
    private let arrivals = ReceiveBuffers()
    private let opened = UnsafeMutableRawBufferPointer.allocate(byteCount: 65536, alignment: 64)
    private var effects: [KronosnetProtocol.Effect] = []
    private var spare: [KronosnetProtocol.Effect] = []
    private var wake: (timer: TimerID, deadline: Instant)?

    struct Route {
        var socket: DatagramSocket
        var remote: SocketAddress
    }

    /// Opens all links and starts sending and receiving.
    ///
    /// - Parameter receive: called on `loop`, never from within this initializer.
    /// - Throws: if an address is in use, no address is local, or the settings require libknet.
    package init(
        _ settings: TransportSettings, loop: EventLoop, receive: @escaping (TransportEvent) -> Void
    ) throws(TransportFailure) {
        guard settings.isForKronosnetTransport else {
            throw TransportFailure("the built-in knet transport requires 'transport: knet' without compression or SCTP")
        }
        self.settings = settings
        self.loop = loop
        receiver = Receiver(receive)
        keyring = try Keyring(settings.protection)
        engine = KronosnetProtocol(
            try settings.protocolSettings(keyring.cryptoOverhead), lap: .random(in: .min ... .max), now: .now())
        if !settings.peers.isEmpty { try settings.requireAnAddress() }
        for link in settings.peers.flatMap(\.links) { _ = try socket(at: link.local) }
        updateRoutes()
        scheduleWakeUp()
    }

    deinit {
        close()
        opened.deallocate()
    }

    package var protection: TransportSettings.Protection? { settings.protection }

    // MARK: Sockets

    /// Returns the socket for a local address, opening it on first use.
    func socket(at local: SocketAddress) throws(TransportFailure) -> DatagramSocket {
        if let known = sockets[local.bytes] { return known }
        let socket = try DatagramSocket(local, waitsForAddress: true)
        do { try watch(socket, for: .readable) } catch { throw TransportFailure(error.description) }
        socket.mark(settings.dscp)
        sockets[local.bytes] = socket
        return socket
    }

    private func watch(_ socket: DatagramSocket, for readiness: Readiness) throws(SystemCallFailure) {
        try loop.watch(socket.descriptor, for: readiness) { [unowned self] ready in
            if ready.isHungUp { takeErrors(of: socket) }
            if ready.canWrite { sendWaiting(on: socket) }
            // Reading also clears a pending error that was not in the error queue.
            if ready.canRead { readPackets(from: socket) }
        }
    }

    /// Rebuilds the routes and the allowed addresses from the settings. Every link must already have a socket.
    private func updateRoutes() {
        routes = settings.peers.map { peer in
            peer.links.compactMap { link in
                sockets[link.local.bytes].map { Route(socket: $0, remote: link.remote) }
            }
        }
        listedAddresses = Set(settings.peers.flatMap(\.links).map(\.remote.endpoint.host))
    }

    // MARK: Sending

    package func send(_ packet: [UInt8], to node: NodeID?) { send(packet, to: node, .init(of: packet)) }

    package func retransmit(_ packet: [UInt8]) { send(packet, to: nil, .retransmission) }

    private func send(_ packet: [UInt8], to node: NodeID?, _ urgency: KronosnetProtocol.Urgency) {
        guard packet.count >= PacketTarget.end, packet.count <= TransportSettings.packetLimit else { return }
        let now = Instant.now()
        if let dispatch = engine.dispatch(of: packet.count, to: node, urgency: urgency, now: now, into: &effects) {
            var failures: [(KronosnetProtocol.LinkIndex, DatagramSocket.Outcome)] = []
            func send(over links: [KronosnetProtocol.LinkIndex], prefix: [UInt8], since start: Instant) {
                let cut = packet.withUnsafeBytes {
                    fragments.cut($0, for: node?.rawValue ?? 0, as: dispatch, prefix: prefix, sealedBy: keyring.active)
                }
                guard let cut else { return }
                if keyring.active != nil {
                    statistics.sealed.add(.now() - start, packets: cut.count)
                    statistics.overhead &+= UInt64(cut.overhead)
                }
                for index in links {
                    guard let route = route(index) else { continue }
                    let outcome = route.socket.send(cut.bytes, segment: cut.segment, to: route.remote)
                    engine.sent(packets: cut.count, bytes: cut.bytes.count, over: index)
                    if outcome != .sent { failures.append((index, outcome)) }
                }
            }
            if !dispatch.links.isEmpty { send(over: dispatch.links, prefix: [], since: now) }
            for detour in dispatch.detours { send(over: [detour.link], prefix: detour.prefix, since: .now()) }
            // Handle failures only after all sends, because handling them may encrypt other packets into the fragment
            // buffer.
            for (index, outcome) in failures { route(index).map { note(outcome, of: nil, over: index, $0) } }
        }
        perform()
        if urgency != .normal { scheduleWakeUp() }
    }

    package func probe(_ node: NodeID) {
        engine.probe(node, now: .now(), into: &effects)
        perform()
        scheduleWakeUp()
    }

    package func describeNode(isQuorate: Bool, resourceCount: Int) {
        engine.describeNode(isQuorate: isQuorate, resourceCount: resourceCount, now: .now())
        scheduleWakeUp()
    }

    private func forward(_ datagram: [UInt8], over index: KronosnetProtocol.LinkIndex) {
        guard let route = route(index) else { return }
        let outcome = datagram.withUnsafeBytes { route.socket.send($0, segment: $0.count, to: route.remote) }
        // The origin sizes its packets by this node's report. One that is too large says nothing new about the link.
        if outcome != .tooLarge { note(outcome, of: .data, over: index, route) }
    }

    private func transmit(_ packet: [UInt8], _ kind: ControlKind, over index: KronosnetProtocol.LinkIndex) {
        guard let route = route(index), let sealed = fragments.seal(packet, by: keyring.active) else { return }
        if keyring.active != nil { statistics.sealed.add(nil) }
        note(route.socket.send(sealed, segment: sealed.count, to: route.remote), of: kind, over: index, route)
    }

    private func route(_ index: KronosnetProtocol.LinkIndex) -> Route? {
        guard routes.indices.contains(index.peer), routes[index.peer].indices.contains(index.link) else { return nil }
        return routes[index.peer][index.link]
    }

    private func note(
        _ outcome: DatagramSocket.Outcome, of kind: ControlKind?, over index: KronosnetProtocol.LinkIndex,
        _ route: Route
    ) {
        switch outcome {
        case .sent: break
        case .queued: try? watch(route.socket, for: [.readable, .writable])
        case .tooLarge:
            let limit = takeErrors(of: route.socket)
            engine.tooLarge(over: index, limit: limit, now: .now(), into: &effects)
            perform()
        case .failed: engine.failed(kind, over: index)
        }
    }

    private func sendWaiting(on socket: DatagramSocket) {
        socket.sendWaiting()
        if !socket.isWaiting { try? watch(socket, for: .readable) }
    }

    // MARK: Receiving

    private func readPackets(from socket: DatagramSocket) {
        for _ in 0..<Self.batchLimit where !readOnce(from: socket) { break }
        receiver.pass(.packetsPaused)
    }

    /// Receives and processes one batch of datagrams. Returns whether more may be waiting.
    private func readOnce(from socket: DatagramSocket) -> Bool {
        let now = Instant.now()
        var timersMoved = false
        let isMore = arrivals.receive(from: socket) { group in
            if process(group, at: socket, now) { timersMoved = true }
        }
        if timersMoved { scheduleWakeUp() }
        return isMore
    }

    /// Decrypts and processes a batch of datagrams from one sender.
    ///
    /// - Returns: whether a timer of that sender's links may have moved.
    private func process(_ group: ReceiveBuffers.Group, at socket: DatagramSocket, _ now: Instant) -> Bool {
        let source = Endpoint(group.source)
        if settings.blocksUnlistedAddresses {
            guard listedAddresses.contains(source.host) else {
                complain("Packet rejected from \(source): the address is not in the nodelist", .warning, now)
                return false
            }
        }
        var timersMoved = false
        // Time only the first packet of a batch, because reading the clock twice costs a tenth of the processing time.
        var isTimed = keyring.active != nil
        group.forEach { datagram in
            let begin = isTimed ? Instant.now() : now
            let content = keyring.open(datagram, into: opened)
            if keyring.active != nil { statistics.opened.add(isTimed ? .now() - begin : nil) }
            isTimed = false
            guard let packet = content else {
                reportUndecryptablePacket(source, now)
                return
            }
            let due = engine.receive(
                packet, datagram: datagram, from: source, at: socket.endpoint, now: now, into: &effects)
            if due != nil { timersMoved = true }
            if !effects.isEmpty { perform() }
        }
        return timersMoved
    }

    private func reportUndecryptablePacket(_ source: Endpoint, _ now: Instant) {
        let isNews = complain(
            "packets from \(source) cannot be decrypted: all nodes must have the same authkey and crypto settings",
            .error, now)
        let sender = settings.peers.first { $0.links.contains { $0.remote.endpoint.host == source.host } }
        if isNews, let sender { receiver.pass(.packetsUnreadable(from: sender.node)) }
    }

    /// Logs a message unless the same one was logged recently. Returns whether it was logged.
    @discardableResult
    func complain(_ text: String, _ severity: LogLevel, _ now: Instant) -> Bool {
        guard complaints.admits(text, at: now) else { return false }
        receiver.pass(.reported(severity, text))
        return true
    }

    // MARK: Effects

    /// Performs the effects that `KronosnetProtocol` has queued. Some of them call the transport's event handler, which
    /// may in turn send packets or change settings.
    private func perform() {
        while !effects.isEmpty {
            var batch = spare
            spare = []
            swap(&batch, &effects)
            for effect in batch { perform(effect) }
            batch.removeAll(keepingCapacity: true)
            spare = batch
        }
    }

    private func perform(_ effect: KronosnetProtocol.Effect) {
        switch effect {
        case .transmit(let packet, let kind, let index): transmit(packet, kind, over: index)
        case .forward(let datagram, let index): forward(datagram, over: index)
        case .deliver(let packet):
            if PacketTarget.admits(packet, node: settings.node) { receiver.pass(.packetReceived(packet)) }
        case .reachabilityChanged(let node, let isReachable):
            receiver.pass(.reachabilityChanged(node, isReachable: isReachable))
        case .linkChanged: receiver.pass(.linkChanged)
        case .probeAnswered(let node): receiver.pass(.probeAnswered(node))
        case .oldLinksUnneeded(let node): removeOldLinks(to: node)
        case .mtuChanged(let bytes): receiver.pass(.mtuChanged(bytes))
        case .matrixChanged(let matrix): receiver.pass(.matrixChanged(matrix))
        case .connectivityChanged(let connectivity): receiver.pass(.connectivityChanged(connectivity))
        case .report(let text, let level): receiver.pass(.reported(level, text))
        case .complain(let text): complain(text, .error, .now())
        }
    }

    // MARK: Time

    /// Sets the timer to the protocol's next deadline. It is postponed too: otherwise, every ping that is answered
    /// would still cost a wakeup for its timeout.
    private func scheduleWakeUp() {
        guard receiver.isOpen else { return }
        let now = Instant.now()
        let deadline = engine.deadline(now: now)
        if let wake {
            // A timer that is due stays, so that a stream of packets cannot keep it from firing.
            if wake.deadline == deadline || wake.deadline <= now { return }
            loop.cancel(wake.timer)
        }
        wake = (loop.schedule(at: deadline) { [unowned self] in wakeUp() }, deadline)
    }

    private func wakeUp() {
        wake = nil
        // Read waiting pongs first, so that their links do not time out.
        for socket in Array(sockets.values) {
            for _ in 0..<Self.batchLimit * 8 where !readOnce(from: socket) { break }
        }
        receiver.pass(.packetsPaused)
        guard receiver.isOpen else { return }
        engine.advance(now: .now(), into: &effects)
        perform()
        scheduleWakeUp()
    }

    // MARK: Closing

    package func close() {
        guard receiver.isOpen else { return }
        receiver.isOpen = false
        if let wake { loop.cancel(wake.timer) }
        for socket in sockets.values {
            socket.sendWaiting()
            loop.unwatch(socket.descriptor)
        }
        (sockets, routes) = ([:], [])
    }

    package func abandon() { close() }
}

// Handling of ICMP and local errors for sent packets.
extension KronosnetTransport {
    /// Reads and handles the errors queued on a socket.
    ///
    /// - Returns: the MTU that the kernel reported for a packet that was too large, or 0 if there was none.
    @discardableResult func takeErrors(of socket: DatagramSocket) -> Int {
        let now = Instant.now()
        var limit = 0
        for error in socket.takeErrors() {
            switch error.code {
            case EMSGSIZE where error.isLocal: limit = error.limit
            case EMSGSIZE: pathMTUExceeded(error, now)
            case ECONNREFUSED, EHOSTUNREACH, ENETUNREACH, EHOSTDOWN, ENETDOWN, ENONET:
                engine.refused(error.destination.endpoint, now: now, into: &effects)
            default: break
            }
        }
        perform()
        scheduleWakeUp()
        return limit
    }

    /// Handles a router's report that the path MTU is smaller than the packet.
    private func pathMTUExceeded(_ error: DatagramSocket.NetworkError, _ now: Instant) {
        let destination = error.destination.endpoint
        for (peer, links) in routes.enumerated() {
            for (link, route) in links.enumerated() where route.remote.endpoint == destination {
                engine.tooLarge(over: .init(peer: peer, link: link), limit: error.limit, now: now, into: &effects)
            }
        }
    }
}

// MARK: - Reconfiguring

// Reconfiguration at runtime.
//
// Nodes do not reload a changed configuration at the same moment, or even on the same day. So when a link's address,
// port or number changes, the old link is kept alongside the new one. This node listens on both, and sends data over
// the old link until the peer responds on the new one, which happens once the peer has reloaded too.
extension KronosnetTransport {
    package func reconfigure(_ changed: TransportSettings) -> [TransportFailure] {
        var failures: [TransportFailure] = []
        var changed = changed
        for peer in changed.peers.indices {
            changed.peers[peer].links.removeAll { link in
                do throws(TransportFailure) { _ = try socket(at: link.local) } catch {
                    failures.append(error)
                    return true
                }
                return false
            }
        }
        changed = changed.keepingLinks(of: settings)
        if changed.protection != settings.protection {
            do { try keyring.stage(changed.protection) } catch { failures.append(error) }
        }
        do {
            let next = try changed.protocolSettings(keyring.cryptoOverhead)
            engine.reconfigure(next, now: .now(), into: &effects)
            settings = changed
        } catch { failures.append(error) }
        updateRoutes()
        closeUnused()
        for socket in sockets.values { socket.mark(settings.dscp) }
        perform()
        scheduleWakeUp()
        return failures
    }

    /// Removes the links to `node` that are no longer configured. Call this once the newly configured links to that
    /// node work.
    private func removeOldLinks(to node: NodeID) {
        guard let place = settings.peers.firstIndex(where: { $0.node == node }) else { return }
        var changed = settings
        changed.peers[place].links.removeAll(where: \.isUnconfigured)
        guard changed != settings, let next = try? changed.protocolSettings(keyring.cryptoOverhead) else { return }
        engine.reconfigure(next, now: .now(), into: &effects)
        settings = changed
        updateRoutes()
        closeUnused()
    }

    private func closeUnused() {
        let used = Set(settings.peers.flatMap(\.links).map(\.local.bytes))
        for (address, socket) in sockets where !used.contains(address) {
            loop.unwatch(socket.descriptor)
            sockets[address] = nil
        }
    }

    package func changeKeys(phase: UInt32) throws(TransportFailure) {
        keyring.change(phase: phase)
        engine.changeCryptoOverhead(keyring.cryptoOverhead, now: .now(), into: &effects)
        perform()
        scheduleWakeUp()
    }
}

extension TransportSettings {
    /// Returns a copy of these settings that also keeps the old links: those that are in `running` but no longer
    /// configured. The old links are marked `isUnconfigured`.
    func keepingLinks(of running: TransportSettings) -> TransportSettings {
        var result = self
        for index in result.peers.indices {
            guard let known = running.peers.first(where: { $0.node == result.peers[index].node }) else { continue }
            for var link in known.links where !result.peers[index].links.contains(where: link.hasSameEndpoints) {
                link.isUnconfigured = true
                result.peers[index].links.append(link)
            }
        }
        return result
    }

    /// Converts these settings to the form that `KronosnetProtocol` takes, adding the given encryption overhead.
    func protocolSettings(_ cryptoOverhead: CryptoOverhead) throws(TransportFailure) -> KronosnetProtocol.Settings {
        var result = KronosnetProtocol.Settings(node: try Self.knetHostID(node))
        for peer in peers {
            result.peers.append(.init(node: try Self.knetHostID(peer.node), links: peer.links.map(\.parameters)))
        }
        result.linkMode = linkMode
        result.silenceLimit = silenceLimit
        result.cryptoOverhead = cryptoOverhead
        result.pathInterval = max(.seconds(1), pathMTUInterval)
        result.fixedMTU = mtu > 0 ? mtu : nil
        return result
    }
}

extension TransportSettings.Link {
    fileprivate var parameters: LinkParameters {
        var parameters = LinkParameters(
            number: UInt8(clamping: number), local: local.endpoint, remote: remote.endpoint,
            pingInterval: max(.milliseconds(1), pingInterval), pingTimeout: max(.milliseconds(1), pingTimeout))
        parameters.priority = priority
        parameters.lossyPingTimeout = lossyPingTimeout
        parameters.idlePingInterval = idlePingInterval
        parameters.pingPrecision = max(1, pingPrecision)
        parameters.pongCount = max(1, pongCount)
        parameters.isUnconfigured = isUnconfigured
        return parameters
    }
}

// MARK: - Statistics

// Statistics.
extension KronosnetTransport {
    package func observeLinks() -> [LinkObservation] {
        var observations: [LinkObservation] = []
        for (peer, settings) in settings.peers.enumerated() {
            for (place, link) in settings.links.enumerated() where !link.isUnconfigured {
                guard let view = engine.view(of: .init(peer: peer, link: place)) else { continue }
                observations.append(
                    LinkObservation(
                        node: settings.node, number: link.number, isEnabled: true, isConnected: view.isConnected,
                        mtu: UInt32(clamping: view.mtu), latency: view.latency, source: link.local.addressBytes,
                        destination: link.remote.addressBytes, counters: view.entries))
            }
        }
        return observations
    }

    package func observeHandle() -> [ConfigurationMap.Entry] { statistics.entries }

    package func resetCounters() {
        engine.resetCounters()
        statistics = CryptoStatistics()
    }
}

extension KronosnetProtocol.LinkView {
    /// The link statistics under Corosync's key names. The retry counters are always 0, because this transport never
    /// retries.
    fileprivate var entries: [ConfigurationMap.Entry] {
        var entries: [ConfigurationMap.Entry] = [
            .init(key: "enabled", value: .uint8(1)), .init(key: "connected", value: .uint8(isConnected ? 1 : 0)),
            .init(key: "mtu", value: .uint32(UInt32(clamping: mtu))),
        ]
        func add(_ key: String, _ value: UInt64) { entries.append(.init(key: key, value: .uint64(value))) }
        func add(_ key: String, _ value: UInt32) { entries.append(.init(key: key, value: .uint32(value))) }
        let kinds = [
            ("data", counters.data), ("ping", counters.ping), ("pong", counters.pong), ("pmtu", counters.path),
        ]
        for (name, kind) in kinds {
            add("tx_\(name)_packets", kind.sent.packets)
            add("rx_\(name)_packets", kind.received.packets)
            add("tx_\(name)_bytes", kind.sent.bytes)
            add("rx_\(name)_bytes", kind.received.bytes)
        }
        add("tx_total_packets", counters.sent.packets)
        add("rx_total_packets", counters.received.packets)
        add("tx_total_bytes", counters.sent.bytes)
        add("rx_total_bytes", counters.received.bytes)
        add("tx_total_errors", counters.errors)
        add("rx_total_retries", 0 as UInt64)
        for (name, kind) in [kinds[3], kinds[1], kinds[2], kinds[0]] {
            add("tx_\(name)_errors", kind.errors)
            add("tx_\(name)_retries", 0 as UInt32)
        }
        add("latency_min", counters.shortestLatency?.wholeMicroseconds ?? .max)
        add("latency_max", counters.longestLatency.wholeMicroseconds)
        add("latency_ave", latency.wholeMicroseconds)
        add("latency_samples", latencySamples)
        add("down_count", counters.downCount)
        add("up_count", counters.upCount)
        return entries
    }
}

extension Duration {
    fileprivate var wholeMicroseconds: UInt32 { UInt32(clamping: nanoseconds / 1000) }
}
