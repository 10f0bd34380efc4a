internal import Basics
internal import CorosyncConf

/// The state of another node: its links and the packets received from it.
struct PeerState {
    /// How long a path must stay the same to count as steady; see `PathReading.isSteady`.
    private static let settlingTime: Duration = .seconds(2)
    /// A link is not used if its round-trip time exceeds four times that of another good link by more than this.
    private static let delayTolerance: Duration = .milliseconds(50)

    var node: UInt16
    var links: [LinkState]
    /// The indices of the links that carry data to this peer, as chosen by `link_mode` among the good links. If none
    /// is good, all working links are used. If all are down but the peer still counts as reachable, every link that has
    /// ever worked is used, because packets may still get through.
    var active: [Int] = []
    /// The indices of all working links, regardless of `link_mode`. If no link works, this equals `active`.
    private var working: [Int] = []
    var isReachable = false
    /// Whether a link is good enough to carry data alone.
    private(set) var hasGoodLink = false
    /// See `PathReading.peerCanRelay`. Only the links of such a peer have a ``LinkQuality``.
    private(set) var canRelay = false
    var relay: RelayRoute
    /// The largest fragment payload that the relay can pass on, in bytes.
    var relayFragmentLimit: Int?
    /// The path to this peer when ``takeChange(_:now:)`` last reported a change.
    private var lastReading: PathReading?
    /// When the path will have become steady; `nil` if it is.
    private var steadyAt: Instant?
    var log = PathLog()
    /// Whether the next packet from this peer must be reported as the answer to a probe.
    var isProbed = false
    /// The largest fragment payload that all working links can carry, in bytes; `nil` if no link works.
    private(set) var fragmentLimit: Int?
    private var silence: PeerSilenceTimer
    /// The index into `active` of the link that was used last, with `link_mode: rr` (round robin).
    private var turn = 0

    /// The sequence numbers of the packets received completely.
    var arrived = SequenceWindow()
    /// The sequence numbers of the packets of which at least one fragment was received.
    var begun = SequenceWindow()
    var reassembly = Reassembly()
    var fingerprints = PacketFingerprints()
    var replays = ReplayFilter()
    /// Whether the peer has sent data since it last announced its sequence number. knet makes that announcement in a
    /// special ping, which it calls untimed.
    var hasSentData = false
    /// The sequence number that the peer last announced in an untimed ping (knet's term for such an announcement). The
    /// ping arrives once on every link, so the number is remembered in order to process it only once.
    var untimedSequence: UInt16 = 0

    init(_ peer: KronosnetProtocol.Peer, now: Instant) {
        node = peer.node
        links = peer.links.map { LinkState($0, now: now) }
        silence = PeerSilenceTimer(now: now)
        relay = RelayRoute(shortestWait: (peer.links.first?.shortestWait ?? .milliseconds(50)) * 2)
    }

    var id: NodeID { NodeID(UInt32(node)) }

    /// The time of the next timer for this peer. `limit` is how long it may be silent.
    func deadline(_ limit: Duration, now: Instant) -> Instant? {
        var deadline = earliest(earliest(silenceEnd(limit), relay.deadline), steadyAt)
        for link in links.indices { deadline = earliest(deadline, links[link].deadline(now: now)) }
        return deadline
    }

    /// Records that a packet arrived from the node. `link` is `nil` if it was relayed.
    mutating func packetArrived(over link: Int?, now: Instant) {
        if let link {
            links[link].health.packetArrived(now: now)
            links[link].quality?.packetArrived(now: now)
        }
        silence.packetArrived(now: now)
    }

    /// Records that the node answered a ping. `link` is `nil` if the pong was relayed.
    ///
    /// - Returns: whether the pong shows that a new run of the peer's daemon has begun, or that this is the first.
    mutating func answered(_ pong: Packet.Ping, lap: UInt16?, sentAt: Instant, over link: Int?, now: Instant) -> Bool {
        let isFresh = replays.awaits(pingSentAt: sentAt)
        let hasRestarted = replays.answered(pingSentAt: sentAt, lap: lap)
        if hasRestarted { forgetPackets() }
        silence.answered(now: now)
        let isNewRun = hasRestarted || isFresh && canRelay != (pong.arrivals != nil)
        if isNewRun {
            canRelay = pong.arrivals != nil
            for index in links.indices { links[index].restartQuality(isTracked: canRelay, now: now) }
        }
        for index in links.indices where index != link { links[index].quality?.otherRouteAnswered(now: now) }
        if let link, !isNewRun { links[link].answered(pingSentAt: sentAt, arrivals: pong.arrivals, now: now) }
        return isNewRun
    }

    /// Pings the peer on all routes at the next opportunity, because a packet may have been lost.
    mutating func check(except other: Int? = nil, now: Instant) {
        for link in links.indices where link != other { links[link].quality?.check(at: now) }
        if relay.via != nil { relay.check(now: now) }
    }

    /// Records that the local node was paused for `duration`.
    mutating func localNodePaused(by duration: Duration, now: Instant) {
        silence.localNodePaused(by: duration, now: now)
    }

    /// Returns the time at which the peer becomes unreachable unless a packet arrives, or `nil` if it is already
    /// unreachable. `limit` is how long it may be silent.
    func silenceEnd(_ limit: Duration) -> Instant? {
        isReachable ? silence.end(silenceTimeout(limit), isLinked: isLinked) : nil
    }

    private var isLinked: Bool { relay.answering != nil || links.contains(where: \.isUsable) }

    /// Whether a direct link answers.
    var isDirect: Bool { links.contains(where: \.answers) }

    /// The link over which to send a packet that this peer relays, or that is relayed to it.
    var directLink: Int? { active.first { links[$0].answers } ?? active.first }

    /// Returns how long the peer may be silent: `limit`, but at least two ping intervals, because an idle node sends
    /// only pings and pongs.
    private func silenceTimeout(_ limit: Duration) -> Duration {
        max(limit, (links.map(\.parameters.effectiveInterval).min() ?? .zero) * 2)
    }

    /// Recomputes which links carry data and whether the peer is reachable. `limit` is how long the peer may be silent.
    mutating func update(_ mode: TotemSettings.LinkMode, _ limit: Duration, now: Instant) {
        let usable = links.indices.filter { links[$0].isUsable }
        for link in links.indices { links[link].health.hasBackupLink = usable.contains { $0 != link } }
        let good = usable.filter { links[$0].quality?.isGood ?? true }
        hasGoodLink = !good.isEmpty
        if hasGoodLink { relay.end() }
        let relayed = relay.via == nil ? nil : relayFragmentLimit
        fragmentLimit = (usable.map { links[$0].path.mtu } + [relayed]).compactMap { $0 }.min()
        isReachable = (isLinked || isReachable) && now < silence.end(silenceTimeout(limit), isLinked: isLinked)
        if isReachable, !isLinked {
            active = links.indices.filter { links[$0].path.mtu != nil }
        } else {
            active = hasGoodLink ? chosen(of: withoutSlowLinks(good), mode) : usable
        }
        working = usable.isEmpty ? active : usable
    }

    private func withoutSlowLinks(_ good: [Int]) -> [Int] {
        guard good.count > 1, let best = good.compactMap({ links[$0].quality?.roundTrip }).min() else { return good }
        return good.filter { links[$0].quality?.roundTrip ?? .zero <= best * 4 + Self.delayTolerance }
    }

    /// Returns the path to this peer as it is reported to the other nodes.
    func reading(_ settings: KronosnetProtocol.Settings, now: Instant) -> PathReading {
        // An old link shares its number with the new one, and is shown until that works.
        var readings: [LinkReading] = []
        for index in links.indices {
            var link = links[index].reading(settings, now: now)
            link.isInUse = isReachable && link.state != .down && active.contains(index)
            if links[index].parameters.isUnconfigured, !link.isInUse { continue }
            readings.removeAll { $0.number == link.number }
            readings.append(link)
        }
        return PathReading(
            peer: id, links: readings.sorted { $0.number < $1.number },
            relay: relay.answering.map { NodeID(UInt32($0)) }, peerCanRelay: canRelay, isSteady: steadyAt == nil)
    }

    /// Returns the path if it has changed since the last call, other than in its measurements.
    mutating func takeChange(_ settings: KronosnetProtocol.Settings, now: Instant) -> PathReading? {
        if let time = steadyAt, time <= now { steadyAt = nil }
        var path = reading(settings, now: now).withoutMeasurements
        guard path != lastReading else { return nil }
        func outages(_ path: PathReading) -> [UInt8: Bool] {
            Dictionary(path.links.filter { $0.state == .down }.map { ($0.number, $0.hearsPeer) }) { first, _ in first }
        }
        if path.relay != lastReading?.relay || outages(path) != lastReading.map(outages) {
            (steadyAt, path.isSteady) = (now + Self.settlingTime, false)
        }
        lastReading = path
        return path
    }

    /// Appends to `links` the links over which the next packet to this peer must be sent.
    ///
    /// - Parameters:
    ///   - place: this peer's index in the settings.
    ///   - mode: the link mode; `nil` selects all working links.
    mutating func appendRoute(
        _ place: Int, _ mode: TotemSettings.LinkMode?, to links: inout [KronosnetProtocol.LinkIndex]
    ) {
        guard mode == .roundRobin, hasGoodLink else {
            for link in mode == nil ? working : active { links.append(.init(peer: place, link: link)) }
            return
        }
        turn = (turn + 1) % active.count
        links.append(.init(peer: place, link: active[turn]))
    }

    /// Returns whether the links that were removed from the configuration can be closed. They must have been
    /// unconfigured for at least `time`, and a configured link must have been up for at least as long.
    func canRemoveOldLinks(after time: Duration, now: Instant) -> Bool {
        guard links.contains(where: \.parameters.isUnconfigured) else { return false }
        return links.allSatisfy { link in link.unconfiguredSince.map { now - $0 >= time } ?? true }
            && links.contains { link in
                !link.parameters.isUnconfigured && link.isUsable && now - (link.health.connectedSince ?? now) >= time
            }
    }

    /// Chooses which of the `working` links carry data. Passive mode picks the first link with the highest priority;
    /// the other modes use all links. Links that were removed from the configuration are used only if no configured
    /// link works.
    private func chosen(of working: [Int], _ mode: TotemSettings.LinkMode) -> [Int] {
        let configured = working.filter { !links[$0].parameters.isUnconfigured }
        let usable = configured.isEmpty ? working : configured
        switch mode {
        case .active, .roundRobin: return usable
        case .passive:
            let best = usable.reduce(nil as Int?) { best, link in
                guard let best else { return link }
                return links[link].parameters.priority > links[best].parameters.priority ? link : best
            }
            return best.map { [$0] } ?? []
        }
    }

    mutating func forgetPackets() {
        arrived.forget()
        begun.forget()
        reassembly.forget()
    }
}
