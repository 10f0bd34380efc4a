package import Basics

// Packet reception.
extension KronosnetProtocol {
    /// Processes one packet, which has already been authenticated and decrypted if there is a key.
    ///
    /// - Parameters:
    ///   - datagram: the packet as it was on the wire.
    ///   - place: the local endpoint that received it; `nil` if there is only one.
    /// - Returns: the time at which the next timer for the sending peer is due, or `nil` if that time cannot have
    ///   changed. Call ``advance(now:into:)`` no later than that.
    @discardableResult package mutating func receive(
        _ bytes: UnsafeRawBufferPointer, datagram: UnsafeRawBufferPointer, from source: Endpoint,
        at place: Endpoint? = nil, now: Instant,
        into effects: inout [Effect]
    ) -> Instant? {
        // Drop a malformed packet silently. Either its sender has the key or encryption is off, so it reveals nothing
        // useful.
        guard let packet = try? Packet(bytes) else { return nil }
        let length = datagram.count
        let sender: Int
        switch packet {
        case .data(let header):
            guard let peer = places[header.node],
                let link = peers[peer].links.firstIndex(where: { $0.parameters.carries(from: source, at: place) })
            else { return nil }
            peers[peer].links[link].counters.data.received.add(length)
            guard peers[peer].replays.admits(lap: header.lap) else {
                pingToRefreshLap(LinkIndex(peer: peer, link: link), now: now, into: &effects)
                return nil
            }
            return accept(header, bytes, from: peer, over: link, now: now, into: &effects)
        case .ping(let ping):
            guard let index = index(ping.node, ping.link, source, place) else { return nil }
            sender = index.peer
            peers[index.peer].links[index.link].counters.ping.received.add(length)
            packetArrived(from: index.peer, over: index.link, now: now, into: &effects)
            if peers[index.peer].replays.lap == nil {
                detectRestart(of: ping, index.peer)
            } else if ping.sequence == 0, !peers[index.peer].arrived.isEmpty {
                // The node has restarted, unless this ping is a replay.
                pingToRefreshLap(index, now: now, into: &effects)
            }
            peers[index.peer].links[index.link].arrivals &+= 1
            transmit(
                pong(for: ping, arrivals: peers[index.peer].links[index.link].arrivals), .pong, index, into: &effects)
        case .pong(let ping, let lap):
            guard let index = index(ping.node, ping.link, source, place) else { return nil }
            sender = index.peer
            peers[index.peer].links[index.link].counters.pong.received.add(length)
            accept(pong: ping, lap: lap, index, now: now, into: &effects)
        case .pathProbe(let node, let link, let size):
            guard let index = index(node, link, source, place) else { return nil }
            sender = index.peer
            peers[index.peer].links[index.link].counters.path.received.add(length)
            transmit(.pathReply(node: settings.node, link: link, size: size), .path, index, into: &effects)
        case .pathReply(let node, let link, let size):
            guard let index = index(node, link, source, place) else { return nil }
            sender = index.peer
            peers[index.peer].links[index.link].counters.path.received.add(length)
            let path = path(of: index)
            peers[index.peer].links[index.link].path.answered(size: Int(size), path, now: now)
            search(index, now: now, into: &effects)
            updateRoutes(index.peer, now: now, into: &effects)
        case .relayed(let origin, let via, let destination):
            // The packet must come from the origin if this node is the relay, and otherwise from the relay.
            guard canRelay, let hop = places[via == settings.node ? origin : via],
                peers[hop].links.contains(where: { $0.parameters.carries(from: source, at: place) })
            else { return nil }
            if via == settings.node {
                if destination != origin { forward(datagram, to: destination, into: &effects) }
                return nil
            }
            guard destination == settings.node, via != origin, let peer = places[origin] else { return nil }
            let inner = UnsafeRawBufferPointer(rebasing: bytes[WireFormat.relayHeaderLength...])
            return receive(relayed: inner, from: peer, via: via, now: now, into: &effects)
        }
        return deadline(ofPeer: sender, now: now)
    }

    func pong(for ping: Packet.Ping, arrivals: UInt8) -> Packet {
        var pong = ping
        pong.node = settings.node
        pong.arrivals = canRelay ? arrivals % WireFormat.arrivalModulus : nil
        return .pong(pong, lap: lap)
    }

    private mutating func pingToRefreshLap(_ index: LinkIndex, now: Instant, into effects: inout [Effect]) {
        if peers[index.peer].replays.shouldSendExtraPing(at: now) {
            ping(index, isTimed: true, now: now, into: &effects)
        }
    }

    /// Records that a packet arrived from a peer; `link` is `nil` if it was relayed. If the peer had been marked
    /// unreachable for being silent, it becomes reachable again, provided that one of its routes is still up.
    mutating func packetArrived(from place: Int, over link: Int?, now: Instant, into effects: inout [Effect]) {
        peers[place].packetArrived(over: link, now: now)
        if peers[place].isProbed {
            peers[place].isProbed = false
            effects.append(.probeAnswered(peers[place].id))
        }
        if !peers[place].isReachable { updateRoutes(place, now: now, into: &effects) }
    }

    /// Finds the link that a ping, pong or path MTU packet from `node` belongs to, by the link number in the packet.
    ///
    /// Both ends use the same link number. After an address change, the old and the new link can share a number. The
    /// link with the packet's `source` and local endpoint (`place`) is then preferred, so that each link's health
    /// depends on its own pongs.
    private func index(_ node: UInt16, _ number: UInt8, _ source: Endpoint, _ place: Endpoint?) -> LinkIndex? {
        guard let peer = places[node] else { return nil }
        let exact = peers[peer].links.firstIndex {
            $0.parameters.number == number && $0.parameters.carries(from: source, at: place)
        }
        let link = exact ?? peers[peer].links.firstIndex { $0.parameters.number == number }
        return link.map { LinkIndex(peer: peer, link: $0) }
    }

    /// Processes a data packet that has passed the replay filter. The result is that of `receive`.
    mutating func accept(
        _ header: DataHeader, _ bytes: UnsafeRawBufferPointer, from place: Int, over link: Int?, now: Instant,
        into effects: inout [Effect]
    ) -> Instant? {
        packetArrived(from: place, over: link, now: now, into: &effects)
        let content = UnsafeRawBufferPointer(rebasing: bytes[WireFormat.dataHeaderLength...])
        if header.channel == WireFormat.reportChannel, peers[place].canRelay {
            guard let report = assemble(header, content, place, into: &effects) else { return nil }
            receive(report: report, from: place, now: now, into: &effects)
            return deadline(now: now)
        }
        // Like libknet, ignore data from a node that is unreachable.
        guard peers[place].isReachable, header.channel == WireFormat.totemChannel else { return nil }
        if let packet = assemble(header, content, place, into: &effects) { effects.append(.deliver(packet)) }
        return nil
    }

    /// Returns the packet that this fragment completes, unless it is a duplicate.
    private mutating func assemble(
        _ header: DataHeader, _ content: UnsafeRawBufferPointer, _ place: Int, into effects: inout [Effect]
    ) -> [UInt8]? {
        guard header.compression == 0 else {
            effects.append(
                .complain(
                    "node \(header.node) is sending compressed packets: knet_compression_model must be the same on all nodes"
                ))
            return nil
        }
        peers[place].hasSentData = true
        if header.fragment <= 1, peers[place].fingerprints.replace(header.sequence, with: content) {
            peers[place].arrived.remove(header.sequence)
            peers[place].reassembly.restart(header.sequence)
            if !peers[place].reassembly.isInProgress(header.sequence) { peers[place].begun.remove(header.sequence) }
        }
        guard !peers[place].arrived.contains(header.sequence) else { return nil }
        if header.fragmentCount <= 1 {
            guard !content.isEmpty, content.count <= WireFormat.contentLimit else { return nil }
            peers[place].arrived.insert(header.sequence)
            return Array(content)
        }
        guard let packet = reassemble(header, content, place) else { return nil }
        peers[place].arrived.insert(header.sequence)
        return packet
    }

    private mutating func reassemble(
        _ header: DataHeader, _ content: UnsafeRawBufferPointer, _ place: Int
    ) -> [UInt8]? {
        // Do not restart the reassembly of a packet that was evicted or already completed.
        if !peers[place].reassembly.isInProgress(header.sequence) {
            guard !peers[place].begun.contains(header.sequence) else { return nil }
            peers[place].begun.insert(header.sequence)
        }
        return peers[place].reassembly.accept(header, content)
    }

    /// Checks the sequence number in a ping to see whether the peer has restarted. If so, clears the record of packets
    /// received from the peer, because its sequence numbers start again. `place` is the peer's index in `peers`.
    private mutating func detectRestart(of ping: Packet.Ping, _ place: Int) {
        if ping.isTimed {
            if ping.sequence == 0, !peers[place].arrived.isEmpty || !peers[place].begun.isEmpty {
                peers[place].forgetPackets()
            }
            return
        }
        let isNew = ping.sequence != peers[place].untimedSequence
        peers[place].untimedSequence = ping.sequence
        if isNew {
            if !peers[place].hasSentData { peers[place].forgetPackets() }
            peers[place].hasSentData = false
        }
        _ = peers[place].arrived.contains(ping.sequence)
    }

    private mutating func accept(
        pong: Packet.Ping, lap: UInt16?, _ index: LinkIndex, now: Instant, into effects: inout [Effect]
    ) {
        guard let roundTrip = answered(pong, lap: lap, from: index.peer, over: index.link, now: now, into: &effects)
        else { return }
        let parameters = peers[index.peer].links[index.link].parameters
        let change = peers[index.peer].links[index.link].health.answered(after: roundTrip, parameters, now: now)
        let latency = peers[index.peer].links[index.link].health.latency
        peers[index.peer].links[index.link].counters.noteLatency(latency)
        if let change { apply(change, index, now: now, into: &effects) }
        packetArrived(from: index.peer, over: index.link, now: now, into: &effects)
        if peers[index.peer].canRelay { updateRoutes(index.peer, now: now, into: &effects) }
    }

    /// Records a pong from a peer; `link` is `nil` if it was relayed. Returns its round-trip time, or `nil` if it is
    /// invalid.
    mutating func answered(
        _ pong: Packet.Ping, lap: UInt16?, from place: Int, over link: Int?, now: Instant, into effects: inout [Effect]
    ) -> Duration? {
        guard let roundTrip = Self.age(pong, now: now) else { return nil }
        var pong = pong
        if !canRelay { pong.arrivals = nil }
        if peers[place].answered(pong, lap: lap, sentAt: now + (.zero - roundTrip), over: link, now: now), canRelay {
            reports.forget(peers[place].id, now: now)
            // The membership protocol must know the verdict on a new node before it gets that node's packets.
            updateConnectivity(into: &effects)
        }
        return roundTrip
    }

    /// Returns the time since a ping was sent, or `nil` if its timestamp is impossible.
    private static func age(_ ping: Packet.Ping, now: Instant) -> Duration? {
        guard ping.nanoseconds < 1_000_000_000, let seconds = Int64(exactly: ping.seconds) else { return nil }
        let (product, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
        guard !overflow else { return nil }
        let (sent, carry) = product.addingReportingOverflow(Int64(ping.nanoseconds))
        guard !carry, sent <= now.nanoseconds else { return nil }
        return now - Instant(nanoseconds: sent)
    }
}

extension LinkCounters {
    fileprivate mutating func noteLatency(_ latency: Duration) {
        shortestLatency = min(shortestLatency ?? latency, latency)
        longestLatency = max(longestLatency, latency)
    }
}
