import CIB
import ClusterClient
import ClusterConfiguration
import ClusterStore
import ClusterTypes
import Foundation
import JSONText
import Testing
import ToolReports
import XMLTree

@testable import ClusterCommands
@testable import CommandLineSupport
@testable import Incidents

@Suite struct HistoryCommandTests {
    /// What a node's timeline says, each line with its time in seconds after 1,000.
    private func outages(_ lines: [(Double, String)]) throws -> [Outage] {
        var reader = OutageReader()
        for (seconds, text) in lines {
            let line = "{\"time\":\(1000 + seconds),\"event\":" + text + "}"
            reader.note(try TimelineEvent(line: Array(line.utf8)))
        }
        return reader.outages
    }

    private func action(_ kind: String, _ operation: String, _ node: String, code: Int = 0) -> String {
        let resource = operation.split(separator: "_")[0]
        return "\"action-\(kind)\",\"operation\":\"\(operation)\",\"resource\":\"\(resource)\",\"node\":\"\(node)\""
            + (kind == "finished" ? ",\"code\":\(code)" : "")
    }

    @Test func outageAfterNodeLossStartsWhenTheNodeWasLastReachable() throws {
        let found = try outages([
            (0, action("finished", "web_start_0", "n1")),
            (10, "\"ring-formed\",\"interruption_ms\":1000"),
            (10, #""node-lost","node":"n1","evidence":"its daemon is not running""#),
            (10.5, "\"fencing-succeeded\",\"target\":\"n1\",\"action\":\"reboot\""),
            (10.75, action("started", "web_start_0", "n2")),
            (11, action("finished", "web_start_0", "n2")),
        ])
        let outage = try #require(found.first)
        #expect(found.count == 1 && outage.isOver && outage.begin == 1009 && outage.seconds == 2)
        #expect(outage.cause == .nodeLost("n1"))
        #expect(outage.spans.map(\.milestone) == [.noticed, .fenced("n1"), .startBegan, .runs(on: "n2")])
        #expect(outage.spans.map(\.seconds) == [1, 0.5, 0.25, 0.25])
        let text = outage.text(now: 2000)
        #expect(text.contains("web was down for 2.00 s, because n1 was lost\n"))
        #expect(text.contains("until the failure was detected: its daemon is not running\n"))
        #expect(text.contains("      0.50 s  until n1 was fenced\n"))
    }

    @Test func waitingForQuorumIsReportedAsSeparateOutagePhase() throws {
        let found = try outages([
            (0, action("finished", "web_start_0", "n1")), (10, #""quorum-changed","quorate":false"#),
            (10, #""node-lost","node":"n1""#), (70, #""quorum-changed","quorate":true"#),
        ])
        #expect(found.first?.spans.last == .init(milestone: .quorate, seconds: 60))
    }

    @Test func outageOfPlannedMoveStartsWhenTheStopBegins() throws {
        let found = try outages([
            (0, action("finished", "web_start_0", "n1")), (5, action("started", "web_stop_0", "n1")),
            (5.5, action("finished", "web_stop_0", "n1")), (5.5, action("started", "web_start_0", "n2")),
            (6, action("finished", "web_start_0", "n2")),
        ])
        #expect(found.map(\.seconds) == [1] && found.first?.cause == .stopped(on: "n1"))
    }

    @Test func liveMigrationIsNotAnOutage() throws {
        let found = try outages([
            (0, action("finished", "vm_start_0", "n1")), (5, action("finished", "vm_migrate_to_0", "n1")),
            (6, action("finished", "vm_migrate_from_0", "n2")), (7, action("finished", "vm_stop_0", "n1")),
        ])
        #expect(found.isEmpty)
    }

    @Test func cloneOutageStartsWhenTheLastInstanceFails() throws {
        let found = try outages([
            (0, action("finished", "web_start_0", "n1")), (1, action("finished", "web_start_0", "n2")),
            (5, "\"resource-failed\",\"resource\":\"web\",\"node\":\"n1\",\"code\":7"),
            (6, "\"resource-failed\",\"resource\":\"web\",\"node\":\"n2\",\"code\":7"),
            (7, action("finished", "web_start_0", "n1")),
        ])
        #expect(found.map(\.seconds) == [1] && found.first?.cause == .failed(on: "n2"))
    }

    @Test func promotableCloneOutageLastsUntilAnotherInstanceIsPromoted() throws {
        let found = try outages([
            (0, action("finished", "db_start_0", "n1")), (0, action("finished", "db_start_0", "n2")),
            (1, action("finished", "db_promote_0", "n1")), (10, "\"node-lost\",\"node\":\"n1\""),
            (12, action("finished", "db_promote_0", "n2")),
        ])
        #expect(found.map(\.seconds) == [2] && found.first?.spans.last?.milestone == .runs(on: "n2"))
    }

    @Test func outageThatSpansLocalDaemonRestartIsNotReported() throws {
        let found = try outages([
            (0, action("finished", "web_start_0", "n1")), (5, "\"node-lost\",\"node\":\"n1\""),
            (6, "\"daemon-started\",\"node\":\"n2\""), (700, action("finished", "web_start_0", "n2")),
        ])
        #expect(found.isEmpty)
    }

    @Test func rejoinedNodeTracksOutagesOfResourcesThatWereAlreadyRunning() throws {
        let found = try outages([
            (0, "\"daemon-started\",\"node\":\"n2\""),
            (1, "\"configuration-adopted\",\"active\":[\"web on n1\",\"db promoted on n1\",\"db on n2\"]"),
            (10, "\"node-lost\",\"node\":\"n1\""), (12, action("finished", "web_start_0", "n2")),
            (13, action("finished", "db_promote_0", "n2")),
        ])
        #expect(Set(found.map(\.resource)) == ["web", "db"] && Set(found.map(\.seconds)) == [2, 3])
    }

    @Test func configurationDiffShowsOnlyTheChangedPartsOfEachObject() throws {
        let line = "primitive web ocf:heartbeat:apache params port=80 op monitor interval=10s meta target-role="
        let old = try TestCluster([line + "Started", "group g web", "property cluster-delay=60s"]).stored
        let new = try TestCluster([
            line + "Stopped priority=1", "primitive db ocf:heartbeat:Dummy", "group g web db",
            "property cluster-delay=70s",
        ]).stored
        let difference = ObjectDifference(from: old, to: new)
        #expect(
            difference.removed == [
                "primitive web: meta target-role=Started", "group g web",
                "property cib-bootstrap-options: cluster-delay=60s",
            ])
        #expect(
            difference.added == [
                "primitive db Dummy", "primitive web: meta target-role=Stopped priority=1", "group g web db",
                "property cib-bootstrap-options: cluster-delay=70s",
            ])
    }

    @Test func jsonEventsAreFormattedAsReadableText() {
        #expect(
            eventText(#"{"event":"action-started","operation":"web_start_0","resource":"web","node":"n1"}"#)
                == " action-started       operation=web_start_0 node=n1")
        #expect(
            eventText(#"{"event":"transition-computed","summary":["Move    web     ( n1 -> n2 )","Stop db ( n1 )"]}"#)
                .hasSuffix("summary=Move web (n1 -> n2), Stop db (n1)"))
    }

    @Test func timeArgumentsAcceptRelativeAndAbsoluteFormats() throws {
        let clock = CivilClock(now: WallTime(seconds: 1_766_520_000), offset: 3600)  // 2025-12-23 21:00 +01:00
        for (text, seconds) in [
            ("2h", 1_766_512_800.0), ("3d", 1_766_260_800), ("20:14", 1_766_517_240), ("@5", 5),
            ("2025-12-23", 1_766_444_400), ("2025-12-23 20:14:00", 1_766_517_240),
        ] { #expect(try Period.moment(text, clock) == seconds, "\(text)") }
        #expect(throws: CommandFailure.self) { try Period.moment("yesterday", clock) }
        #expect(try Period.parsePastTime("23:59", clock) == Period.moment("23:59", clock) - 86_400)
        #expect(throws: CommandFailure.self) { try Period.parsePastTime("2100-01-01", clock) }
    }

    @Test func historyMarksCIBChangesThatWereSynchronizedFromPeer() throws {
        try withDirectory { root in
            let (cibs, logs) = (NodeDirectory(root: root).cib, NodeDirectory(root: root).logs)
            for directory in [cibs, logs] {
                try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
            }
            var store = CIBFileStore(directory: cibs)
            let cluster = try TestCluster()
            let event = Data(#"{"time":15,"event":"configuration-adopted"}"#.utf8) + [0x0A]
            try event.write(to: URL(filePath: NodeDirectory(root: root).timeline))
            for (number, user) in ["ann", "ben", "cat"].enumerated() {
                let property = XMLElement("cluster_property_set", ["id": "set-\(number)"])
                let origin = CIBOrigin(node: "n2", client: "crm", user: user, seconds: 0)
                try cluster.stored.apply(CIBChange([.create(property, in: .section(.clusterOptions))], origin: origin))
                try store.store(cluster.stored)
                // Written at 10, 20 and 30 seconds.
                let written = Date(timeIntervalSince1970: Double(10 * (number + 1)))
                let copy = "\(cibs)/cib-\(store.copies[number]).raw"
                try FileManager.default.setAttributes([.modificationDate: written], ofItemAtPath: copy)
            }
            let text = try run("history changes", on: cluster, environment: ["LOCKSTEP_ROOT": root]).output
            let heads = text.split(separator: "\n").filter { $0.first?.isNumber == true }
            #expect(heads.count == 2, "\(text)")
            #expect(
                heads.first?.hasSuffix("synchronized from another node; last changed by ben using crm on n2")
                    == true)
            #expect(heads.last?.hasSuffix("1970  cat using crm on n2") == true)
        }
    }

    @Test func historyTransitionsListsEachSchedulerInputWithItsTimestamp() throws {
        try withDirectory { root in
            let directory = NodeDirectory(root: root).schedulerInputs
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
            let path = directory + "/pe-input-7.xml"
            try Data().write(to: URL(filePath: path))
            let time = Date(timeIntervalSince1970: 1_700_000_000)
            try FileManager.default.setAttributes([.modificationDate: time], ofItemAtPath: path)
            let text = try run("history transitions", on: TestCluster(), environment: ["LOCKSTEP_ROOT": root]).output
            #expect(text == "7\t\(TimeText.local.local(1_700_000_000))  \(path)\n")
        }
    }
}
