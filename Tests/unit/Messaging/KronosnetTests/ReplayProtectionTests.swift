import Basics
import Testing

@testable import Kronosnet

/// An attacker without the key records the packets of node 1 and sends them to node 2 later.
@Suite struct ReplayProtectionTests {
    private let source = SimulatedWire.remote(1, link: 0)

    private func restart(_ wire: inout SimulatedWire, lap: UInt16?) {
        wire.nodes[0] = KronosnetProtocol(SimulatedWire.settings(1, of: 2, links: 1), lap: lap, now: wire.now)
        wire.run(.milliseconds(300))
        wire.delivered[1] = []
    }

    /// Small ones, and some of several fragments.
    private func packets(_ mark: UInt8) -> [[UInt8]] {
        (0..<50).map { [mark, UInt8($0)] + Array(repeating: mark, count: $0 % 5 == 0 ? 4000 : 20) }
    }

    @Test(arguments: [true, false])
    func replayingPacketsRecordedBeforeARestartDoesNotBlockNewPackets(statesLaps: Bool) {
        var wire = SimulatedWire()
        restart(&wire, lap: statesLaps ? 100 : nil)
        let recorded = packets(1).flatMap { wire.send($0, from: 0) }
        restart(&wire, lap: statesLaps ? 7 : nil)
        for fragment in recorded { wire.inject(fragment, at: 1, from: source) }
        #expect(wire.delivered[1].isEmpty == statesLaps, "those of libknet reach Totem, which knows their ring")
        wire.delivered[1] = []
        for packet in packets(2) { wire.send(packet, from: 0) }
        #expect(wire.delivered[1] == packets(2))
    }

    @Test func packetsRecordedBeforeARestartAreDroppedEvenAfterAReplayedPong() {
        var wire = SimulatedWire()
        restart(&wire, lap: 100)
        let recorded = wire.send([1], from: 0)
        restart(&wire, lap: 7)
        for milliseconds in stride(from: UInt64(0), through: 600, by: 10) {
            let ping = Packet.Ping(
                node: 1, link: 0, seconds: 0, nanoseconds: milliseconds * 1_000_000, sequence: 0, isTimed: true)
            wire.inject(Packet.pong(ping, lap: 100).bytes(), at: 1, from: source)
        }
        wire.send([2], from: 0)
        for fragment in recorded { wire.inject(fragment, at: 1, from: source) }
        #expect(wire.delivered[1] == [[2]])
    }

    @Test func packetsFromBeforeSequenceWraparoundCannotBeReplayed() {
        var wire = SimulatedWire()
        restart(&wire, lap: .max)
        wire.nodes[0].sequence = .max - 10
        let recorded = packets(1).flatMap { wire.send($0, from: 0) }
        #expect(wire.delivered[1] == packets(1))
        wire.run(.seconds(1))
        wire.nodes[1].peers[0].forgetPackets()
        wire.inject(recorded[3], at: 1, from: source)
        #expect(wire.delivered[1] == packets(1))
    }

    @Test func nodeStaysReachableAfterSwitchingToOrFromLibknet() {
        var wire = SimulatedWire()
        for lap in [100, nil, 7] as [UInt16?] {
            restart(&wire, lap: lap)
            wire.send([1], from: 0)
            #expect(wire.delivered[1] == [[1]])
        }
    }
}
