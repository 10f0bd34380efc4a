internal import ClusterConfiguration
internal import ClusterTypes

/// The state of another node: its links and the packets received from it.
struct PeerState {
    var node: UInt16
    var links: [LinkState]
    /// The indices of the links that carry data to this peer, as chosen by `link_mode`. If all links are down but the
    /// peer still counts as reachable, every link that has ever worked is used, because packets may still get through.
    var active: [Int] = []
    /// The indices of all working links, regardless of `link_mode`. If no link works, this equals `active`.
    private var working: [Int] = []
    var isReachable = false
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
    }

    /// Records that a packet arrived from the node.
    mutating func packetArrived(over link: Int, now: Instant) {
        links[link].health.packetArrived(now: now)
        silence.packetArrived(now: now)
    }

    /// Records that the node answered a ping.
    mutating func answered(now: Instant) { silence.answered(now: now) }

    /// Records that the local node was paused for `duration`.
    mutating func localNodePaused(by duration: Duration, now: Instant) {
        silence.localNodePaused(by: duration, now: now)
    }

    /// Returns the time at which the peer becomes unreachable unless a packet arrives, or `nil` if it is already
    /// unreachable. `limit` is how long it may be silent.
    func silenceEnd(_ limit: Duration) -> Instant? {
        isReachable ? silence.end(silenceTimeout(limit), isLinked: links.contains(where: \.isUsable)) : nil
    }

    /// Returns how long the peer may be silent: `limit`, but at least two ping intervals, because an idle node sends
    /// only pings and pongs.
    private func silenceTimeout(_ limit: Duration) -> Duration {
        max(limit, (links.map(\.parameters.pingInterval).min() ?? .zero) * 2)
    }

    /// Recomputes which links carry data and whether the peer is reachable. `limit` is how long the peer may be silent.
    mutating func update(_ mode: TotemSettings.LinkMode, _ limit: Duration, now: Instant) {
        let usable = links.indices.filter { links[$0].isUsable }
        for link in links.indices { links[link].health.hasBackupLink = usable.contains { $0 != link } }
        fragmentLimit = usable.compactMap { links[$0].path.mtu }.min()
        let isLinked = !usable.isEmpty
        isReachable = (isLinked || isReachable) && now < silence.end(silenceTimeout(limit), isLinked: isLinked)
        if isReachable, !isLinked {
            active = links.indices.filter { links[$0].path.mtu != nil }
        } else {
            active = chosen(of: usable, mode)
        }
        working = isLinked ? usable : active
    }

    /// Appends to `links` the links over which the next packet to this peer must be sent.
    ///
    /// - Parameters:
    ///   - place: this peer's index in the settings.
    ///   - mode: the link mode; `nil` selects all working links.
    mutating func appendRoute(
        _ place: Int, _ mode: TotemSettings.LinkMode?, to links: inout [KronosnetProtocol.LinkIndex]
    ) {
        guard isReachable else { return }
        guard mode == .roundRobin, active.contains(where: { self.links[$0].isUsable }) else {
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

/// One link to another node.
struct LinkState {
    var parameters: LinkParameters
    var health: LinkHealth
    var path = PathMTUDiscovery()
    var counters = LinkCounters()
    /// When the link was removed from the configuration.
    var unconfiguredSince: Instant?

    init(_ parameters: LinkParameters, now: Instant) {
        self.parameters = parameters
        health = LinkHealth(now: now)
    }

    var isUsable: Bool { health.isConnected && path.mtu != nil }

    /// Returns the time of the link's next ping, probe or timeout.
    func deadline(now: Instant) -> Instant {
        let deadline = health.deadline(parameters, now: now)
        return path.deadline.map { min($0, deadline) } ?? deadline
    }
}
