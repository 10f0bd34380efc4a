import Basics
import Testing

@testable import Kronosnet

@Suite struct PathMTUDiscoveryTests {
    private static let sealed = CryptoOverhead(blockSize: 16, saltSize: 16, digestSize: 32)

    private func path(_ cryptoOverhead: CryptoOverhead) -> PathMTUDiscovery.Path {
        PathMTUDiscovery.Path(
            cryptoOverhead: cryptoOverhead, overhead: 28, latency: .milliseconds(1), interval: .seconds(30),
            fixedMTU: nil)
    }

    /// Looks on a path of which the interface takes `interface` bytes and the rest `width`, losing some probes.
    private func discover(
        _ cryptoOverhead: CryptoOverhead, interface: Int, width: Int, losing: Set<Int> = []
    ) -> (mtu: Int?, probes: Int, time: Duration) {
        var discovery = PathMTUDiscovery()
        let path = path(cryptoOverhead)
        var now = Instant.origin
        discovery.start(path, now: now)
        var probes = 0
        while discovery.probe != nil, probes < 200 {
            guard let sending = discovery.advance(path, now: now) else {
                now = discovery.deadline ?? now
                continue
            }
            probes += 1
            #expect(cryptoOverhead.encryptedLength(sending.length) + 28 == sending.size)
            if sending.size > interface {
                discovery.refused(limit: interface, path, now: now)
            } else if sending.size <= width, !losing.contains(probes) {
                discovery.answered(size: sending.size, path, now: now)
            }
        }
        return (discovery.mtu, probes, now - .origin)
    }

    @Test(arguments: [CryptoOverhead.plain, sealed])
    func interfaceMTUIsFoundWithTwoProbes(cryptoOverhead: CryptoOverhead) {
        let found = discover(cryptoOverhead, interface: 1500, width: 1500)
        #expect(found.mtu == cryptoOverhead.contentLength(inDatagram: 1472))
        #expect(found.probes == 2)
        #expect(found.time == .zero)
        #expect(
            discover(cryptoOverhead, interface: 65536, width: 65536).mtu
                == cryptoOverhead.contentLength(inDatagram: 65507))
    }

    @Test(
        arguments: [CryptoOverhead.plain, sealed])
    func pathMTUBelowInterfaceMTUIsFoundDespiteLostProbes(cryptoOverhead: CryptoOverhead) {
        for width in [600, 1280, 1400, 1492, 8999] {
            let expected = cryptoOverhead.contentLength(inDatagram: width - 28)
            #expect(discover(cryptoOverhead, interface: 9000, width: width).mtu == expected)
            #expect(discover(cryptoOverhead, interface: 9000, width: width, losing: [4, 8, 9, 13]).mtu == expected)
        }
    }

    @Test func discoveryFailsAndSchedulesRetryWhenAllProbesAreLost() {
        var discovery = PathMTUDiscovery()
        let path = path(Self.sealed)
        var now = Instant.origin
        discovery.start(path, now: now)
        var steps = 0
        while discovery.probe != nil, steps < 1000 {
            _ = discovery.advance(path, now: now)
            now = discovery.deadline ?? now
            steps += 1
        }
        #expect(discovery.mtu == nil)
        #expect(discovery.hasFailed)
        #expect(discovery.deadline != nil)
    }

    /// Found by chaos: a document could not be sent until the next search, and the cluster stood still for 30 s.
    @Test(arguments: 1...8)
    func briefOutageDuringMTUDiscoveryDoesNotBlockMaximumSizePackets(seconds: Int) {
        var wire = SimulatedWire { $0.peers[0].links[0].pingTimeout = .seconds(10) }
        wire.run(.seconds(30))
        wire.cut = [0]
        wire.run(.seconds(seconds))
        wire.cut = []
        wire.run(.seconds(1))
        wire.send(Array(repeating: 7, count: WireFormat.contentLimit), from: 0)
        #expect(wire.delivered[1].map(\.count) == [WireFormat.contentLimit])
    }

    @Test func replyThatMatchesNoPendingProbeIsIgnored() {
        var discovery = PathMTUDiscovery()
        let path = path(Self.sealed)
        discovery.answered(size: 1500, path, now: .origin)
        #expect(discovery == PathMTUDiscovery())
        discovery.start(path, now: .origin)
        let before = discovery
        for size in [0, 1, 1500, 65535, -1] where size != before.probe?.size {
            discovery.answered(size: size, path, now: .origin)
        }
        #expect(discovery == before)
    }
}
