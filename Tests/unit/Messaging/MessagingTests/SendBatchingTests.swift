import Basics
import Messaging
import Testing

struct SendBatchingTests {
    @Test func onlySustainedTrafficIsDelayedForBatching() {
        var batching = SendBatching()
        var now = Instant.origin + .seconds(10)
        for _ in 0..<30 {
            #expect(batching.next(at: now) == now)
            batching.sent(at: now)
        }
        for _ in 0..<100 {
            now = batching.next(at: now)
            batching.sent(at: now)
        }
        #expect(batching.next(at: now) == now + .milliseconds(4))
        now = now + .seconds(1)
        #expect(batching.next(at: now) == now)
    }

    @Test func consecutiveMessagesToOneGroupAreMergedInOrder() throws {
        let (first, second) = (GroupName.resourceManager, try #require(GroupName("other")))
        let joined = GroupRequest.joining(
            [
                .join(first), .multicast(first, [1]), .multicast(first, [2, 3]), .multicast(second, [4]),
                .multicast(first, [5]), .leave(first),
            ], of: 7)
        #expect(
            joined == [
                .join(first, processID: 7),
                .multicast(first, processID: 7, ByteStrings(in: [1, 2, 3], at: [0..<1, 1..<3])),
                .multicast(second, processID: 7, ByteStrings([4])), .multicast(first, processID: 7, ByteStrings([5])),
                .leave(first, processID: 7),
            ])
    }
}
