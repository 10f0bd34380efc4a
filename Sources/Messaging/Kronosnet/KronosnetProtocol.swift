package import ClusterConfiguration
package import ClusterTypes

/// One node's side of the kronosnet (knet) wire protocol: link monitoring, fragmentation, reassembly and node
/// reachability.
///
/// It is a pure value that takes plaintext packets and times, and returns effects. The transport encrypts, fragments
/// and sends packets, following the routing and fragment size from ``dispatch(of:to:now:)``. Received packets have been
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
        package var pathInterval: Duration = .seconds(30)
        /// A fixed MTU for all links, in bytes; `nil` enables path MTU discovery.
        package var fixedMTU: Int?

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
        /// Asks the transport to encrypt these bytes and send them over a link. They are a ping, a pong or a path MTU
        /// packet.
        case transmit([UInt8], ControlKind, over: LinkIndex)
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
        /// A node's host has sent an exit notice for the current run of its daemon.
        case daemonExited(NodeID)
        /// The node's old links, which are no longer configured, can be removed, because a new link has worked for long
        /// enough.
        case oldLinksUnneeded(NodeID)
        /// The MTU changed. The value is the largest fragment payload that reaches every node, in bytes.
        case mtuChanged(Int)
        /// An informational log message.
        case report(String)
        /// An error that an administrator must fix. It can recur for every received packet, so it should be
        /// rate-limited.
        case complain(String)
    }

    var settings: Settings
    var peers: [PeerState]
    var places: [UInt16: Int]
    /// The sequence number of the last data packet. It runs from 1 to 65535 and then wraps.
    var sequence: UInt16 = 0
    /// This node's anti-replay counter. It is incremented whenever `sequence` wraps around (completes a "lap"), so that
    /// receivers can detect replayed packets; see ``ReplayFilter``. If `nil`, packets carry no such counter.
    package private(set) var lap: UInt16?
    /// The payload size of a fragment, in bytes. It is a safe minimum until a link's MTU is known.
    package internal(set) var fragmentLength: Int
    var nextLossCheck: Instant
    var lossDetector = LinkLossDetector()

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
    }

    static func places(_ peers: [Peer]) -> [UInt16: Int] {
        Dictionary(peers.indices.map { (peers[$0].node, $0) }) { first, _ in first }
    }

    /// Returns a fragment payload size that works on any IP network: 576 bytes minus the longest headers and the
    /// encryption overhead.
    static func smallestFragment(_ cryptoOverhead: CryptoOverhead) -> Int {
        cryptoOverhead.contentLength(inDatagram: 576 - 60)
    }

    // MARK: Sending

    /// How to send one outgoing packet: over which links, with which knet header, and in fragments of which size.
    package struct Dispatch {
        /// The links to use. Every fragment is sent over each of them.
        package var links: [LinkIndex]
        package var header: DataHeader
        /// The payload size of every fragment except the last.
        package var fragmentLength: Int
    }

    /// Assigns a sequence number to a Totem packet and chooses its links.
    ///
    /// - Parameters:
    ///   - length: the packet's length, in bytes.
    ///   - target: the destination node, or `nil` for all nodes.
    ///   - isUrgent: whether to use every working link regardless of the link mode, in case one has just failed.
    /// - Returns: `nil` if no destination is reachable or the length is invalid.
    package mutating func dispatch(
        of length: Int, to target: NodeID?, isUrgent: Bool = false, now: Instant, into effects: inout [Effect]
    ) -> Dispatch? {
        guard (1...WireFormat.contentLimit).contains(length) else { return nil }
        let mode = isUrgent ? nil : settings.linkMode
        var links: [LinkIndex] = []
        if let target {
            guard let node = UInt16(exactly: target.rawValue), let place = places[node] else { return nil }
            peers[place].appendRoute(place, mode, to: &links)
        } else {
            for place in peers.indices { peers[place].appendRoute(place, mode, to: &links) }
        }
        guard !links.isEmpty else { return nil }
        let count = (length + fragmentLength - 1) / max(1, fragmentLength)
        guard count <= WireFormat.fragmentLimit else { return nil }
        if sequence == .max { lap? &+= 1 }
        sequence = sequence == .max ? 1 : sequence + 1
        // Ping periodically, so that nodes that receive no data from this node keep up with its sequence numbers.
        if sequence % (.max / 8) == 0 { pingAll(isTimed: false, now: now, into: &effects) }
        return Dispatch(
            links: links,
            header: DataHeader(
                node: settings.node, sequence: sequence, isBroadcast: target == nil, fragmentCount: count, fragment: 0,
                lap: lap ?? 0),
            fragmentLength: fragmentLength)
    }

    /// The unencrypted packet that tells the peers that this run of the daemon has exited. It changes with `lap`, and
    /// is `nil` without one.
    package var exitNotice: [UInt8]? { lap.map { Packet.exitNotice(node: settings.node, lap: $0).bytes() } }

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
        let bytes = packet.bytes(length: length)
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
