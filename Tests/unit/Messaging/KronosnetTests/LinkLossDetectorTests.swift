import Basics
import Testing

@testable import Kronosnet

@Suite struct LinkLossDetectorTests {
    private var lossDetector = LinkLossDetector()
    private static let node = NodeID(2)

    private mutating func checkForLoss(
        _ second: Int, sent: UInt64, answered: UInt64, downs: UInt64 = 0, isConnected: Bool = true
    ) -> Bool? {
        let count = LinkLossDetector.Count(sent: sent, answered: answered, downs: downs, isConnected: isConnected)
        return lossDetector.checkForLoss(at: Self.node, count, now: .origin + .seconds(Int64(second)))
    }

    @Test mutating func pingsInFlightAreNotCountedAsLost() {
        let changes = (0...30).map { checkForLoss($0, sent: UInt64($0) * 5 + 5, answered: UInt64($0 * 5 + 3 + $0 % 3)) }
        #expect(changes.allSatisfy { $0 == nil })
    }

    @Test mutating func lostPingOnWorkingLinkTemporarilyExtendsTheTimeout() {
        for second in 0..<10 {
            #expect(checkForLoss(second, sent: UInt64(second) * 5, answered: UInt64(second) * 5) == nil)
        }
        let changes = (10..<20).map { checkForLoss($0, sent: UInt64($0) * 5, answered: UInt64($0) * 5 - 1) }
        #expect(changes.compactMap { $0 } == [true])
        let later = 20 + Int(LinkLossDetector.memory.milliseconds / 1000)
        #expect(checkForLoss(later, sent: 100, answered: 99) == false)
    }

    @Test mutating func unansweredPingsToDeadNodeAreNotCountedAsLoss() {
        for second in 0..<10 {
            #expect(checkForLoss(second, sent: UInt64(second) * 5, answered: UInt64(second) * 5) == nil)
        }
        #expect(checkForLoss(10, sent: 50, answered: 46) == nil)
        #expect(checkForLoss(11, sent: 55, answered: 46) == nil)
        #expect(checkForLoss(12, sent: 60, answered: 46, downs: 1, isConnected: false) == nil)
        for second in 13..<30 {
            #expect(checkForLoss(second, sent: UInt64(second) * 5, answered: UInt64(second) * 5 - 14, downs: 1) == nil)
        }
    }

    @Test mutating func resetOfThePingCountersIsNotCountedAsPacketLoss() {
        for second in 0..<10 {
            #expect(checkForLoss(second, sent: UInt64(second) * 5, answered: UInt64(second) * 5) == nil)
        }
        for second in 0..<10 {
            #expect(checkForLoss(10 + second, sent: UInt64(second) * 5, answered: UInt64(second) * 5) == nil)
        }
    }
}
