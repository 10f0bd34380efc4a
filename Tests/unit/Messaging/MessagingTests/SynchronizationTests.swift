import Basics
import Testing

@testable import Messaging

@Suite struct SynchronizationTests {
    private var synchronization = Synchronization(services: [2, 5])

    private mutating func build(from node: UInt32, _ services: [UInt32] = [2, 5]) -> [Synchronization.Effect] {
        synchronization.receive(
            .messageDelivered(.serviceBuild(ring, services: services), sender: NodeID(node)))
    }

    private mutating func barrier(from node: UInt32) -> [Synchronization.Effect] {
        synchronization.receive(.messageDelivered(.barrier(ring), sender: NodeID(node)))
    }

    private mutating func start() {
        _ = synchronization.receive(.transitional([NodeID(1)]))
        _ = synchronization.receive(.regular(ring, members: [NodeID(1), NodeID(2)]))
    }

    @Test mutating func servicesSynchronizeInOrderWithOneBarrierEach() {
        _ = synchronization.receive(.transitional([NodeID(1)]))
        #expect(
            synchronization.receive(.regular(ring, members: [NodeID(1), NodeID(2)])) == [
                .multicast(.serviceBuild(ring, services: [2, 5])),
                .begin(ring: ring, members: [NodeID(1), NodeID(2)], together: [NodeID(1)]),
            ])
        #expect(build(from: 1) == [])
        #expect(build(from: 2) == [.sendState(service: 2), .multicast(.barrier(ring))])
        #expect(barrier(from: 2) == [])
        #expect(barrier(from: 1) == [.activate(service: 2), .sendState(service: 5), .multicast(.barrier(ring))])
        #expect(barrier(from: 1) == [])
        #expect(barrier(from: 2) == [.activate(service: 5), .complete])
        #expect(!synchronization.isRunning)
    }

    @Test mutating func nodeSendsABarrierEvenForAServiceThatOnlyItsPeerRuns() {
        start()
        _ = build(from: 1)
        #expect(build(from: 2, [0, 2, 3, 5]) == [.multicast(.barrier(ring))])
        _ = barrier(from: 1)
        #expect(barrier(from: 2) == [.activate(service: 0), .sendState(service: 2), .multicast(.barrier(ring))])
    }

    @Test mutating func syncMessagesFromAnOldRingAreIgnored() {
        start()
        let old = RingID(representative: NodeID(1), sequence: 4)
        for node in [NodeID(1), NodeID(2)] {
            #expect(synchronization.receive(.messageDelivered(.serviceBuild(old, services: [2]), sender: node)) == [])
        }
        #expect(synchronization.isRunning)
    }

    @Test mutating func membershipChangeAbortsTheSynchronizationInProgress() {
        start()
        _ = build(from: 1)
        _ = build(from: 2)
        #expect(synchronization.receive(.transitional([NodeID(1), NodeID(2)])) == [.abort(service: 2)])
        #expect(barrier(from: 1) == [])
    }

    /// 2 was in another ring while this node was on its way to 1,2,3: it must count as gone, even though the last step
    /// was made together.
    @Test mutating func nodeCountsAsRejoinedIfItWasAbsentSinceTheLastCompletedSync() {
        _ = synchronization.receive(.transitional([NodeID(1)]))
        _ = synchronization.receive(.regular(ring, members: [NodeID(1), NodeID(2)]))
        _ = synchronization.receive(.transitional([NodeID(1), NodeID(2)]))
        let next = RingID(representative: NodeID(1), sequence: 12)
        #expect(
            synchronization.receive(.regular(next, members: nodes)).last
                == .begin(ring: next, members: nodes, together: [NodeID(1)]))
    }
}
