import APIMessages
import Agents
import Basics
import CIB
import Fencing
import Testing
import XMLTree

@testable import ResourceManager

/// A crash of the daemon is treated as a pause.
@Suite struct CrashTests {
    /// Crashes daemons, and restarts them one by one. Returns what agents have changed.
    private func changes(afterCrashOf nodes: [Int], in cluster: TestCluster, meanwhile: () -> Void = {}) -> [String] {
        cluster.operations = []
        nodes.forEach(cluster.crashDaemon)
        for node in nodes {
            cluster.run(.seconds(2))
            meanwhile()
            cluster.start(node)
        }
        cluster.run(.seconds(30))
        return cluster.operations.filter { !$0.hasSuffix("monitor") }
    }

    @Test(arguments: [[1], [2], [1, 2], [1, 2, 3]]) func daemonsThatReturnInTimeChangeNothing(nodes: [Int]) throws {
        let cluster = try fencedCluster(3)
        #expect(changes(afterCrashOf: nodes, in: cluster) == [])
        let events = cluster.nodes[2].events.map(\.name)
        #expect(events.count { $0 == "daemon-crashed" } == nodes.count && !events.contains("node-lost"))
        // Only the crashes of a single node count towards a crash loop.
        #expect((cluster.memories[nodes[0]]?[.crashes] == "") == (nodes.count > 1))
    }

    @Test func copyFromDiskDoesNotReplaceTheStatusJustAfterAChange() throws {
        let cluster = try fencedCluster(3)
        cluster.shutDown(3)
        cluster.run()
        cluster.setOption("cluster-delay", "61s")
        cluster.nodes[1].reports = []
        #expect(changes(afterCrashOf: [1], in: cluster) == [])
        #expect(!cluster.nodes[1].reports.contains { $0.hasPrefix("replacing this node's CIB") })
    }

    @Test(arguments: [2, 3]) func nodeThatHasShutDownIsNotFencedWhenAllOthersCrash(count: Int) throws {
        let cluster = try fencedCluster(count)
        cluster.shutDown(count)
        cluster.run()
        #expect(changes(afterCrashOf: Array(1..<count), in: cluster) == [])
    }

    @Test(arguments: [[1], [1, 2]]) func interruptedStartIsWaitedOutOnlyIfAllHaveCrashed(nodes: [Int]) throws {
        let cluster = try fencedCluster(2)
        var actions = [
            InterruptedAction(
                .init(resource: "web", operation: "start"), hasSurvivors: false, deadline: cluster.now + .seconds(20))
        ]
        let changes = changes(afterCrashOf: nodes, in: cluster) {
            cluster.interruptedActions = exchange(&actions, with: [])
        }
        #expect(
            changes.filter { !$0.contains("unfences") } == ["n1 web stop"]
                + (nodes == [1] ? ["n2 fences n1", "n2 web start"] : ["n1 web start"]))
    }

    @Test(arguments: [false, true]) func longStartIsWaitedOutWithoutFencing(wasAlone: Bool) throws {
        let cluster = try fencedCluster(2)
        if wasAlone { cluster.shutDown(2) }
        cluster.run()
        let deadline = cluster.now + .seconds(150)
        var actions = [
            InterruptedAction(.init(resource: "web", operation: "start"), hasSurvivors: false, deadline: deadline)
        ]
        _ = changes(afterCrashOf: wasAlone ? [1] : [1, 2], in: cluster) {
            cluster.interruptedActions = exchange(&actions, with: [])
        }
        cluster.interruptedActions = []
        if wasAlone { cluster.start(2) }
        func actionsSoFar() -> [String] {
            cluster.operations.filter { $0.contains(" web st") || $0.contains(" fences ") }
        }
        cluster.run(deadline - cluster.now - .seconds(1))
        #expect(actionsSoFar() == [])
        cluster.run(.seconds(10))
        #expect(actionsSoFar() == ["n1 web stop", "n1 web start"])
    }

    @Test func nodeIsFencedIfNoDaemonJoinsInTime() throws {
        let cluster = try fencedCluster(2)
        cluster.crashDaemon(1)
        cluster.run(.seconds(6))
        #expect(cluster.nodes[0].active == ["web"] && cluster[2].fencingState == nil)
        cluster.run(.seconds(2))
        #expect(cluster.operations.contains("n2 fences n1") && cluster.nodes[1].active == ["web"])
    }

    @Test func fencingThatAClientAsksForAfterTheCrashIsCarriedOut() throws {
        let cluster = try fencedCluster(2)
        let changes = changes(afterCrashOf: [1], in: cluster) { cluster.request(2, .fence(node: "n1", action: .off)) }
        #expect(changes.contains("n2 fences n1"))
    }

    @Test(arguments: [[1], [1, 2]]) func resourceDoesNotReturnToWhereItHasFailed(nodes: [Int]) throws {
        let cluster = try fencedCluster(2)
        cluster.behavior = { node, _, operation in node == "n1" && operation == "start" ? (1, .zero) : nil }
        cluster.lose("web", on: 1)
        cluster.run(.seconds(15))
        try #require(cluster.nodes[1].active == ["web"])
        #expect(changes(afterCrashOf: nodes, in: cluster) == [])
    }

    private func clusterWithFailedWeb(onFail: String) throws -> TestCluster {
        let cluster = try fencedCluster(2)
        let monitor = XMLElement("op", ["id": "web-monitor", "on-fail": onFail])
        cluster.request(1, .changeCIB([.modify(monitor, in: .section(.resources))], expectedVersion: nil))
        cluster.run()
        cluster.lose("web", on: 1)
        cluster.run(.seconds(15))
        try #require(cluster.nodes[0].active.isEmpty)
        return cluster
    }

    @Test(arguments: ["block", "stop", "standby"], [[1], [1, 2]])
    func failureKeepsItsResponse(onFail: String, nodes: [Int]) throws {
        let cluster = try clusterWithFailedWeb(onFail: onFail)
        for _ in 1...2 { #expect(changes(afterCrashOf: nodes, in: cluster).filter { $0.contains("web") } == []) }
        cluster.request(1, .cleanup(resource: "web", node: nil))
        cluster.run()
        #expect(cluster.nodes[0].active == ["web"])
    }

    @Test func failureDoesNotOutliveACleanRestart() throws {
        let cluster = try clusterWithFailedWeb(onFail: "stop")
        cluster.shutDown(1)
        cluster.run()
        cluster.start(1)
        cluster.run()
        #expect(cluster.nodes[0].active == ["web"])
        #expect(changes(afterCrashOf: [1], in: cluster) == [])
    }

    @Test(arguments: [[1], [1, 2, 3]]) func storageFencingRestartsNothing(nodes: [Int]) throws {
        #expect(
            changes(afterCrashOf: nodes, in: try clusterWithStorageFencing()).filter { !$0.contains("unfences") } == [])
    }

    @Test(arguments: [[1], [2], [1, 2]]) func remoteNodeKeepsItsResources(nodes: [Int]) throws {
        let cluster = try TestCluster.withRemoteNode(isFenced: true)
        cluster.run()
        #expect(changes(afterCrashOf: nodes, in: cluster) == [])
    }

    @Test(arguments: [false, true]) func nodeThatIsAloneKeepsItsResourcesDespiteWaitForAll(isPeerDown: Bool) throws {
        let cluster = try fencedCluster(2)
        cluster.shutDown(2)
        cluster.run()
        if !isPeerDown {
            cluster.start(2)
            cluster.run()
            cluster.crashDaemon(2)
        }
        cluster.waitsForAll = true
        #expect(changes(afterCrashOf: [1], in: cluster) == [])
        #expect(cluster[1].status.isQuorate == isPeerDown)
    }
}
