package import Basics
package import CorosyncConf

/// One node's side of the kronosnet (knet) wire protocol: link monitoring, fragmentation, reassembly and node
/// reachability. Between nodes that support it, it also chooses links by quality, relays packets and shares the link
/// matrix.
///
/// It is a pure value that takes plaintext packets and times, and returns effects. The transport encrypts, fragments
/// and sends packets, following the routing and fragment size from ``Dispatch``. Received packets have been
/// authenticated if there is a key, but are never assumed to be well-formed.
///
/// - Source: kronosnet 1.25, header version 1, channel 0, as corosync 3 uses it.
package struct KronosnetProtocol {
    package struct Settings: Sendable, Equatable {
        package var node: UInt16
        package var peers: [Peer] = []
        package var linkMode = TotemSettings.LinkMode.passive
        package var cryptoOverhead = CryptoOverhead.plain
        /// How long a peer may be silent before it is considered unreachable. This is set to the token timeout.
        package var silenceLimit: Duration = .seconds(1)
        /// The time between path MTU discoveries.
        package var pathInterval = Self.defaultPathInterval
        static let defaultPathInterval: Duration = .seconds(30)
        /// A fixed MTU for all links, in bytes; `nil` enables path MTU discovery.
        package var fixedMTU: Int?
        /// Whether to relay and report links if there is a `lap`. Tests turn this off to imitate Corosync.
        package var canRelay = true

        package init(node: UInt16) { self.node = node }
    }

    package struct Peer: Sendable, Equatable {
        package var node: UInt16
        package var links: [LinkParameters]

        package init(node: UInt16, links: [LinkParameters]) {
            self.node = node
            self.links = links
        }
    }

    /// Identifies a link by two indices: the peer's position in ``Settings/peers``, and the link's position among that
    /// peer's links. It is valid until the settings change.
    package struct LinkIndex: Sendable, Hashable {
        package var peer: Int
        package var link: Int

        package init(peer: Int, link: Int) {
            self.peer = peer
            self.link = link
        }
    }

    package enum Effect: Equatable {
        /// Asks the transport to encrypt these bytes and send them over a link. They are a ping, a pong, a path MTU
        /// packet or a link report.
        case transmit([UInt8], ControlKind, over: LinkIndex)
        /// Asks the transport to send another node's datagram on as it is, still encrypted by that node.
        case forward([UInt8], over: LinkIndex)
        /// Delivers a complete Totem packet.
        case deliver([UInt8])
        /// A node became reachable because a link to it came up, or unreachable because it has been silent for
        /// ``Settings/silenceLimit``.
        case reachabilityChanged(NodeID, isReachable: Bool)
        /// A link came up or went down. If that changed a node's reachability, `reachabilityChanged` precedes this
        /// effect.
        case linkChanged
        /// A packet has arrived from a node that was probed.
        case probeAnswered(NodeID)
        /// The node's old links, which are no longer configured, can be removed, because a new link has worked for long
        /// enough.
        case oldLinksUnneeded(NodeID)
        /// The MTU changed. The value is the largest fragment payload that reaches every node, in bytes.
        case mtuChanged(Int)
        case matrixChanged(LinkMatrix)
        case connectivityChanged(Connectivity)
        case report(String, LogLevel = .info)
        /// An error that an administrator must fix. It can recur for every received packet, so it should be
        /// rate-limited.
        case complain(String)
    }

    package internal(set) var settings: Settings
    var peers: [PeerState]
    var places: [UInt16: Int]
    /// The sequence number of the last data packet. It runs from 1 to 65535 and then wraps.
    var sequence: UInt16 = 0
    /// This node's anti-replay counter. It is incremented whenever `sequence` wraps around (completes a "lap"), so that
    /// receivers can detect replayed packets; see ``ReplayFilter``. If `nil`, packets carry no such counter.
    private(set) var lap: UInt16?
    /// The payload size of a fragment, in bytes. It is a safe minimum until a link's MTU is known.
    package internal(set) var fragmentLength: Int
    var nextLossCheck: Instant
    var lossDetector = LinkLossDetector()
    var reports: ReportExchange
    var connectivity = Connectivity()
    /// What this node's report says apart from its paths.
    var standing = (isQuorate: false, resourceCount: 0)
    /// Limits how often all links are checked.
    var fullChecks = TokenBucket(capacity: 2, refill: .seconds(1))
    private var wasRetransmissionSmall = false

    /// Creates the protocol state with all links down.
    ///
    /// - Parameter lap: the initial value of the anti-replay counter (see ``ReplayFilter``). It should be random for
    ///   each run of the daemon. With `nil`, no counter is sent, as in libknet.
    package init(_ settings: Settings, lap: UInt16? = nil, now: Instant) {
        self.lap = lap
        self.settings = settings
        peers = settings.peers.map { PeerState($0, now: now) }
        places = Self.places(settings.peers)
        fragmentLength = Self.smallestFragment(settings.cryptoOverhead)
        nextLossCheck = now + Self.lossCheckInterval
        reports = ReportExchange(node: NodeID(UInt32(settings.node)), run: lap ?? 0, peerCount: peers.count)
    }

    var canRelay: Bool { settings.canRelay && lap != nil }

    func place(of node: NodeID) -> Int? { UInt16(exactly: node.rawValue).flatMap { places[$0] } }

    static func places(_ peers: [Peer]) -> [UInt16: Int] {
        Dictionary(peers.indices.map { (peers[$0].node, $0) }) { first, _ in first }
    }

    /// Returns a fragment payload size that works on any IP network: 576 bytes minus the longest headers and the
    /// encryption overhead.
    static func smallestFragment(_ cryptoOverhead: CryptoOverhead) -> Int {
        cryptoOverhead.contentLength(inDatagram: 576 - 60)
    }

    // MARK: Sending

    /// Assigns a sequence number to a Totem packet and chooses its links.
    ///
    /// - Parameters:
    ///   - length: the packet's length, in bytes.
    ///   - target: the destination node, or `nil` for all nodes.
    ///   - urgency: anything but `normal` also has all links checked, so ``deadline(now:)`` may change.
    /// - Returns: `nil` if no destination is reachable or the length is invalid.
    package mutating func dispatch(
        of length: Int, to target: NodeID?, urgency: Urgency = .normal, now: Instant, into effects: inout [Effect]
    ) -> Dispatch? {
        if urgency != .normal { checkAllLinks(now: now) }
        if urgency == .retransmission { wasRetransmissionSmall.toggle() }
        let isSmall = urgency == .retransmission && wasRetransmissionSmall
        let size = isSmall ? min(fragmentLength, Self.smallestFragment(settings.cryptoOverhead)) : fragmentLength
        let mode = urgency == .normal ? settings.linkMode : nil
        guard let target else {
            return dispatch(of: length, to: peers.indices, isBroadcast: true, mode, size, now: now, into: &effects)
        }
        guard let place = place(of: target) else { return nil }
        return dispatch(of: length, to: place..<place + 1, isBroadcast: false, mode, size, now: now, into: &effects)
    }

    /// - Parameters:
    ///   - targets: indices in `peers`.
    ///   - mode: the link mode; `nil` selects all working links.
    ///   - size: the payload size of a fragment.
    mutating func dispatch(
        of length: Int, to targets: some Sequence<Int>, isBroadcast: Bool, _ mode: TotemSettings.LinkMode?, _ size: Int,
        now: Instant, into effects: inout [Effect]
    ) -> Dispatch? {
        guard (1...WireFormat.contentLimit).contains(length) else { return nil }
        var (links, detours) = ([LinkIndex](), [Dispatch.Detour]())
        for place in targets where peers[place].isReachable {
            peers[place].appendRoute(place, mode, to: &links)
            if let via = peers[place].relay.via, let detour = detour(to: place, via: via) { detours.append(detour) }
        }
        let count = (length + size - 1) / max(1, size)
        guard !links.isEmpty || !detours.isEmpty, count <= WireFormat.fragmentLimit else { return nil }
        if sequence == .max { lap? &+= 1 }
        sequence = sequence == .max ? 1 : sequence + 1
        // Ping periodically, so that nodes that receive no data from this node keep up with its sequence numbers.
        if sequence % (.max / 8) == 0 { pingAll(isTimed: false, now: now, into: &effects) }
        let header = DataHeader(
            node: settings.node, sequence: sequence, isBroadcast: isBroadcast, fragmentCount: count, fragment: 0,
            lap: lap ?? 0)
        return Dispatch(links: links, detours: detours, header: header, fragmentLength: size)
    }

    /// Counts sent data packets.
    package mutating func sent(packets: Int, bytes: Int, over index: LinkIndex) {
        guard contains(index) else { return }
        peers[index.peer].links[index.link].counters.data.sent.add(bytes, packets: packets)
    }

    func contains(_ index: LinkIndex) -> Bool {
        peers.indices.contains(index.peer) && peers[index.peer].links.indices.contains(index.link)
    }

    mutating func transmit(
        _ packet: Packet, _ kind: ControlKind, length: Int = 0, _ index: LinkIndex, into effects: inout [Effect]
    ) {
        transmit(packet.bytes(length: length), kind, index, into: &effects)
    }

    mutating func transmit(_ bytes: [UInt8], _ kind: ControlKind, _ index: LinkIndex, into effects: inout [Effect]) {
        peers[index.peer].links[index.link].counters[keyPath: kind.counters].sent.add(
            settings.cryptoOverhead.encryptedLength(bytes.count))
        effects.append(.transmit(bytes, kind, over: index))
    }

    // MARK: Status

    /// A snapshot of a link's status.
    package struct LinkView {
        package var isConnected: Bool
        package var latency: Duration
        package var latencySamples: UInt32
        /// The payload size of a fragment; 0 while it is unknown.
        package var mtu: Int
        package var counters: LinkCounters
    }

    package func view(of index: LinkIndex) -> LinkView? {
        guard contains(index) else { return nil }
        let link = peers[index.peer].links[index.link]
        return LinkView(
            isConnected: link.health.isConnected, latency: link.health.latency, latencySamples: link.health.samples,
            mtu: link.path.mtu ?? 0, counters: link.counters)
    }

    /// Resets all counters.
    package mutating func resetCounters() {
        for place in peers.indices {
            for link in peers[place].links.indices {
                peers[place].links[link].counters = LinkCounters()
                peers[place].links[link].health.resetSamples()
            }
        }
    }
}
