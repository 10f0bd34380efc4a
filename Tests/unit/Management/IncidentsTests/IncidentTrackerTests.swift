import Basics
import Incidents
import JSONText
import Testing

/// Drives a recorder and a tracker as a node does, and collects the messages. `db` is unrelated to the other resources.
private final class Timeline {
    var tracker = IncidentTracker()
    var context = IncidentContext(now: 0, clock: CivilClock(now: WallTime(seconds: 1_000_000)))
    var notices: [Notice] = []
    var losesEvents = false
    var subjects: [String] { notices.map(\.subject) }
    private var readings: [String: ServiceReading] = [:]

    init(_ places: (resource: String, node: String)...) {
        context.family = { $0 == "db" ? 1 : 0 }
        context.demand = { [unowned self] in readings[$0]?.demand }
        for (resource, node) in places { finish("start", resource, on: node) }
    }

    func wait(_ seconds: Double) {
        for _ in 0..<Int(seconds * 4) {
            context.now += 0.25
            // Each proposal arrives twice, as it does from two nodes.
            for report in tracker.dueReports(in: context).flatMap({ [$0, $0] }) {
                if let notice = tracker.accept(report, id: "\(notices.count)", in: context) { notices.append(notice) }
            }
        }
    }

    func change(_ resource: String, _ edit: (inout ServiceReading) -> Void) {
        edit(&readings[resource, default: ServiceReading()])
        let moment = OutageRecorder.Moment(now: context.now, wallTime: 1_000_000 + context.now)
        let event = context.outages.observe(resource, readings[resource], at: moment)
        if let event, !losesEvents { tracker.note(event, in: context) }
    }

    func finish(_ action: String, _ resource: String, on node: String) {
        if action == "start" { context.outages.startBegan(of: resource, at: context.now) }
        change(resource) {
            ($0.states[node], $0.isMonitored) = action == "start" ? (.started, true) : (.stopped, false)
        }
    }

    func fail(_ resource: String, on node: String = "n1", in operation: String = "monitor") {
        change(resource) { $0.states[node] = .failed }
        if losesEvents { return }
        tracker.add(Failure(.resourceFailed(resource, operation: operation), on: node, reason: "gone"), in: context)
    }

    func lose(_ node: String) {
        context.outages.nodeLost(node, lastSeen: context.now, evidence: nil)
        tracker.add(Failure(.nodeLost, on: node), in: context)
        for resource in readings.keys.sorted() { change(resource) { $0.states[node] = nil } }
        context.outages.forgetLosses()
    }
}

@Suite struct IncidentTrackerTests {
    @Test func failingArchiverIsAWarningAndIsNotCalledOver() {
        let timeline = Timeline(("db", "n1"))
        timeline.tracker.add(Failure(.archivingFailed("db"), on: "n1"), in: timeline.context)
        timeline.wait(60)
        #expect(timeline.subjects == ["db cannot archive its WAL on n1"])
        #expect(timeline.notices.first?.json["state"]?.string == "warning")
    }

    @Test func failureInAGroupGivesOneMessageWithReasonPlaceAndDowntime() throws {
        let timeline = Timeline(("web", "n1"), ("vip", "n1"))
        timeline.context.output = { _, _ in "out of memory" }
        timeline.fail("web")
        timeline.finish("stop", "vip", on: "n1")
        timeline.wait(1)
        timeline.finish("start", "web", on: "n2")
        timeline.wait(2)
        timeline.finish("start", "vip", on: "n2")
        timeline.wait(60)
        #expect(timeline.subjects == ["web failed on n1; recovered after 3.00 s"])
        let text = try #require(timeline.notices.first?.json["text"]?.string)
        for part in ["web failed on n1: gone", "web runs on n2. It was down for 1.00 s.", "vip runs", "out of memory"] {
            #expect(text.contains(part))
        }
        #expect(timeline.tracker.reviewInterval == nil)
    }

    @Test(arguments: [(1.0, "3.00 s"), (5.0, "an unknown time")])
    func serviceThatWasOutOfSightMattersOnlyIfThatLastedLongest(unseen: Double, length: String) {
        let timeline = Timeline(("web", "n1"), ("vip", "n1"))
        timeline.lose("n1")
        for second in 1...5 {
            timeline.wait(1)
            if Double(second) == unseen { timeline.change("vip") { $0.states["n1"] = .started } }
            if second == 3 { timeline.finish("start", "web", on: "n2") }
        }
        timeline.wait(10)
        #expect(timeline.subjects == ["n1 was lost; recovered after \(length)"])
    }

    @Test func certainDowntimeIsReportedAfterAnUnconfirmedOutage() {
        let timeline = Timeline(("web", "n1"))
        timeline.lose("n1")
        timeline.change("web") { $0.states["n1"] = .started }
        timeline.fail("web")
        timeline.wait(2)
        timeline.finish("start", "web", on: "n1")
        timeline.wait(10)
        let text = timeline.notices.first?.json["text"]?.string ?? ""
        #expect(text.contains("web runs on n1. It was down for an unknown time (at least 2.00 s)."))
    }

    @Test func plannedStopNeitherCausesNorProlongsAnIncident() {
        let timeline = Timeline(("web", "n1"), ("db", "n1"))
        timeline.finish("stop", "web", on: "n1")
        timeline.finish("start", "web", on: "n2")
        timeline.wait(60)
        #expect(timeline.subjects.isEmpty)
        timeline.fail("web", on: "n2")
        timeline.finish("stop", "db", on: "n1")
        timeline.wait(1)
        timeline.finish("start", "web", on: "n2")
        timeline.wait(60)
        #expect(timeline.subjects == ["web failed on n2; recovered after 1.00 s"])
    }

    @Test func lastingOutageIsReportedTwiceAndHidesNoOtherIncident() {
        let timeline = Timeline(("web", "n1"), ("db", "n1"))
        timeline.fail("web")
        for _ in 0..<5 {
            timeline.wait(20)
            timeline.fail("web", in: "start")
        }
        timeline.fail("db")
        timeline.wait(1)
        timeline.finish("start", "db", on: "n1")
        timeline.wait(19)
        timeline.finish("start", "web", on: "n1")
        timeline.wait(60)
        #expect(
            timeline.subjects == [
                "web failed on n1; web is DOWN", "db failed on n1; recovered after 1.00 s; web is still DOWN",
                "web failed on n1; recovered after 2 min 0 s",
            ])
        #expect(timeline.notices.map { $0.json["incident"]?.string } == ["0", "1", "0"])
    }

    @Test func lastingOutageHidesNoneInItsGroup() {
        let timeline = Timeline(("web", "n1"), ("vip", "n1"))
        timeline.fail("web")
        timeline.wait(60)
        timeline.fail("vip")
        timeline.wait(60)
        #expect(timeline.subjects.last == "vip failed on n1; vip is DOWN; web is still DOWN")
    }

    @Test func memberWhoseTimerIsBehindAcceptsTheProposalOfAnother() {
        let timeline = Timeline(("web", "n1"))
        timeline.finish("stop", "web", on: "n1")
        timeline.wait(29)
        let report = IncidentReport(subject: "resource web", state: .down)
        #expect(timeline.tracker.accept(report, id: "other", in: timeline.context) != nil)
        timeline.wait(60)
        #expect(timeline.subjects.isEmpty)
    }

    @Test func lostEventsDoNotPreventTheMessages() {
        let timeline = Timeline(("web", "n1"))
        timeline.losesEvents = true
        timeline.fail("web")
        timeline.wait(40)
        timeline.finish("start", "web", on: "n1")
        timeline.wait(10)
        #expect(timeline.notices.map { $0.json["state"]?.string } == ["down", "over"])
        #expect(timeline.subjects.last?.hasSuffix("recovered after an unknown time") == true)
    }

    @Test func unmanagedServiceOfALostNodeIsNotCalledUninterrupted() {
        let timeline = Timeline(("web", "n1"))
        timeline.change("web") { $0.demand = .unmanaged }
        timeline.lose("n1")
        timeline.wait(10)
        #expect(timeline.subjects == ["n1 was lost; web is unmanaged and may be down"])
    }

    @Test func crashLoopIsSummarized() {
        let timeline = Timeline(("web", "n1"))
        for _ in 0..<100 {
            timeline.fail("web")
            timeline.wait(1)
            timeline.finish("start", "web", on: "n1")
            timeline.wait(20)
        }
        timeline.wait(300)
        #expect(timeline.notices.map { $0.json["state"]?.string } == ["over", "over", "over", "unstable", "over"])
        #expect(timeline.notices.last?.json["text"]?.string?.contains("(97 times)") == true)
    }

    @Test func longOutagesInALoopAreSummarizedToo() {
        let timeline = Timeline(("web", "n1"))
        for _ in 0..<20 {
            timeline.fail("web")
            timeline.wait(40)
            timeline.finish("start", "web", on: "n1")
            timeline.wait(5)
        }
        timeline.wait(300)
        let states = timeline.notices.map { $0.json["state"]?.string }
        #expect(states == ["down", "over", "down", "over", "down", "unstable", "down", "over"])
    }

    @Test func lostNodeIsAnIncidentWithoutAnOutageAndItsLateFencingIsNone() {
        let timeline = Timeline(("web", "n1"), ("web", "n2"))
        timeline.lose("n2")
        timeline.wait(60)
        timeline.tracker.add(Failure(.nodeFenced, on: "n2"), in: timeline.context)
        timeline.wait(60)
        #expect(timeline.subjects == ["n2 was lost; no service was interrupted"])
    }

    @Test func partialRecoveryIsReportedAndDisablingTheRestEndsTheIncident() {
        let timeline = Timeline(("web", "n1"), ("db", "n1"))
        timeline.lose("n1")
        timeline.wait(40)
        timeline.finish("start", "db", on: "n2")
        timeline.wait(40)
        timeline.change("web") { $0.demand = .disabled }
        timeline.wait(40)
        #expect(
            timeline.subjects == [
                "n1 was lost; db, web are DOWN", "n1 was lost; web is DOWN", "n1 was lost; web is not running",
            ])
    }

    @Test func deadLinkIncludesWhatWasStoppedBeforeTheAddress() {
        let timeline = Timeline(("web", "n1"), ("vip", "n1"))
        timeline.finish("stop", "web", on: "n1")
        timeline.wait(1)
        timeline.tracker.add(Failure(.linkDown(address: "vip"), on: "n1"), in: timeline.context)
        timeline.finish("stop", "vip", on: "n1")
        timeline.finish("start", "vip", on: "n2")
        timeline.wait(3)
        timeline.finish("start", "web", on: "n2")
        timeline.wait(10)
        #expect(timeline.subjects == ["n1 lost the network link of vip; recovered after 4.00 s"])
    }
}

@Suite struct OutboxTests {
    private let first = GroupMember(node: NodeID(1), processID: 1)
    private let second = GroupMember(node: NodeID(2), processID: 1)

    private func notice(_ number: Int) -> Notice {
        Notice(testFrom: "n1", clusterName: "", clock: CivilClock(now: WallTime(seconds: Int64(number))))
    }

    @Test func onlyOneMemberDeliversUntilItFailsOrLeaves() {
        var outbox = Outbox()
        let id = notice(1).id
        _ = outbox.add(notice(1), at: .origin)
        var granted = [outbox.claim(id, by: first), outbox.claim(id, by: second)]
        outbox.keepClaims(of: [second])
        granted.append(outbox.claim(id, by: second))
        outbox.finish(id, isDelivered: false)
        granted.append(outbox.claim(id, by: second))
        outbox.finish(id, isDelivered: true)
        granted.append(outbox.claim(id, by: second))
        #expect(granted.map { $0 != nil } == [true, false, true, true, false])
    }

    /// Makes all attempts that are due at once, and returns the times in the IDs of the messages that arrive.
    private func send(_ outbox: inout Outbox, refusing refused: [Int]) -> [String] {
        var arrived: [String] = []
        while let next = outbox.next, next.at == .origin, outbox.claim(next.id, by: first) != nil {
            let isDelivered = !refused.contains { notice($0).id == next.id }
            if isDelivered {
                arrived.append(String(next.id.prefix(1)))
            } else {
                _ = outbox.refuse(next.id, because: "400", at: .origin)
            }
            outbox.finish(next.id, isDelivered: isDelivered)
        }
        return arrived
    }

    @Test func refusedMessageHoldsBackNoOtherAndIsReportedForADay() {
        var outbox = Outbox()
        _ = outbox.add(notice(1), at: .origin)
        var arrived = send(&outbox, refusing: [1])
        #expect(arrived.isEmpty && outbox.problem == "400")
        _ = outbox.add(notice(2), at: .origin)
        arrived = send(&outbox, refusing: [1])
        #expect(arrived == ["2"] && outbox.isEmpty && outbox.problem == nil)
        outbox.forgetOldRefusal(at: .origin + .seconds(86399))
        #expect(outbox.refused?.text == "\"\(notice(1).subject)\" (400)")
        outbox.forgetOldRefusal(at: .origin + .seconds(86400))
        #expect(outbox.refused?.text == nil)
    }

    @Test func messagesThatWereAllRefusedArriveInOrderOnceTheServerAcceptsThem() {
        var outbox = Outbox()
        for number in 1...2 { _ = outbox.add(notice(number), at: .origin) }
        var arrived = send(&outbox, refusing: [1, 2])
        _ = outbox.add(notice(3), at: .origin)
        arrived += send(&outbox, refusing: [])
        #expect(arrived == ["1", "2", "3"] && outbox.refused?.text == nil)
    }

    @Test func beginningIsWrittenAsInRFC3339() {
        #expect(notice(1).json["began"]?.string == "1970-01-01T00:00:01+00:00")
    }

    @Test func queueAndBackoffAreBounded() {
        var outbox = Outbox()
        var dropped: [Notice] = []
        for number in 1...101 {
            dropped += outbox.add(notice(number), at: .origin)
            outbox.backOff(because: "refused", at: .origin)
        }
        #expect(dropped == [notice(1)])
        #expect(outbox.next?.at == Instant.origin + .seconds(300))
    }
}
