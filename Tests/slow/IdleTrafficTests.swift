import Basics
import Kronosnet
import Testing

@Suite struct IdleTrafficTests {
    @Test func idleTrafficPerNodeGrowsLittleWithTheCluster() {
        let rates = ([8, 20] as [UInt16]).map { count in
            var wire = SimulatedWire.established(count)
            wire.run(.seconds(30))
            let before = wire.packetCount
            wire.run(.seconds(30))
            return (wire.packetCount - before) / Int(count) / 30
        }
        #expect(rates.allSatisfy { $0 <= 6 })
    }
}
