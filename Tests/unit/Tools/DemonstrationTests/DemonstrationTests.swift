import APIClient
import Demonstration
import JSONText
import Testing

@Suite struct ServiceProbeTests {
    @Test func successfulHTTPResponseYieldsItsBody() {
        #expect(successfulBody(of: Array("HTTP/1.0 200 OK\r\nA: b\r\n\r\nn1\nrest".utf8)) == "n1\nrest")
    }

    @Test func failedOrIncompleteHTTPResponseYieldsNoBody() {
        #expect(successfulBody(of: Array("HTTP/1.0 404 Not Found\r\n\r\nn1\n".utf8)) == nil)
        #expect(successfulBody(of: Array("HTTP/1.0 200 OK\r\n".utf8)) == nil)
        #expect(successfulBody(of: []) == nil)
    }
}

@Suite struct FailoverTimelineTests {
    private func event(_ seconds: Double, _ name: String, _ fields: KeyValuePairs<String, JSON?>) -> TimelineEvent {
        TimelineEvent(seconds: seconds, name: name, fields: .object(fields))
    }

    @Test func fencingWithTwoStepsIsShownOnceAndTimedFromTheFirst() {
        var timeline = FailoverTimeline("power loss", at: 100)
        for (time, name) in [(101.0, "fencing-started"), (102, "fencing-started"), (104, "fencing-succeeded")] {
            timeline.note(event(time, name, ["target": .string("n1"), "device": .string("d")]))
        }
        #expect(timeline.lines.filter { $0.hasSuffix("with d") } == ["+1.000 s  fencing n1 with d"])
        #expect(timeline.fencingTime == .seconds(3))
    }

    @Test func failoverTimelineListsEventsInChronologicalOrder() {
        var timeline = FailoverTimeline("power loss", at: 100)
        timeline.note(.milliseconds(900), "first response from n2")
        timeline.note(event(100.5, "fencing-succeeded", ["target": .string("n1")]))
        timeline.note(event(100.025, "node-lost", ["node": .string("n1")]))
        timeline.note(event(100.6, "quorum-changed", ["quorate": .bool(true)]))
        timeline.note(event(99, "node-lost", ["node": .string("n3")]))
        #expect(
            timeline.lines == [
                "+0.000 s  failure: power loss", "+0.025 s  n1 lost: it is unreachable",
                "+0.500 s  fenced: n1 is confirmed down", "+0.900 s  first response from n2",
            ])
    }
}
