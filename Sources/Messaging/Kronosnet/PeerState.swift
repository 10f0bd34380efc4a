internal import ClusterConfiguration
internal import ClusterTypes

/// Another node: its links, and what of its packets has been seen.
struct PeerState {
    var node: UInt16
    var links: [LinkState]
    /// Places of the links that data goes over, as the link mode wants it. While no link works, but the node has not been silent for
    /// long, all that have worked: what is sent may arrive.
    var active: [Int] = []
    /// Places of all links that work, or else of those in `active`.
    private var working: [Int] = []
    var isReachable = false
    /// The content of a fragment that every link that works carries, in bytes; `nil` while none works.
    private(set) var fragmentLimit: Int?
    private var silence: NodeSilence
    /// Where round-robin is.
    private var turn = 0

    /// Whole packets that have arrived.
    var arrived = SequenceWindow()
    /// Packets of which a fragment has arrived.
    var begun = SequenceWindow()
    var reassembly = Reassembly()
    var fingerprints = PacketFingerprints()
    var replays = ReplayFilter()
    /// Something arrived since the last ping that keeps numbers in step.
    var hasSentData = false
    /// Pings come over every link; their numbers are looked at once.
    var untimedSequence: UInt16 = 0

    init(_ peer: KronosnetProtocol.Peer, now: Instant) {
        node = peer.node
        links = peer.links.map { LinkState($0, now: now) }
        silence = NodeSilence(now: now)
    }

    /// Something arrived from the node.
    mutating func heard(over link: Int, now: Instant) {
        links[link].health.heard(now: now)
        silence.heard(now: now)
    }

    /// The node answered a ping.
    mutating func answered(now: Instant) { silence.answered(now: now) }

    /// This node itself did nothing for so long.
    mutating func overslept(by duration: Duration, now: Instant) { silence.overslept(by: duration, now: now) }

    /// When the node becomes unreachable if nothing arrives; `nil` when it is.
    func silenceEnd(_ limit: Duration) -> Instant? {
        isReachable ? silence.end(patience(limit), isLinked: links.contains(where: \.isUsable)) : nil
    }

    /// A node that has nothing else to say is pinged, and answers.
    private func patience(_ limit: Duration) -> Duration {
        max(limit, (links.map(\.parameters.pingInterval).min() ?? .zero) * 2)
    }

    /// Makes the choice of links, and whether the node is reachable, agree with what is known.
    mutating func update(_ mode: TotemSettings.LinkMode, _ limit: Duration, now: Instant) {
        let usable = links.indices.filter { links[$0].isUsable }
        for link in links.indices { links[link].health.isBackedUp = usable.contains { $0 != link } }
        fragmentLimit = usable.compactMap { links[$0].path.mtu }.min()
        let isLinked = !usable.isEmpty
        isReachable = (isLinked || isReachable) && now < silence.end(patience(limit), isLinked: isLinked)
        if isReachable, !isLinked {
            active = links.indices.filter { links[$0].path.mtu != nil }
        } else {
            active = chosen(of: usable, mode)
        }
        working = isLinked ? usable : active
    }

    /// Adds the links that the next packet goes over: without a mode all that work.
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

    /// Whether the node has been heard over configured links for so long that it needs no former ones.
    func hasOutgrownFormerLinks(after time: Duration, now: Instant) -> Bool {
        guard links.contains(where: \.parameters.isFormer) else { return false }
        return links.allSatisfy { link in link.formerSince.map { now - $0 >= time } ?? true }
            && links.contains { link in
                !link.parameters.isFormer && link.isUsable && now - (link.health.connectedSince ?? now) >= time
            }
    }

    /// In passive mode the link of highest priority, of equals the first. Former links serve where no configured one works.
    private func chosen(of working: [Int], _ mode: TotemSettings.LinkMode) -> [Int] {
        let configured = working.filter { !links[$0].parameters.isFormer }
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
    var path = PathDiscovery()
    var counters = LinkCounters()
    /// Since when the link is not configured any more.
    var formerSince: Instant?

    init(_ parameters: LinkParameters, now: Instant) {
        self.parameters = parameters
        health = LinkHealth(now: now)
    }

    var isUsable: Bool { health.isConnected && path.mtu != nil }

    /// When something is to be done if nothing happens.
    func deadline(now: Instant) -> Instant {
        let deadline = health.deadline(parameters, now: now)
        return path.deadline.map { min($0, deadline) } ?? deadline
    }
}
