import APIMessages
import Basics
import CIB
import Foundation
import JSONText
import Scheduler
import Testing
import XMLTree

@testable import CRMCommands
@testable import CRMShell
@testable import CommandSession
@testable import Incidents
@testable import ToolSupport
@testable import WebUI

@Suite struct WebUITests {
    private func testSession(on connection: any ClusterConnection) -> Session {
        Session(
            programName: "crm", console: Console { _, _ in },
            facilities: SessionServices(
                connect: { _ in connection }, agents: { _ in TestAgents() }, now: { WallTime(seconds: 1_000_000_000) },
                pause: { _ in }, hostName: "n1"), dispatcher: CommandTable())
    }

    @Test func metricsAreWrittenInPrometheusAndOpenMetricsTextFormat() {
        var metrics = MetricsText()
        metrics.begin(.cibWritable)
        metrics.add(["name": "a\"b\\c\nd"], true)
        metrics.add(-.infinity)
        metrics.begin(.failCount)
        metrics.begin(.recovery)
        metrics.add(("to", "x"), [0.25, 2, 2], limits: [1, 2])
        metrics.finish()
        #expect(
            metrics.text == """
                # HELP lockstep_cib_writable Whether an online node can write the CIB to its disk
                # TYPE lockstep_cib_writable gauge
                lockstep_cib_writable{name="a\\"b\\\\c\\nd"} 1
                lockstep_cib_writable -Inf
                # HELP ha_cluster_pacemaker_fail_count Fail count of the resource on the node
                # HELP lockstep_recovery_seconds Duration of each outage of the resource
                # TYPE lockstep_recovery_seconds histogram
                lockstep_recovery_seconds_bucket{to="x",le="1.0"} 1
                lockstep_recovery_seconds_bucket{to="x",le="2.0"} 3
                lockstep_recovery_seconds_bucket{to="x",le="+Inf"} 3
                lockstep_recovery_seconds_sum{to="x"} 4.25
                lockstep_recovery_seconds_count{to="x"} 3
                # EOF

                """)
    }

    @Test func metricsOmitDeletedResourcesAndWhatIsUnknown() throws {
        let cib = try TestCluster(["web", "db"].map { "primitive \($0) ocf:pacemaker:Dummy" }).stored.root
        var activity = NodeStatus(node: NamedNode(id: NodeID(1), name: "n1"), phase: .member)
        activity.outages = ["web": .down, "db": .unknown]
        let outages = [("web", Outage.Certainty.exact), ("db", .partial), ("deleted", .exact)].map { id, certainty in
            let spans = [Outage.Span(milestone: .runs(on: "n1"), seconds: 2)]
            return Outage(resource: id, cause: .notStarted, begin: 0, certainty: certainty, spans: spans, isOver: true)
        }
        let lines = ClusterMetrics(
            status: readClusterStatus(SchedulerInput(cib: cib, now: WallTime(seconds: 0))), messaging: .null,
            outages: outages, constraints: [], fencing: [], activity: activity
        ).text.split(separator: "\n")
        #expect(
            lines.filter { $0.hasPrefix("lockstep_resource_down") || $0.hasPrefix("lockstep_recovery_seconds_count") }
                == [
                    #"lockstep_resource_down{resource="web"} 1"#, #"lockstep_recovery_seconds_count{resource="web"} 1"#,
                ])
    }

    @Test func webUIButtonsCanRunOnlyPredefinedCommands() throws {
        func words(_ text: String, on cluster: TestCluster) throws -> [String] {
            let session = testSession(on: cluster)
            return try WebAction(try JSON(parsing: Array(text.utf8))).words(session)
        }
        let cluster = try TestCluster(["primitive web ocf:pacemaker:Dummy"])
        #expect(
            try words(#"{"action":"move","object":"web","node":"n2"}"#, on: cluster) == [
                "resource", "move", "web", "n2",
            ])
        #expect(try words(#"{"action":"standby","object":"n1"}"#, on: cluster) == ["node", "standby", "n1"])
        #expect(
            try words(#"{"action":"maintenance-off","object":"web"}"#, on: cluster) == [
                "resource", "maintenance", "web", "off",
            ])
        for text in [
            #"{"action":"restart","objects":["web","--force"]}"#,
            #"{"action":"delete","object":"web"}"#, #"{"action":"stop","object":"--force"}"#, #"{"action":"stop"}"#,
            #"{"action":"stop","object":"a b"}"#, #"{"action":"stop","object":"other"}"#,
            #"{"action":"standby","object":"reboot"}"#, #"{"action":"move","object":"web","node":"force"}"#, "7",
        ] {
            #expect(throws: CommandFailure.self) { try words(text, on: cluster) }
        }
    }

    @Test func dryRunEnforcesACLsAndLeavesTheLiveCIBUnchanged() throws {
        let cluster = try TestCluster([
            "primitive web ocf:pacemaker:Dummy", "role look read cib", "acl_target reader look",
            "property enable-acl=true",
        ])
        let reader = DryRunConnection(
            cluster.stored, live: cluster, subject: ACLSubject(user: "reader"))
        let everybody = DryRunConnection(cluster.stored, live: cluster, subject: nil)
        for (stage, isAllowed) in [(reader, false), (everybody, true)] {
            let session = testSession(on: stage)
            session.impactDestination = .nowhere
            if isAllowed {
                try runWords(["resource", "stop", "web"], session)
                #expect(try !stage.query(xpath: "//nvpair[@name='target-role']").isEmpty)
            } else {
                let failure = #expect(throws: CommandFailure.self) {
                    try runWords(["resource", "stop", "web"], session)
                }
                #expect(failure?.code == .insufficientPrivileges)
            }
        }
        #expect(try cluster.query(xpath: "//nvpair[@name='target-role']").isEmpty)
    }

    @Test func timelineIsReadIncrementallyAcrossLogRotation() throws {
        try withDirectory { directory in
            let path = directory + "/timeline"
            func write(_ step: String, _ begin: Int, to path: String) throws {
                let line =
                    #"{"time":9,"event":"outage-\#(step)","resource":"web","cause":"unobserved","certainty":"exact","#
                    + #""begin_ms":\#(begin)000}\#n"#
                if !FileManager.default.fileExists(atPath: path) { try Data().write(to: URL(filePath: path)) }
                let file = try #require(FileHandle(forWritingAtPath: path))
                try file.seekToEnd()
                try file.write(contentsOf: Data(line.utf8))
                try file.close()
            }
            let timeline = TimelineFollower(path: path)
            #expect(timeline.outages().isEmpty)
            try write("began", 2, to: path)
            #expect(timeline.outages().map(\.isOver) == [false])
            #expect(timeline.outages { _ in false }.map(\.certainty) == [.partial])
            try write("ended", 2, to: path)
            try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
            try write("began", 7, to: path)
            #expect(timeline.outages().map(\.isOver) == [true, false])
            try FileManager.default.removeItem(atPath: path + ".old")
            try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
            try write("ended", 7, to: path)
            #expect(timeline.outages().map(\.begin) == [7])
        }
    }
}
