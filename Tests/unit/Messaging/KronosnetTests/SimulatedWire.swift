import Basics
import Kronosnet

/// Nodes on a simulated network. Packets arrive immediately unless the network is cut, has a small MTU or drops them.
struct SimulatedWire {
    var nodes: [KronosnetProtocol]
    var now = Instant.origin
    var delivered: [[[UInt8]]]
    var events: [[KronosnetProtocol.Effect]]
    /// Links, by number, over which nothing passes.
    var cut: Set<UInt8> = []
    /// Nodes, by index, that get nothing.
    var deaf: Set<Int> = []
    /// How probably a packet vanishes.
    var loss: (probability: Double, generator: SeededGenerator)?
    var width = 1500
    /// Returns whether to drop a packet, given the indices of its sender and receiver, its link and its bytes.
    var drops: (_ from: Int, _ to: Int, _ link: UInt8, _ bytes: [UInt8]) -> Bool = { _, _, _, _ in false }
    /// The datagrams that relays have passed on.
    private(set) var forwarded: [[UInt8]] = []
    private(set) var packetCount = 0
    private var effects: [KronosnetProtocol.Effect] = []

    static func remote(_ node: UInt16, link: UInt8) -> Endpoint {
        Endpoint(low: UInt64(node) << 8 | UInt64(link), port: 5405)
    }

    static func settings(_ node: UInt16, of count: UInt16, links: UInt8) -> KronosnetProtocol.Settings {
        var settings = KronosnetProtocol.Settings(node: node)
        for peer in 1...count where peer != node {
            settings.peers.append(
                .init(
                    node: peer,
                    links: (0..<links).map { link in
                        LinkParameters(
                            number: link, remote: remote(peer, link: link), pingInterval: .milliseconds(200),
                            pingTimeout: .milliseconds(500))
                    }))
        }
        return settings
    }

    /// - Parameter hasLaps: whether the nodes behave like Lockstep rather than like libknet.
    init(
        nodes count: UInt16 = 2, links: UInt8 = 1, hasLaps: Bool = false,
        _ change: (inout KronosnetProtocol.Settings) -> Void = { _ in }
    ) {
        nodes = (1...count).map { node in
            var settings = Self.settings(node, of: count, links: links)
            change(&settings)
            return KronosnetProtocol(settings, lap: hasLaps ? node * 100 : nil, now: .origin)
        }
        delivered = Array(repeating: [], count: Int(count))
        events = Array(repeating: [], count: Int(count))
    }

    /// Lets time pass, in steps of 10 ms; `silent` nodes do nothing.
    mutating func run(_ duration: Duration, silent: Set<Int> = []) {
        let end = now + duration
        while now < end {
            now = now + .milliseconds(10)
            for index in nodes.indices where !silent.contains(index) && nodes[index].deadline(now: now) <= now {
                nodes[index].advance(now: now, into: &effects)
                perform(at: index, silent: silent)
            }
        }
    }

    /// Sends a packet; returns the datagrams of its first route.
    @discardableResult
    mutating func send(
        _ packet: [UInt8], from index: Int, to node: NodeID? = nil, urgency: KronosnetProtocol.Urgency = .normal
    ) -> [[UInt8]] {
        let dispatch = nodes[index].dispatch(
            of: packet.count, to: node, urgency: urgency, now: now, into: &effects)
        guard let dispatch else { return [] }
        perform(at: index)
        let datagrams = dispatch.datagrams(of: packet)
        for (bytes, link) in datagrams { carry(bytes, from: index, over: link) }
        return datagrams.prefix(dispatch.header.fragmentCount).map(\.bytes)
    }

    /// Brings bytes to a node, from wherever.
    mutating func inject(_ bytes: [UInt8], at index: Int, from source: Endpoint) {
        bytes.withUnsafeBytes {
            _ = nodes[index].receive($0, datagram: $0, from: source, now: now, into: &effects)
        }
        perform(at: index)
    }

    private mutating func carry(
        _ bytes: [UInt8], from index: Int, over link: KronosnetProtocol.LinkIndex, silent: Set<Int> = []
    ) {
        let peer = nodes[index].settings.peers[link.peer]
        let number = peer.links[link.link].number
        let target = Int(peer.node) - 1
        packetCount += 1
        guard !drops(index, target, number, bytes), !cut.contains(number), !deaf.contains(target),
            !silent.contains(target)
        else { return }
        if let loss, self.loss?.generator.chance(loss.probability) ?? false { return }
        bytes.withUnsafeBytes {
            _ = nodes[target].receive(
                $0, datagram: $0, from: Self.remote(UInt16(index + 1), link: number), now: now, into: &effects)
        }
        perform(at: target, silent: silent)
    }

    private mutating func perform(at index: Int, silent: Set<Int> = []) {
        let batch = effects
        effects = []
        for effect in batch {
            switch effect {
            case .transmit(let bytes, _, let link):
                if bytes.count + 28 > width {
                    nodes[index].tooLarge(over: link, limit: width, now: now, into: &effects)
                    perform(at: index, silent: silent)
                } else {
                    carry(bytes, from: index, over: link, silent: silent)
                }
            case .forward(let bytes, let link):
                forwarded.append(bytes)
                carry(bytes, from: index, over: link, silent: silent)
            case .deliver(let packet): delivered[index].append(packet)
            case .reachabilityChanged, .linkChanged, .oldLinksUnneeded, .mtuChanged, .report, .complain,
                .probeAnswered, .matrixChanged, .connectivityChanged:
                events[index].append(effect)
            }
        }
    }
}

extension SimulatedWire {
    /// Returns Lockstep nodes whose links are up and steady, with the ping interval of a cluster of that size.
    static func established(_ count: UInt16, links: UInt8 = 1, older: Set<UInt16> = []) -> SimulatedWire {
        var wire = SimulatedWire(nodes: count, links: links, hasLaps: true) { settings in
            settings.canRelay = !older.contains(settings.node)
            settings.silenceLimit = .seconds(3)
            for peer in settings.peers.indices {
                for link in 0..<Int(links) {
                    settings.peers[peer].links[link].idlePingInterval = LinkParameters.idlePingInterval(
                        nodeCount: Int(count))
                }
            }
        }
        wire.run(.seconds(3))
        return wire
    }

    /// Cuts all links between these pairs of node IDs, and repairs all others.
    mutating func sever(_ pairs: [Set<Int>]) { drops = { from, to, _, _ in pairs.contains([from + 1, to + 1]) } }

    func log(of node: Int) -> [String] {
        events[node - 1].compactMap { if case .report(let text, _) = $0 { text } else { nil } }
    }
}
