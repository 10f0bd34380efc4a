package import Basics
package import CorosyncConf
internal import Kronosnet

/// A transport's settings: the local node, its peers and the links between them, with all addresses resolved.
package struct TransportSettings: Sendable, Equatable {
    /// The largest node ID that knet supports.
    package static let nodeLimit: UInt32 = 65535
    /// The largest packet, in bytes: KNET_MAX_PACKET_SIZE.
    package static let packetLimit = 65536
    /// The allowed key lengths, in bytes: KNET_MIN_KEY_LEN to KNET_MAX_KEY_LEN.
    package static let keyLengths = 128...4096

    /// One network path between this node and another.
    package struct Link: Sendable, Equatable {
        package var number: Int
        package var local: SocketAddress
        package var remote: SocketAddress
        package var priority: UInt8
        package var pingInterval: Duration
        package var pingTimeout: Duration
        /// The longer ping timeout to use while the link is losing packets. It is `nil` (the timeout never changes) if
        /// `knet_ping_timeout` is set or the peer has several links.
        package var lossyPingTimeout: Duration?
        /// See `LinkParameters.idlePingInterval`. It is `nil` if any timer that affects pings is configured.
        package var idlePingInterval: Duration?
        package var pingPrecision: UInt32
        package var pongCount: UInt8
        package var protocolName: LinkSettings.TransportProtocol
        /// Whether this link has been removed from the local node's configuration. It is kept for now, because the peer
        /// may not have reloaded its own configuration yet.
        package var isUnconfigured = false

        /// Returns whether both links have the same number and addresses, ignoring their timers.
        func hasSameEndpoints(_ other: Link) -> Bool {
            number == other.number && local == other.local && remote == other.remote
        }
    }

    package struct Peer: Sendable, Equatable {
        package var node: NodeID
        package var links: [Link]
    }

    /// The encryption and authentication settings.
    package struct Protection: Sendable, Equatable {
        package var choice: CryptoSettings.Choice
        /// The contents of a corosync-keygen(8) key file. Its length must be in ``TransportSettings/keyLengths``.
        package var key: [UInt8]
    }

    /// The settings of ``DatagramTransport``, which uses plain UDP instead of knet.
    package struct Datagrams: Sendable, Equatable {
        /// The multicast or broadcast address; `nil` for unicast.
        package var shared: SocketAddress?
        /// The TTL of multicast packets.
        package var hops = 1
    }

    package var node: NodeID
    /// The settings for `transport: udp` or `udpu`; `nil` if the transport is knet.
    package var datagrams: Datagrams?
    /// The local node's address on each link, by link number. Unlike the links in `peers`, these are also known in a
    /// single-node cluster.
    package var ownAddresses: [Int: SocketAddress] = [:]
    package var peers: [Peer] = []
    package var linkMode = TotemSettings.LinkMode.passive
    /// How long a peer may be silent before it is considered unreachable. Its links may go down sooner without making
    /// it unreachable. This is set to the token timeout. The libknet transport ignores it.
    package var silenceLimit: Duration = .seconds(1)
    package var protection: Protection?
    package var compression: TotemSettings.CompressionSettings?
    package var blocksUnlistedAddresses = true
    /// The DSCP value of outgoing packets (`ip_dscp`), from 0 to 63. The value 0 selects IPTOS_LOWDELAY, which is what
    /// libknet uses. The libknet transport ignores this setting.
    package var dscp = 0
    package var pathMTUInterval: Duration = .seconds(30)
    /// A fixed MTU in bytes; 0 enables path MTU discovery.
    package var mtu = 0
    /// Whether to log the transport's debug messages.
    package var isVerbose = false

    package init(node: NodeID) { self.node = node }
}

extension TransportSettings {
    /// Creates the transport settings for one node. Resolves host names, so it may block.
    ///
    /// - Parameters:
    ///   - local: the local node.
    ///   - key: the contents of the key file; `nil` if there is none.
    /// - Throws: if an address does not resolve, a node ID is out of range for knet, or the key is unusable.
    package init(
        _ settings: ClusterSettings, local: ConfiguredNode, key: [UInt8]?
    ) throws(TransportFailure) {
        self.init(node: local.id)
        linkMode = settings.totem.linkMode
        silenceLimit = max(.milliseconds(1), settings.effectiveToken)
        compression = settings.totem.compression
        blocksUnlistedAddresses = settings.totem.blocksUnlistedAddresses
        pathMTUInterval = settings.totem.pathMTUInterval
        mtu = settings.totem.knetMTU
        dscp = settings.totem.dscp
        isVerbose = settings.logging.isVerbose
        if settings.totem.transport == .knet {
            protection = try Self.protection(settings, key: key)
            for node in settings.nodes { _ = try Self.knetHostID(node.id) }
        } else {
            datagrams = try Self.datagrams(settings)
        }
        for address in local.addresses {
            let port = settings.links.first { $0.number == address.link }?.port ?? 0
            ownAddresses[address.link] = try .resolve(
                address.address, port: port, family: settings.totem.addressFamily)
        }
        for node in settings.nodes where node.id != local.id {
            peers.append(Peer(node: node.id, links: try Self.links(settings, local: local, remote: node)))
        }
    }

    /// This node's addresses that are not currently assigned to any interface, sorted by link number.
    package var missingAddresses: [(link: Int, address: SocketAddress)] {
        ownAddresses.filter { !$0.value.isLocal }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// Checks that at least one link can be used. A node can start with some addresses missing, and uses them once they
    /// appear.
    ///
    /// - Throws: if this host has none of the node's addresses.
    package func requireAnAddress() throws(TransportFailure) {
        let missing = missingAddresses
        if missing.count == ownAddresses.count { try missing.first?.address.checkIsLocal() }
    }

    /// Returns a node's 16-bit knet host ID.
    package static func knetHostID(_ node: NodeID) throws(TransportFailure) -> UInt16 {
        guard let number = UInt16(exactly: node.rawValue), number > 0 else {
            throw TransportFailure("nodeid \(node) is out of range: transport knet supports 1 to \(nodeLimit)")
        }
        return number
    }

    /// Whether ``KronosnetTransport`` supports these settings. Compression and SCTP require libknet.
    package var isForKronosnetTransport: Bool {
        datagrams == nil && compression == nil && peers.allSatisfy { $0.links.allSatisfy { $0.protocolName == .udp } }
    }

    private static func datagrams(_ settings: ClusterSettings) throws(TransportFailure) -> Datagrams {
        guard let shared = settings.totem.multicastAddress else { return Datagrams() }
        let port = settings.links.first?.port ?? UInt16(LinkSettings.defaultPort)
        return Datagrams(shared: try .resolve(shared.address, port: port, family: .ipv4), hops: shared.hops)
    }

    private static func protection(
        _ settings: ClusterSettings, key: [UInt8]?
    ) throws(TransportFailure) -> Protection? {
        guard let choice = settings.totem.crypto.choice(hasKey: key != nil) else { return nil }
        guard let key else {
            throw TransportFailure(
                "\(settings.file) enables encryption, but there is no authkey; create one with: lockstep keygen")
        }
        guard keyLengths.contains(key.count) else {
            throw TransportFailure(
                "the authkey is \(key.count) bytes long; it must be \(keyLengths.lowerBound) to \(keyLengths.upperBound) bytes"
            )
        }
        return Protection(choice: choice, key: key)
    }

    private static func links(
        _ settings: ClusterSettings, local: ConfiguredNode, remote: ConfiguredNode
    ) throws(TransportFailure) -> [Link] {
        var links: [Link] = []
        for link in settings.links {
            guard let here = local.addresses.first(where: { $0.link == link.number }),
                let there = remote.addresses.first(where: { $0.link == link.number })
            else { continue }
            let family = settings.totem.addressFamily
            let token = settings.timerBase
            links.append(
                Link(
                    number: link.number,
                    local: try SocketAddress.resolve(here.address, port: link.port, family: family),
                    remote: try SocketAddress.resolve(there.address, port: link.port, family: family),
                    priority: link.priority,
                    pingInterval: link.pingInterval
                        ?? DefaultPingInterval.interval(token: token, pongCount: link.pongCount),
                    pingTimeout: link.effectivePingTimeout(token: token),
                    pingPrecision: link.pingPrecision, pongCount: link.pongCount, protocolName: link.protocolName))
        }
        if settings.totem.token == nil, settings.links.allSatisfy({ $0.pingTimeout == nil && $0.pingInterval == nil }) {
            let interval = LinkParameters.idlePingInterval(nodeCount: settings.nodes.count)
            for index in links.indices { links[index].idlePingInterval = interval }
        }
        if links.count == 1, settings.links.allSatisfy({ $0.pingTimeout == nil }) {
            // This exceeds the token timeout, so a silent node is detected before its link times out.
            links[0].lossyPingTimeout = settings.effectiveToken * 3
            let relaxed = DefaultPingInterval.relaxed(
                links[0].pingInterval, token: settings.timerBase, nodeCount: settings.nodes.count)
            if relaxed != links[0].pingInterval, settings.links.allSatisfy({ $0.pingInterval == nil }) {
                (links[0].pingInterval, links[0].pingTimeout) = (relaxed, settings.timerBase)
            }
        }
        return links
    }
}
