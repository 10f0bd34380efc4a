import Basics
import Testing

@testable import Kronosnet

/// Two nodes whose links have an address at each end. A packet arrives only if a node is listening at its destination.
private struct Places {
    var nodes: [KronosnetProtocol]
    var now = Instant.origin
    var isReachable = [false, false]
    var losses = 0
    /// Former links that the protocol gave up, by node.
    var outgrown = [0, 0]
    private var effects: [KronosnetProtocol.Effect] = []

    static func place(_ node: Int, _ address: UInt64, port: UInt16 = 5405) -> Endpoint {
        Endpoint(low: UInt64(node) << 8 | address, port: port)
    }

    typealias Way = (number: UInt8, own: Endpoint, other: Endpoint, isUnconfigured: Bool)

    static func settings(_ node: Int, _ ways: [Way]) -> KronosnetProtocol.Settings {
        var settings = KronosnetProtocol.Settings(node: UInt16(node + 1))
        settings.peers = [
            .init(
                node: UInt16(2 - node),
                links: ways.map { way in
                    var link = LinkParameters(
                        number: way.number, local: way.own, remote: way.other, pingInterval: .milliseconds(200),
                        pingTimeout: .milliseconds(500))
                    link.isUnconfigured = way.isUnconfigured
                    return link
                })
        ]
        return settings
    }

    init(_ ways: [[Way]]) {
        nodes = ways.enumerated().map { KronosnetProtocol(Self.settings($0.offset, $0.element), now: .origin) }
    }

    mutating func reload(_ node: Int, _ ways: [Way]) {
        nodes[node].reconfigure(Self.settings(node, ways), now: now, into: &effects)
        perform(at: node)
    }

    mutating func run(_ duration: Duration) {
        let end = now + duration
        while now < end {
            now = now + .milliseconds(10)
            for index in nodes.indices where nodes[index].deadline(now: now) <= now {
                nodes[index].advance(now: now, into: &effects)
                perform(at: index)
            }
        }
    }

    /// Whether a packet of a node reaches the other.
    mutating func passes(from index: Int) -> Bool {
        guard let dispatch = nodes[index].dispatch(of: 20, to: nil, now: now, into: &effects) else { return false }
        return dispatch.links.contains { link in
            let parameters = nodes[index].settings.peers[link.peer].links[link.link]
            return nodes[1 - index].settings.peers[0].links.contains {
                $0.local == parameters.remote && $0.remote == parameters.local
            }
        }
    }

    private mutating func perform(at index: Int) {
        let batch = effects
        effects = []
        for effect in batch {
            switch effect {
            case .transmit(let bytes, _, let link): carry(bytes, from: index, over: link)
            case .reachabilityChanged(_, let isReachable):
                self.isReachable[index] = isReachable
                if !isReachable { losses += 1 }
            case .oldLinksUnneeded: outgrown[index] += 1
            case .deliver, .linkChanged, .mtuChanged, .report, .complain, .probeAnswered, .forward,
                .matrixChanged, .connectivityChanged:
                break
            }
        }
    }

    private mutating func carry(_ bytes: [UInt8], from index: Int, over link: KronosnetProtocol.LinkIndex) {
        let way = nodes[index].settings.peers[link.peer].links[link.link]
        let other = nodes[1 - index].settings.peers[0].links
        // No process listens there, or the sender's address is not listed.
        guard let own = way.local, other.contains(where: { $0.local == way.remote }),
            other.contains(where: { $0.remote.low == own.low })
        else { return }
        bytes.withUnsafeBytes {
            _ = nodes[1 - index].receive(
                $0, datagram: $0, from: own, at: way.remote, now: now, into: &effects)
        }
        perform(at: 1 - index)
    }
}

/// A link whose address, port or number changes at one node first and at the other later.
@Suite struct LinkAddressChangeTests {
    private static let (a, b) = (Places.place(0, 1), Places.place(1, 1))
    private static let changes: [(name: String, number: UInt8, a: Endpoint, b: Endpoint)] = [
        ("the first node's address", 0, Places.place(0, 2), b), ("the second node's address", 0, a, Places.place(1, 2)),
        ("both addresses", 0, Places.place(0, 2), Places.place(1, 2)),
        ("the port", 0, Places.place(0, 1, port: 5410), Places.place(1, 1, port: 5410)),
        ("the link's number", 1, Places.place(0, 2), Places.place(1, 2)),
    ]

    @Test(
        arguments: changes.indices, [0, 1])
    func nodesStayReachableWhileALinkIsReconfiguredOneNodeAtATime(change: Int, first: Int) {
        let new = Self.changes[change]
        var places = Places([[(0, Self.a, Self.b, false)], [(0, Self.b, Self.a, false)]])
        places.run(.seconds(3))
        #expect(places.isReachable == [true, true])
        func ways(_ node: Int) -> [Places.Way] {
            node == 0
                ? [(new.number, new.a, new.b, false), (0, Self.a, Self.b, true)]
                : [(new.number, new.b, new.a, false), (0, Self.b, Self.a, true)]
        }
        places.reload(first, ways(first))
        for _ in 0..<60 {
            places.run(.milliseconds(500))
            #expect(places.passes(from: 0) && places.passes(from: 1), "\(new.name), \(places.now)")
        }
        #expect(places.outgrown == [0, 0], "the other node still needs the old link")
        places.reload(1 - first, ways(1 - first))
        for _ in 0..<10 {
            places.run(.milliseconds(200))
            #expect(places.passes(from: 0) && places.passes(from: 1), "\(new.name), \(places.now)")
        }
        #expect(places.outgrown == [0, 0])
        places.run(.seconds(12))
        #expect(places.outgrown.allSatisfy { $0 > 0 })
        #expect(places.losses == 0)
        for node in [0, 1] { places.reload(node, Array(ways(node).prefix(1))) }
        places.run(.seconds(5))
        #expect(places.losses == 0 && places.passes(from: 0) && places.passes(from: 1))
    }
}
