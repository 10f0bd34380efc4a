import Basics
import Testing

@testable import Kronosnet

@Suite struct LinkQualityTests {
    private func linksInUse(_ wire: SimulatedWire) -> [Int] { wire.nodes[0].peers[0].active }

    private func lose(
        _ probability: Double, in wire: inout SimulatedWire, where matches: @escaping (Int, UInt8) -> Bool
    ) {
        var generator = SeededGenerator(seed: 1)
        wire.drops = { from, _, link, _ in matches(from, link) && generator.chance(probability) }
    }

    @Test func lossyLinkIsLeftAloneUntilItHasRecovered() throws {
        var wire = SimulatedWire.established(2, links: 2)
        lose(0.3, in: &wire) { from, link in from == 0 && link == 0 }
        wire.run(.seconds(5))
        for _ in 0..<60 {
            wire.run(.milliseconds(500))
            #expect(linksInUse(wire) == [1])
        }
        let (outbound, inbound) = (try #require(wire.path(1, 2)?.links[0]), try #require(wire.path(2, 1)?.links[0]))
        #expect(outbound.isLossy && (15...45).contains(outbound.lossPercent) && inbound.lossPercent == 0)
        #expect(!outbound.dropsLargePackets, "random loss is not taken for a smaller MTU")
        wire.sever([])
        wire.run(.seconds(60))
        #expect(linksInUse(wire) == [0])
    }

    @Test func holdDownGrowsWithEachFailure() {
        var wire = SimulatedWire.established(2, links: 2)
        for seconds in [2, 4, 8] {
            wire.cut = [0]
            wire.run(.seconds(2))
            wire.cut = []
            wire.run(.seconds(seconds))
            #expect(linksInUse(wire) == [1])
            wire.run(.seconds(1))
            #expect(linksInUse(wire) == [0])
        }
    }

    @Test func pauseOfThePeerIsNotHeldAgainstTheLink() {
        var quality = LinkQuality(shortestWait: .milliseconds(50))
        var (now, sent) = (Instant.origin, [Instant]())
        while now < .origin + .seconds(3) {
            _ = (quality.advance(now: now), quality.pinged(at: now, mayPad: false))
            sent.append(now)
            now = quality.deadline ?? now
        }
        #expect(quality.isSilent)
        quality.otherRouteAnswered(now: now)
        for (count, moment) in sent.enumerated() {
            quality.answered(pingSentAt: moment, arrivals: UInt8(count), now: now)
        }
        #expect(quality.isGood && !quality.hasRecentLoss)
    }

    @Test func shortOutageIsNeitherLossNorASmallerMTU() {
        var wire = SimulatedWire.established(2)
        for length in [300, 700, 2500] {
            wire.cut = [0]
            wire.run(.milliseconds(length))
            wire.cut = []
            wire.run(.seconds(20))
        }
        #expect(!wire.log(of: 1).contains { $0.contains("losing") || $0.contains("MTU") })
        #expect(!wire.events[0].contains { if case .mtuChanged(let length) = $0 { length < 400 } else { false } })
    }

    @Test func pathThatDropsLargePacketsIsFoundWithoutAnyData() {
        var wire = SimulatedWire.established(5)
        wire.drops = { _, to, _, bytes in to == 1 && bytes.count + 28 > 1400 }
        wire.run(.seconds(5))
        let link = wire.path(1, 2, seenBy: 5)?.links.first
        #expect(link?.mtu == 1400 && link?.interfaceMTU == 1500 && link?.isLossy == false)
        let packet = [UInt8](repeating: 1, count: 6000)
        wire.send(packet, from: 0)
        #expect(wire.delivered[1] == [packet])
        wire.sever([])
        wire.run(.seconds(35))
        #expect(wire.log(of: 1).last == "link 0 to node 2 carries packets up to its MTU again")
    }

    @Test func repeatedRetransmissionUsesSmallFragmentsAndTheOtherLink() {
        var wire = SimulatedWire.established(2, links: 2)
        wire.drops = { _, _, link, bytes in link == 0 || bytes.count > 600 }
        let packet = [UInt8](repeating: 1, count: 6000)
        wire.send(packet, from: 0)
        #expect(wire.delivered[1].isEmpty)
        wire.send(packet, from: 0, urgency: .retransmission)
        #expect(wire.delivered[1] == [packet])
    }
}
