package import Basics

// Timers and link state changes.
extension KronosnetProtocol {
    /// The interval at which links are checked for packet loss. The odd value keeps the checks out of step with the
    /// pings.
    static let lossCheckInterval: Duration = .milliseconds(730)
    /// How long an old link, which was removed from the configuration, is kept after the new link starts working. The
    /// delay allows for a peer that is about to be reconfigured too.
    static let oldLinkRetention: Duration = .seconds(10)

    /// Returns the time at which ``advance(now:into:)`` must be called if no packet arrives first.
    package func deadline(now: Instant) -> Instant {
        peers.indices.reduce(now + .seconds(60)) { min($0, deadline(ofPeer: $1, now: now)) }
    }

    /// Returns the time of the next timer that a packet from this peer can have changed.
    func deadline(ofPeer place: Int, now: Instant) -> Instant {
        let shared = earliest(reports.deadline, peers[place].canRelay ? nil : nextLossCheck)
        return earliest(shared, peers[place].deadline(settings.silenceLimit, now: now)) ?? now + .seconds(60)
    }

    /// Sends the pings that are due, and marks silent links as down.
    ///
    /// Process all packets that arrived by `now` first, or their senders may be considered silent.
    package mutating func advance(now: Instant, into effects: inout [Effect]) {
        for place in peers.indices {
            guard let due = peers[place].deadline(settings.silenceLimit, now: now), due <= now else { continue }
            let late = peers[place].links.map { $0.health.localPause(now: now) }.max() ?? .zero
            peers[place].localNodePaused(by: late, now: now)
            for link in peers[place].links.indices {
                let index = LinkIndex(peer: place, link: link)
                let parameters = peers[place].links[link].parameters
                let (pings, change) = peers[place].links[link].health.advance(parameters, now: now)
                if let change { apply(change, index, now: now, into: &effects) }
                let demands = peers[place].links[link].quality?.advance(now: now) ?? LinkQuality.Demands()
                if pings || demands.ping { ping(index, isTimed: true, now: now, into: &effects) }
                if demands.pingOtherLinks { peers[place].check(except: link, now: now) }
                if demands.verifyMTU, peers[place].links[link].health.isConnected {
                    let path = path(of: index)
                    peers[place].links[link].path.verify(path, now: now)
                }
                search(index, now: now, into: &effects)
            }
            advanceRelay(place, now: now, into: &effects)
            updateRoutes(place, now: now, into: &effects)
            if peers[place].canRemoveOldLinks(after: Self.oldLinkRetention, now: now) {
                effects.append(.oldLinksUnneeded(NodeID(UInt32(peers[place].node))))
            }
        }
        if nextLossCheck <= now {
            nextLossCheck = now + Self.lossCheckInterval
            checkForPacketLoss(now: now, into: &effects)
        }
        if canRelay { advanceReports(now: now, into: &effects) }
    }

    /// Has every link pinged at the next opportunity, because packets are being lost somewhere.
    mutating func checkAllLinks(now: Instant) {
        guard fullChecks.availableAt <= now else { return }
        fullChecks.take(at: now)
        for place in peers.indices { peers[place].check(now: now) }
    }

    /// Pings a node on all its links at once. The next packet from that node causes the effect `probeAnswered`.
    /// ``deadline(now:)`` may change.
    package mutating func probe(_ node: NodeID, now: Instant, into effects: inout [Effect]) {
        guard let place = place(of: node) else { return }
        peers[place].isProbed = true
        if peers[place].relay.via != nil { peers[place].relay.check(now: now) }
        for link in peers[place].links.indices {
            ping(LinkIndex(peer: place, link: link), isTimed: true, now: now, into: &effects)
        }
    }

    mutating func pingAll(isTimed: Bool, now: Instant, into effects: inout [Effect]) {
        for place in peers.indices {
            for link in peers[place].links.indices {
                ping(LinkIndex(peer: place, link: link), isTimed: isTimed, now: now, into: &effects)
            }
        }
    }

    mutating func ping(_ index: LinkIndex, isTimed: Bool, now: Instant, into effects: inout [Effect]) {
        let link = peers[index.peer].links[index.link]
        let full = link.health.isConnected ? link.path.fullLength(path(of: index)) : nil
        let pads = peers[index.peer].links[index.link].quality?.pinged(at: now, mayPad: full != nil) ?? false
        let ping = newPing(to: index.peer, link: link.parameters.number, isTimed: isTimed, now: now)
        transmit(ping, .ping, length: pads ? full ?? 0 : 0, index, into: &effects)
    }

    mutating func newPing(to place: Int, link: UInt8, isTimed: Bool, now: Instant) -> Packet {
        peers[place].replays.pinged(at: now)
        let moment = max(0, now.nanoseconds)
        return .ping(
            Packet.Ping(
                node: settings.node, link: link, seconds: UInt64(moment / 1_000_000_000),
                nanoseconds: UInt64(moment % 1_000_000_000), sequence: sequence, isTimed: isTimed))
    }

    // MARK: Network errors

    /// Handles an ICMP error saying that this endpoint's port, host or network is unreachable.
    package mutating func refused(_ remote: Endpoint, now: Instant, into effects: inout [Effect]) {
        for place in peers.indices {
            for link in peers[place].links.indices where peers[place].links[link].parameters.remote == remote {
                guard peers[place].links[link].health.refused(now: now) else { continue }
                ping(LinkIndex(peer: place, link: link), isTimed: true, now: now, into: &effects)
            }
        }
    }

    /// Counts a packet that could not be sent. `kind` is `nil` for a data packet.
    package mutating func failed(_ kind: ControlKind?, over index: LinkIndex) {
        guard contains(index) else { return }
        let counters: WritableKeyPath<LinkCounters, LinkCounters.Kind> = kind?.counters ?? \.data
        peers[index.peer].links[index.link].counters[keyPath: counters].errors &+= 1
    }

    /// Handles a packet that was too large for the interface or the path.
    ///
    /// - Parameter limit: the MTU that the kernel reported; 0 if it is unknown.
    package mutating func tooLarge(
        over index: LinkIndex, limit: Int, now: Instant, into effects: inout [Effect]
    ) {
        guard contains(index) else { return }
        let path = path(of: index)
        if peers[index.peer].links[index.link].path.probe == nil {
            restartPath(index, now: now)
        } else {
            peers[index.peer].links[index.link].path.refused(limit: limit, path, now: now)
        }
        search(index, now: now, into: &effects)
        updateRoutes(index.peer, now: now, into: &effects)
    }

    // MARK: Links

    mutating func apply(
        _ change: LinkHealth.Change, _ index: LinkIndex, now: Instant, into effects: inout [Effect]
    ) {
        let number = peers[index.peer].links[index.link].parameters.number
        switch change {
        case .cameUp:
            peers[index.peer].links[index.link].counters.upCount &+= 1
            effects.append(.report("link \(number) to node \(peers[index.peer].node) is up"))
            restartPath(index, now: now)
            search(index, now: now, into: &effects)
        case .wentDown:
            peers[index.peer].links[index.link].counters.downCount &+= 1
            effects.append(.report("link \(number) to node \(peers[index.peer].node) is down"))
            peers[index.peer].links[index.link].path.stop()
        }
        updateRoutes(index.peer, now: now, into: &effects)
        effects.append(.linkChanged)
    }

    func path(of index: LinkIndex) -> PathMTUDiscovery.Path {
        peers[index.peer].links[index.link].discoveryPath(settings)
    }

    mutating func restartPath(_ index: LinkIndex, now: Instant) {
        let path = path(of: index)
        peers[index.peer].links[index.link].path.restart(
            assuming: Self.smallestFragment(settings.cryptoOverhead), path, now: now)
    }

    /// Advances path MTU discovery on a link, and sends a probe if one is due. The caller must then update the routes.
    mutating func search(_ index: LinkIndex, now: Instant, into effects: inout [Effect]) {
        guard peers[index.peer].links[index.link].health.isConnected else { return }
        let path = path(of: index)
        let before = peers[index.peer].links[index.link].path.hasFailed
        if let sending = peers[index.peer].links[index.link].path.advance(path, now: now) {
            let probe = Packet.pathProbe(
                node: settings.node, link: peers[index.peer].links[index.link].parameters.number,
                size: UInt16(clamping: sending.size))
            transmit(probe, .path, length: sending.length, index, into: &effects)
            if sending.needsPing { ping(index, isTimed: true, now: now, into: &effects) }
        }
        let after = peers[index.peer].links[index.link].path.hasFailed
        if after, !before {
            effects.append(
                .report(
                    "link \(peers[index.peer].links[index.link].parameters.number) to node \(peers[index.peer].node) "
                        + "is unusable: path MTU discovery failed even with small packets"))
        }
    }

    /// Recomputes which links carry a peer's data, the fragment size, and whether the peer is reachable. `place` is the
    /// peer's index in `peers`.
    mutating func updateRoutes(_ place: Int, now: Instant, into effects: inout [Effect]) {
        let (wasReachable, formerLimit) = (peers[place].isReachable, peers[place].fragmentLimit)
        peers[place].update(settings.linkMode, settings.silenceLimit, now: now)
        if peers[place].fragmentLimit != formerLimit { updateFragmentLength(into: &effects) }
        if canRelay, let path = peers[place].takeChange(settings, now: now) { pathChanged(path, place, now, &effects) }
        let isReachable = peers[place].isReachable
        guard isReachable != wasReachable else { return }
        if !isReachable { peers[place].forgetPackets() }
        effects.append(.reachabilityChanged(NodeID(UInt32(peers[place].node)), isReachable: isReachable))
    }

    private mutating func updateFragmentLength(into effects: inout [Effect]) {
        let shortest = peers.indices.compactMap { peers[$0].fragmentLimit }.min()
        // During a network outage, discovery treats every lost probe as too large and may end with a tiny MTU.
        if let shortest { setFragmentLength(max(shortest, WireFormat.shortestFragment), into: &effects) }
    }

    private mutating func setFragmentLength(_ length: Int, into effects: inout [Effect]) {
        guard length != fragmentLength else { return }
        fragmentLength = length
        effects.append(.mtuChanged(length))
    }

    // MARK: Packet loss

    /// Extends the ping timeout of links that are losing packets and have no ``LinkQuality`` to notice that.
    private mutating func checkForPacketLoss(now: Instant, into effects: inout [Effect]) {
        for place in peers.indices {
            guard !peers[place].canRelay, let link = peers[place].links.first,
                let timeout = link.parameters.lossyPingTimeout
            else {
                continue
            }
            let count = LinkLossDetector.Count(
                sent: link.counters.ping.sent.packets, answered: link.counters.pong.received.packets,
                downs: UInt64(link.counters.downCount), isConnected: link.health.isConnected)
            let node = NodeID(UInt32(peers[place].node))
            guard let isLossy = lossDetector.checkForLoss(at: node, count, now: now) else { continue }
            peers[place].links[0].parameters.isLossy = isLossy
            let limit = isLossy ? timeout : link.parameters.pingTimeout
            effects.append(.report(LinkLossDetector.report(isLossy, Int(link.parameters.number), node, limit)))
        }
    }
}
