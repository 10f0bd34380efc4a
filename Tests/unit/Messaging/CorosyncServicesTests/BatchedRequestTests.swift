import Basics
import Testing

@testable import CorosyncServices

extension EventBatch {
    /// Each event as a program gets it.
    var whole: [[UInt8]] {
        var run = self
        return payloads.ranges.map { payload in
            run.describe(payload)
            return run.header + run.payloads.block[payload]
        }
    }
}

/// Requests that are read from a client's shared memory in batches.
@Suite struct BatchedRequestTests {
    private static func together(_ requests: [[UInt8]]) -> ByteStrings {
        var (block, ranges) = ([UInt8](), [Range<Int>]())
        for request in requests {
            ranges.append(block.count..<block.count + request.count)
            block += request
        }
        return ByteStrings(in: block[...], at: ranges)
    }

    private static func message(_ payload: [UInt8]) -> [UInt8] {
        let size = UInt32(payload.count)
        return IPCClientHarness.request(2, IPCClientHarness.words([0, 0, 0, 0, size, 0]) + payload)
    }

    private func joined(_ world: inout IPCClientHarness) -> LocalClient {
        let client = world.connect(.processGroups)
        _ = world.ask(client, 0, IPCClientHarness.name("g") + IPCClientHarness.words([5, 0, 0, 0]))
        world.events = []
        world.responses = []
        return client
    }

    /// The payloads of the messages that the program got.
    private func payloads(_ world: IPCClientHarness) -> [[UInt8]] {
        world.events.filter { IPCClientHarness.number($0, at: 0) == 5 }.map { event in
            #expect(IPCClientHarness.number(event, at: 8) == UInt32(event.count))
            #expect(IPCClientHarness.number(event, at: 160) == UInt32(event.count - 184))
            return Array(event[184...])
        }
    }

    @Test func cpgMessagesStayInOrderWhenTheBatchMixesRequestTypes() {
        var world = IPCClientHarness()
        let client = joined(&world)
        let requests = [Self.message([1]), Self.message([]), IPCClientHarness.request(4, []), Self.message([2, 2])]
        world.feed(.clientRequested(Self.together(requests), by: client))
        #expect(payloads(world) == [[1], [], [2, 2]])
        #expect(world.responses.count == 1)
    }

    @Test func truncatedMessageDoesNotAffectTheRestOfTheBatch() {
        var world = IPCClientHarness()
        let client = joined(&world)
        let cut = Array(Self.message([7, 7]).dropLast())
        world.feed(.clientRequested(Self.together([Self.message([1]), cut, Self.message([2])]), by: client))
        #expect(payloads(world) == [[1], [2]])
    }

    @Test func requestsAfterFatalProtocolErrorAreIgnored() {
        var world = IPCClientHarness()
        let client = joined(&world)
        world.feed(.clientRequested(Self.together([Self.message([1]), [1, 2, 3], Self.message([2])]), by: client))
        #expect(payloads(world) == [[1]])
        #expect(world.disconnections == 1)
    }
}
