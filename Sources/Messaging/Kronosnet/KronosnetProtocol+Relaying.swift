package import Basics

// Relaying, and the exchange of link reports.
extension KronosnetProtocol {
    /// Returns the route to the peer at `place` through the node `via`, or `nil` if no link to that node works.
    func detour(to place: Int, via: UInt16) -> Dispatch.Detour? {
        guard let relay = places[via], let link = peers[relay].directLink else { return nil }
        let header = Packet.relayed(origin: settings.node, via: via, destination: peers[place].node)
        return Dispatch.Detour(prefix: header.bytes(), link: LinkIndex(peer: relay, link: link))
    }

    private mutating func transmit(
        _ packet: Packet, _ kind: ControlKind, to place: Int, via: UInt16, into effects: inout [Effect]
    ) {
        guard let detour = detour(to: place, via: via) else { return }
        transmit(detour.prefix + packet.bytes(), kind, detour.link, into: &effects)
    }

    /// Passes another node's datagram on to its destination.
    mutating func forward(_ datagram: UnsafeRawBufferPointer, to node: UInt16, into effects: inout [Effect]) {
        guard let place = places[node], peers[place].canRelay, let link = peers[place].directLink else { return }
        peers[place].links[link].counters.data.sent.add(datagram.count)
        effects.append(.forward(Array(datagram), over: LinkIndex(peer: place, link: link)))
    }

    /// Processes a packet from the peer at `place` that `via` has relayed. The result is that of `receive`.
    mutating func receive(
        relayed bytes: UnsafeRawBufferPointer, from place: Int, via: UInt16, now: Instant, into effects: inout [Effect]
    ) -> Instant? {
        switch try? Packet(bytes) {
        case .data(let header) where header.node == peers[place].node:
            // Unlike a direct packet, it is refused until a pong has shown which run of the daemon is current.
            guard peers[place].canRelay, peers[place].replays.admits(lap: header.lap) else { return nil }
            return accept(header, bytes, from: place, over: nil, now: now, into: &effects)
        case .ping(let ping) where ping.node == peers[place].node:
            transmit(pong(for: ping, arrivals: 0), .pong, to: place, via: via, into: &effects)
            // The peer has lost its direct links, or has restarted, and this node may not have noticed yet.
            if peers[place].hasGoodLink { peers[place].check(now: now) }
            if !peers[place].isDirect, peers[place].relay.answering == nil { peers[place].relay.check(now: now) }
        case .pong(let pong, let lap) where pong.node == peers[place].node:
            guard let age = answered(pong, lap: lap, from: place, over: nil, now: now, into: &effects) else {
                return nil
            }
            peers[place].relay.answered(through: via, pingSentAt: now + (.zero - age), now: now)
            peers[place].relayFragmentLimit = relayFragmentLimit(to: place)
            packetArrived(from: place, over: nil, now: now, into: &effects)
            updateRoutes(place, now: now, into: &effects)
        default: return nil
        }
        return deadline(ofPeer: place, now: now)
    }

    /// Returns the largest fragment payload that the relay of a peer can pass on, according to its report.
    private func relayFragmentLimit(to place: Int) -> Int {
        let onward = peers[place].relay.via.flatMap {
            reports.matrix.path(from: NodeID(UInt32($0)), to: peers[place].id)
        }
        let mtu = onward?.links.filter { $0.state != .down }.map(\.mtu).min() ?? 0
        // The link may use IPv6, which has the longer headers.
        let length = settings.cryptoOverhead.contentLength(inDatagram: mtu - 48)
        return mtu == 0 ? Self.smallestFragment(settings.cryptoOverhead) : length
    }

    private func hasGoodDetour(to place: Int) -> Bool {
        guard let relay = peers[place].relay.via.flatMap({ places[$0] }), peers[relay].hasGoodLink else { return false }
        return reports.matrix.path(from: peers[relay].id, to: peers[place].id)?.hasGoodLink == true
    }

    /// Pings a peer through its relay, or through candidates for that, if it is time.
    mutating func advanceRelay(_ place: Int, now: Instant, into effects: inout [Effect]) {
        guard let due = peers[place].relay.deadline, due <= now else { return }
        // A detour that is no better than the direct link only involves a third node.
        if peers[place].isDirect, !hasGoodDetour(to: place) { return peers[place].relay.end() }
        let neighbors = peers.filter { $0.canRelay && $0.isDirect }.map { ($0.id, $0.hasGoodLink) }
        let (matrix, peer, isDirect) = (reports.matrix, peers[place].id, peers[place].isDirect)
        let relays = peers[place].relay.advance(now: now) {
            isDirect ? [] : matrix.relays(to: peer, among: neighbors).map { UInt16(clamping: $0.rawValue) }
        }
        for via in relays {
            transmit(newPing(to: place, link: 0, isTimed: true, now: now), .ping, to: place, via: via, into: &effects)
        }
    }

    // MARK: Reports

    /// Sets what this node's report says about its part in the cluster. ``deadline(now:)`` may change.
    package mutating func describeNode(isQuorate: Bool, resourceCount: Int, now: Instant) {
        guard canRelay, standing != (isQuorate, resourceCount) else { return }
        standing = (isQuorate, resourceCount)
        reports.ownReportChanged(now: now, delay: .seconds(1))
    }

    mutating func pathChanged(_ path: PathReading, _ place: Int, _ now: Instant, _ effects: inout [Effect]) {
        reports.ownReportChanged(now: now)
        effects += peers[place].log.messages(for: path).map { .report($0.text, $0.level) }
        guard !path.works else { return }
        peers[place].relay.check(now: now)
        // The links to the candidates may have failed at the same time.
        if !path.isSteady { checkAllLinks(now: now) }
    }

    mutating func advanceReports(now: Instant, into effects: inout [Effect]) {
        if reports.isReportDue(now: now) {
            let paths = peers.map { $0.reading(settings, now: now) }.sorted { $0.peer < $1.peer }
            let report = LinkReport(paths: paths, isQuorate: standing.isQuorate, resourceCount: standing.resourceCount)
            reports.publish(report, now: now)
            send(reports.own.bytes, to: Array(peers.indices), now: now, into: &effects)
        }
        reports.expire(now: now)
        if reports.takeEvaluation(now: now) {
            for place in peers.indices where !peers[place].isDirect && peers[place].relay.answering == nil {
                peers[place].relay.check(now: now)
            }
            for place in peers.indices {
                let peer = peers[place].id
                let text = peers[place].log.separation(from: peer, of: reports.own.origin, in: reports.matrix)
                if let text { effects.append(.report(text, .warning)) }
            }
            updateConnectivity(into: &effects)
        }
        if let matrix = reports.takeUpdate() { effects.append(.matrixChanged(matrix)) }
    }

    private mutating func send(_ report: [UInt8], to targets: [Int], now: Instant, into effects: inout [Effect]) {
        let (targets, mode) = (targets.filter { peers[$0].canRelay }, settings.linkMode)
        var dispatch = dispatch(
            of: report.count, to: targets, isBroadcast: false, mode, fragmentLength, now: now, into: &effects)
        dispatch?.header.channel = WireFormat.reportChannel
        for (bytes, link) in dispatch?.datagrams(of: report) ?? [] { transmit(bytes, .data, link, into: &effects) }
    }

    mutating func receive(report bytes: [UInt8], from sender: Int, now: Instant, into effects: inout [Effect]) {
        guard let message = try? ReportMessage(decoding: bytes), let origin = place(of: message.origin) else { return }
        let previous = reports.matrix.reports[message.origin]
        guard reports.accept(message, isFromOrigin: origin == sender, now: now) else { return }
        var unreached: [Int] = []
        for path in message.report.paths {
            let old = previous?.path(to: path.peer)
            guard let place = place(of: path.peer) else {
                // A node that has just found this one may have dropped its last report.
                let isNew = path.peer == reports.own.origin && path.works && old?.works != true
                if isNew { send(reports.own.bytes, to: [origin], now: now, into: &effects) }
                continue
            }
            // All nodes thus notice a failure together, however rarely they ping.
            if let old, old.links.map(\.isDown) != path.links.map(\.isDown) { peers[place].check(now: now) }
            if !path.works, path.isSteady, place != sender, !unreached.contains(place) { unreached.append(place) }
        }
        send(bytes, to: unreached, now: now, into: &effects)
    }

    /// Tells the membership protocol which nodes report their links, and which of them to avoid.
    mutating func updateConnectivity(into effects: inout [Effect]) {
        let node = reports.own.origin
        let reporting = peers.filter { $0.canRelay || reports.matrix.reports[$0.id] != nil }.map(\.id).sorted()
        let current = Connectivity(
            reporting: reporting, avoided: reports.matrix.avoided(by: node, among: reporting + [node]))
        guard current != connectivity else { return }
        connectivity = current
        effects.append(.connectivityChanged(current))
    }
}

extension LinkReading {
    fileprivate var isDown: Bool { state == .down }
}
