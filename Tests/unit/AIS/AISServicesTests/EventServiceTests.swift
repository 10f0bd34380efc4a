import AISServices
import Basics
import JSONText
import Testing

struct EventServiceTests {
    private typealias Delivery = EventFixture.Delivery
    private let events = EventFixture()

    @Test func channelPersistsAfterItsLastClientDisconnects() {
        #expect(events.send(.open(1, flags: 3)) == .notExist)
        #expect(events.send(.open(1)) == nil)
        events.end([1])
        #expect(events.send(.open(1, flags: 3), from: 2) == nil)
    }

    @Test func deletedChannelSharesNoEventsWithNewChannelOfTheSameName() throws {
        events.send(.open(1))
        events.send(.subscribe(1, 5))
        #expect(events.send(.unlink()) == nil)
        #expect(events.send(.unlink()) == .notExist)
        events.send(.open(2))
        events.send(.subscribe(2, 6))
        events.send(.publish(1, retention: 100))
        #expect(try events.deliveries() == [Delivery(subscriptions: [5], event: 1001)])
        #expect(events.report["channels"]?.array?.map { $0["unlinked"]?.bool } == [true, false])
        events.send(.close(1))
        #expect(events.report["channels"]?.array?.count == 1)
        #expect(events.service.nextDeadline == nil)
    }

    @Test func invalidRequestsReturnErrorsAndLeaveTheStateUnchanged() {
        events.send(.open(1, flags: 5))
        events.send(.open(2, flags: 2))
        events.send(.subscribe(2, 1))
        let before = events.state
        var trailing = EventCall.close(1)
        trailing.body.append(0)
        let refusals: [(EventCall, AISError)] = [
            (.open(1, "other"), .badHandle), (.open(3, ""), .invalidParameter), (.open(3, flags: 0), .badFlags),
            (.open(3, flags: 9), .badFlags), (.publish(2), .access), (.subscribe(1, 1), .access),
            (.subscribe(2, 1), .exist), (.subscribe(2, 2, [(5, "")]), .invalidParameter),
            (.unsubscribe(2, 2), .notExist), (.publish(1, priority: 4), .invalidParameter),
            (.publish(1, retention: -1), .invalidParameter), (.publish(1, size: 65537), .tooBig),
            (.publish(1, [String(repeating: "x", count: 257)]), .tooBig),
            (.publish(1, [String](repeating: "", count: 33)), .tooBig), (.clear(1, 1000), .invalidParameter),
            (.clear(1, 1001), .notExist), (trailing, .library),
        ]
        for (call, error) in refusals { #expect(events.send(call) == error) }
        #expect(events.send(.close(1), from: 2) == .badHandle)
        #expect(events.state == before)
    }

    private func matches(_ filters: [(UInt32, String)], _ patterns: [String], skipsExtra: Bool = false) -> Bool {
        let events = EventFixture()
        events.send(.open(1))
        events.send(.subscribe(1, 1, filters, skipsExtra: skipsExtra))
        events.send(.publish(1, patterns))
        return events.outputs.count == 2
    }

    @Test func subscriptionFiltersAreMatchedToEventPatternsByIndex() {
        #expect(matches([(1, "ab"), (2, "yz"), (3, "m"), (4, "q")], ["abc", "xyz", "m", "n", "extra"]))
        #expect(!matches([(1, "bc")], ["abc"]))
        #expect(!matches([(1, "abcd")], ["abc"]))
        #expect(!matches([(2, "ab")], ["abc"]))
        #expect(!matches([(2, "zabc")], ["abc"]))
        #expect(!matches([(3, "ab")], ["abc"]))
        #expect(!matches([(3, "a"), (3, "b")], ["b", "a"]))
    }

    @Test func missingEventPatternsAreMatchedAsEmptyStrings() {
        #expect(!matches([(3, "a"), (3, "b")], ["a"]))
        #expect(matches([(3, "a"), (3, ""), (1, ""), (4, "b")], ["a"]))
        #expect(matches([(3, "a"), (3, "b")], ["a"], skipsExtra: true))
        #expect(!matches([(3, "a"), (3, "b")], ["c"], skipsExtra: true))
    }

    @Test func eventIsDeliveredOncePerHandleEvenIfSeveralSubscriptionsMatch() throws {
        events.send(.open(1))
        events.send(.open(1), from: 2)
        for id: UInt32 in [9, 3] { events.send(.subscribe(1, id)) }
        events.send(.subscribe(1, 4, [(3, "other")]))
        events.send(.subscribe(1, 7), from: 2)
        events.send(.publish(1))
        let expected = [
            Delivery(client: 2, subscriptions: [7], event: 1001), Delivery(subscriptions: [9, 3], event: 1001),
        ]
        #expect(try events.deliveries() == expected)
        #expect(events.outputs.map(\.frame.isDroppable) == [true, true, false])
    }

    @Test func retainedEventsAreDeliveredToNewSubscriptionsInPriorityOrder() throws {
        events.send(.open(1), from: 2)
        events.send(.publish(1, retention: 10), from: 2)
        events.send(.publish(1, priority: 0, retention: .max), from: 2)
        events.send(.publish(1), from: 2)
        events.end([2])
        events.send(.open(1))
        for id: UInt32 in [1, 2] {
            events.send(.subscribe(1, id))
            #expect(try events.deliveries().map(\.event) == [1002, 1001])
        }
        #expect(events.service.nextDeadline == Instant(nanoseconds: 10))
        events.now = 10
        events.send(.subscribe(1, 3))
        #expect(try events.deliveries().map(\.event) == [1002])
        #expect(events.send(.clear(1, 1002)) == nil)
        #expect(events.report["retained_bytes"]?.integer == 0)
    }

    @Test func retainedEventMemoryIsLimitedPerChannelAndInTotal() throws {
        var accepted: [Int] = []
        for handle: UInt64 in 1...18 {
            events.send(.open(handle, "channel \(handle)"))
            let call = EventCall.publish(handle, retention: 10, size: 65536)
            accepted.append((0..<33).filter { _ in events.send(call) == nil }.count)
        }
        #expect(accepted == [Int](repeating: 31, count: 16) + [11, 0])
        events.send(.subscribe(18, 1))
        #expect(events.send(.publish(18, retention: 10, size: 65536)) == .noResources)
        #expect(try events.deliveries().isEmpty)
        #expect(events.send(.publish(18, size: 65536)) == nil)
        events.advance(by: 10)
        #expect(events.report["retained_bytes"]?.integer == 0)
    }

    @Test func eventServiceRejectsRequestsBeyondItsObjectCountLimits() {
        for handle: UInt64 in 1...1024 { events.send(.open(handle, "channel \(handle)")) }
        #expect(events.send(.open(1025, "channel 1")) == .noResources)
        #expect(events.send(.open(1, "another"), from: 2) == .noResources)
        #expect(events.send(.open(1, "channel 1"), from: 2) == nil)
        for id: UInt32 in 1...511 { events.send(.subscribe(1, id)) }
        #expect(events.send(.subscribe(1, 1), from: 2) == nil)
        #expect(events.send(.subscribe(1, 2), from: 2) == .noResources)
    }

    @Test func subscriptionMemoryIsLimitedPerSession() {
        let filters = [(type: UInt32, text: String)](repeating: (3, String(repeating: "x", count: 256)), count: 32)
        for client: UInt64 in 1...2 { events.send(.open(1), from: client) }
        let accepted = (1...200).filter { events.send(.subscribe(1, $0, filters)) == nil }
        #expect(accepted.count == 195)
        #expect(events.send(.subscribe(1, 1, filters), from: 2) == nil)
    }
}
