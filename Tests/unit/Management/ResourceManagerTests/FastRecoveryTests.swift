import APIMessages
import Agents
import Basics
import CIB
import Replication
import ResourceManager
import Testing
import XMLTree

@Suite struct FastRecoveryTests {
    private func crashWeb(_ cluster: TestCluster) {
        cluster.lose("web", on: 1)
        cluster.give(1, .resourceChanged(.init("web", reason: "process 7 exited")))
    }

    private func failCount(_ cluster: TestCluster) -> String? {
        cluster[2].document.status.firstDescendant(id: "status-1-fail-count-web.monitor_10000")?["value"]
    }

    private func setDefault(_ name: String, _ value: String, in cluster: TestCluster) throws {
        let set = "<meta_attributes id='m'><nvpair id='p' name='\(name)' value='\(value)'/></meta_attributes>"
        let section = try XMLElement(parsing: "<rsc_defaults>\(set)</rsc_defaults>")
        cluster.request(
            1, .changeCIB([.modify(section, in: .section(.configuration), allowsCreation: true)], expectedVersion: nil))
        cluster.run(.milliseconds(100))
    }

    @Test func exitOfResourceProcessTriggersAnImmediateMonitor() throws {
        let cluster = try pairWithWeb()
        let before = cluster.operations.count
        for _ in 0..<3 { cluster.give(1, .resourceChanged(.init("web", reason: "process 7 exited"))) }
        cluster.run(.milliseconds(100))
        #expect(
            cluster.operations[before...] == ["n1 web monitor", "n1 web monitor"], "events during a run repeat it once")
        crashWeb(cluster)
        cluster.run(.milliseconds(100))
        #expect(cluster.nodes[0].active == ["web"] && failCount(cluster) == "1")
    }

    @Test func monitorOnEventOptionControlsWhetherTheRunningResourceIsWatched() throws {
        let cluster = try pairWithWeb()
        #expect(cluster.nodes.map(\.watched) == [["web"], []])
        try setDefault("monitor-on-event", "false", in: cluster)
        #expect(cluster.nodes[0].watched.isEmpty)
        try setDefault("monitor-on-event", "true", in: cluster)
        #expect(cluster.nodes[0].watched == ["web"])
        try setDefault("target-role", "Stopped", in: cluster)
        #expect(cluster.nodes[0].watched.isEmpty)
    }

    @Test func promotableCloneIsWatchedOnlyOnRequestAndNeverMonitoredInTheMiddleOfARestart() throws {
        let cluster = try pairWithWeb()
        let clone = """
            <clone id='c'><meta_attributes id='cm'><nvpair id='cp' name='promotable' value='true'/></meta_attributes>\
            <primitive id='db' class='ocf' provider='heartbeat' type='mysql'><operations>\
            <op id='db-monitor' name='monitor' interval='120s'/></operations></primitive></clone>
            """
        try cluster.configure(1, clone, in: .resources)
        cluster.run(.seconds(1))
        #expect(cluster.nodes[0].active.contains("db") && cluster.nodes[0].watched == ["web"])
        try setDefault("monitor-on-event", "true", in: cluster)
        #expect(cluster.nodes[0].watched == ["db", "web"])
        for (activity, monitors) in [(OutsideActivity.supervisor, 0), (nil, 1)] {
            let before = cluster.operations.count
            cluster.give(1, .resourceChanged(.init("db", reason: "process 7 exited", activity: activity)))
            cluster.run(.milliseconds(100))
            #expect(cluster.operations[before...].count { $0 == "n1 db monitor" } == monitors)
        }
    }

    @Test func failCountIsUpdatedTogetherWithTheFailedResult() throws {
        let cluster = try pairWithWeb()
        crashWeb(cluster)
        cluster.run { cluster[2].document.status.firstDescendant(id: "web_monitor_10000")?["rc-code"] == "7" }
        #expect(failCount(cluster) == "1")
    }

    /// Crashes the resource right after each start, and returns how long each restart took, in whole seconds.
    private func restartTimes(_ cluster: TestCluster, count: Int) -> [Int64] {
        (0..<count).map { _ in
            let began = cluster.now
            crashWeb(cluster)
            while cluster.nodes.allSatisfy(\.active.isEmpty) { cluster.run(.milliseconds(50)) }
            defer { cluster.run(.milliseconds(50)) }
            return ((cluster.now - began).milliseconds + 500) / 1000
        }
    }

    @Test func restartsAreDelayedExponentiallyUpToTheMonitorInterval() throws {
        let cluster = try pairWithWeb()
        #expect(restartTimes(cluster, count: 8) == [0, 0, 1, 2, 4, 8, 10, 10])
        cluster.run(.seconds(11))
        #expect(restartTimes(cluster, count: 2) == [0, 0], "after a stable run")
    }

    @Test func cleanupEndsTheRestartDelayOfRepeatedlyFailingResource() throws {
        let cluster = try pairWithWeb()
        _ = restartTimes(cluster, count: 4)
        crashWeb(cluster)
        cluster.run(.seconds(1))
        let restart = try #require(cluster[2].status.delayedRestarts.first)
        #expect(restart.resource == "web" && restart.node == "n1" && restart.failures == 5)
        #expect(restart.wait.components.seconds == 3)
        #expect(failCount(cluster) == "1")
        #expect(cluster[1].status.activity == .idle, "commands that wait for the cluster are not held up")
        cluster.request(1, .cleanup(resource: "web", node: nil))
        cluster.run(.milliseconds(200))
        #expect(cluster.nodes[0].active == ["web"] && cluster[2].status.delayedRestarts.isEmpty)
    }

    @Test func restartDelayIsSkippedWhenTheResourceReachesItsMigrationThreshold() throws {
        let cluster = try pairWithWeb()
        try setDefault("migration-threshold", "2", in: cluster)
        #expect(restartTimes(cluster, count: 7) == [0, 0, 1, 2, 4, 8, 0])
        #expect(cluster.nodes[1].active == ["web"])
    }

    @Test func fencingEvidenceOptionControlsWhetherPowerStatusIsQueried() throws {
        for (value, isAsked) in [("true", true), ("false", false)] {
            let cluster = try fencedCluster(2)
            let pair = "<nvpair id='e' name='fencing-evidence' value='\(value)'/>"
            try cluster.configure(1, "<cluster_property_set id='s'>\(pair)</cluster_property_set>", in: .clusterOptions)
            cluster.give(1, .messaging(.failureDetection(.watching(successor: NodeID(2), tokenTimeout: .seconds(3)))))
            cluster.run(.seconds(6))
            #expect(cluster.nodes[0].reports.contains { $0.contains("reports that n2 is on") } == isAsked)
        }
    }

    @Test func failureDetectionFindingsAreSharedAcrossTheCluster() throws {
        let cluster = try fencedCluster(3)
        func detect(_ event: FailureDetectionEvent, on node: Int) {
            cluster.give(node, .messaging(.failureDetection(event)))
        }
        detect(.watching(successor: NodeID(3), tokenTimeout: .seconds(3)), on: 2)
        for length in [900, 2000, 1200] {
            detect(.paused(NodePause(NodeID(3), .silence, .milliseconds(length))), on: 2)
        }
        cluster.run(.seconds(6))
        #expect(cluster[1].status.pauses.map(\.duration) == [.seconds(2)])
        cluster.fenceAnswer = 2
        detect(.suspicionChanged(Suspicion(NodeID(3), number: 1)), on: 2)
        cluster.run(.milliseconds(10))
        let evidence = FailureEvidence.poweredOff(devices: ["fence"]).description
        detect(.departed(NodeID(3), cause: evidence), on: 2)
        detect(.departed(NodeID(3), cause: "node 2 reported it as failed"), on: 1)
        cluster.crash(3)
        cluster.run()
        #expect(cluster.nodes[0].events.contains { $0.kind == .nodeLost(node: "n3", evidence: evidence) })
        #expect(cluster.operations.contains { $0.hasSuffix("fences n3") }, "evidence does not replace fencing")
    }
}
