import AISServices
import Basics
import JSONText
import Testing

struct RandomEventTests {
    private static let names = ["a", "ab", "b"]

    private func randomCall(_ random: inout SeededGenerator) -> EventCall {
        let handle = UInt64(random.below(3))
        let name = Self.names[random.below(3)]
        let id = UInt32(random.below(3))
        var call: EventCall =
            switch random.below(16) {
            case 0...3: .open(handle, name, flags: random.chance(0.8) ? 7 : UInt8(random.below(9)))
            case 4: .close(handle)
            case 5: .unlink(name)
            case 6...8: .subscribe(handle, id, [(UInt32(random.below(5)), name)], skipsExtra: random.chance(0.5))
            case 9: .unsubscribe(handle, id)
            case 10: .clear(handle, UInt64(1000 + random.below(100)))
            default: .publish(handle, [name], priority: UInt8(random.below(5)), retention: Int64(random.below(3) * 40))
            }
        if random.chance(0.1) { call.body[random.below(call.body.count)] = UInt8(random.below(256)) }
        if random.chance(0.03) { call.body.removeLast(random.below(call.body.count)) }
        if random.chance(0.03) { call.operation = UInt16(random.below(10)) }
        return call
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>) func eventServiceRestoredFromSnapshotBehavesLikeTheOriginal(
        seed: UInt64
    ) throws {
        var random = SeededGenerator(seed: seed)
        let events = EventFixture()
        var replica = EventFixture()
        var delivered = 0
        for step in 1...600 {
            let (call, client) = (randomCall(&random), UInt64(random.below(3)))
            let error = events.send(call, from: client)
            replica.send(call, from: client)
            try #require(events.outputs == replica.outputs)
            try #require(events.outputs.filter { $0.frame.kind == .reply }.count == 1)
            try #require(error == nil || events.outputs.count == 1)
            delivered += events.outputs.count - 1
            let endsSession = random.chance(0.02)
            for fixture in [events, replica] {
                if endsSession { fixture.end([client]) }
                fixture.advance(by: 1)
            }
            guard step % 50 == 0 else { continue }
            try #require(events.state == replica.state)
            // A restored replica counts its memory from scratch, so equal reports show that the running totals are right.
            replica = try events.replica()
            try #require(events.report == replica.report)
        }
        #expect(delivered > 20)

        events.end([0, 1, 2])
        #expect(events.report["subscription_bytes"]?.integer == 0)
        let remaining = events.report["channels"]?.array ?? []
        #expect(remaining.allSatisfy { $0["unlinked"] == .bool(false) && $0["handles"] == .array([]) })
        for name in remaining.compactMap({ $0["name"]?.string }) { events.send(.unlink(name)) }
        #expect(events.report["retained_bytes"]?.integer == 0)
        #expect(events.service.nextDeadline == nil)
    }

    @Test func truncatedOrCorruptedSnapshotDoesNotCrashTheService() {
        let events = EventFixture()
        for call: EventCall in [.open(1), .open(2, "b"), .subscribe(1, 1, [(1, "a")]), .publish(1, retention: 9)] {
            events.send(call)
        }
        let state = events.state
        for index in state.indices {
            var truncated = ByteReader(state[..<index])
            #expect(throws: DecodingFailure.self) { try EventService(from: &truncated) }
            var damaged = state
            damaged[index] ^= 0xFF
            var reader = ByteReader(damaged[...])
            guard let service = try? EventService(from: &reader) else { continue }
            events.service = service
            events.send(.publish(1, ["a"], retention: 9))
            events.end([1])
            events.advance(by: 1)
        }
    }
}
