import Basics
import Testing

@testable import CIB

@Suite struct DiskFailureTests {
    private var world = ReplicaHarness(2)

    init() {
        world.installGroup()
        world.settle()
    }

    /// Whether the change was promised to last; `nil` when it was not carried out, or not answered.
    private mutating func change(_ number: UInt64, _ change: CIBChange? = nil) -> Bool? {
        world.request(CIBRequestID(number), change ?? creation("r\(number)"), at: NodeID(1))
        world.settle()
        return isDurable(number)
    }

    private func isDurable(_ number: UInt64) -> Bool? {
        if case .done(_, let isDurable) = world.outcomes[CIBRequestID(number)] { isDurable } else { nil }
    }

    private var failing: [NodeID]? { world.nodes[NodeID(1)]?.replica.diskFailures.map(\.node) }

    @Test mutating func changeSucceedsButIsNotDurableWhileOneNodesDiskIsFull() {
        world.fillDisk(2, true)
        let answers = [change(1), change(2), change(3, CIBChange([.modify(dummy("r1"))], origin: testOrigin))]
        #expect(answers == [false, false, false] && failing == [NodeID(2)])
        #expect(world.reports.count == 1, "the same failure is logged once")
        world.fillDisk(2, false)
        let later = change(4)
        #expect(later == true && failing == [])
        #expect(world.nodes[NodeID(2)]?.disk?.resourceIDs == ["r1", "r2", "r4"])
    }

    @Test mutating func failedDiskWriteIsRetriedWithoutWaitingForTheNextCIBChange() {
        world.fillDisk(2, true)
        _ = change(1)
        world.fillDisk(2, false)
        world.give(.storeTimedOut, to: NodeID(2))
        world.settle()
        #expect(failing == [] && world.nodes[NodeID(2)]?.disk?.resourceIDs == ["r1"])
    }

    @Test mutating func diskAlreadyKnownToBeHungDoesNotDelayLaterCIBChanges() {
        world.hangingDisk = NodeID(2)
        let first = change(1)
        #expect(first == nil)
        world.give(.storeTimedOut, to: NodeID(2))
        world.settle()
        #expect(isDurable(1) == false)
        world.installGroup()
        let second = change(2)
        #expect(second == false && failing == [NodeID(2)])
        world.hangingDisk = nil
        let third = change(3)
        world.settle()
        let fourth = change(4)
        #expect(third != nil && fourth == true && failing == [])
    }
}
