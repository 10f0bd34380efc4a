import APIMessages
import Basics
import CIB
import Fencing
import Replication
import ResourceManager
import Testing
import XMLTree

/// Members that send large messages, are unresponsive, run another version, or do not run Lockstep at all.
@Suite struct MixedClusterTests {
    @Test func nodeCanRejoinEvenIfMessagesMustBeFragmented() throws {
        let cluster = try fencedCluster(2) { $0.replication = { $1.payloadLimit = 100 } }
        var largest = 0
        cluster.observer = {
            if case .messaging(.multicast(_, let payload)) = $0 { largest = max(largest, payload.count) }
        }
        cluster.crash(2)
        cluster.run()
        cluster.start(2)
        cluster.run()
        #expect(largest == 100)
        #expect(cluster[2].status.phase == .member)
        #expect(cluster[1].document.root == cluster[2].document.root)
        cluster.crash(1)
        cluster.run()
        #expect(cluster.nodes[1].active == ["web"])
    }

    @Test func cibChangeOverTheMessageSizeLimitIsRejectedWithoutBlockingLaterChanges() throws {
        let cluster = try fencedCluster(2) { $0.replication = { $1.messageLimit = 30_000 } }
        func set(_ value: String) -> ClientResponse? {
            let pair = XMLElement("nvpair", ["id": "note", "name": "a_note", "value": value])
            let set = XMLElement("cluster_property_set", ["id": "notes"], children: [pair])
            let id = cluster.request(1, .changeCIB([.create(set, in: .section(.clusterOptions))], expectedVersion: nil))
            cluster.run()
            return cluster.response(1, id)
        }
        #expect("\(set(String(repeating: "x", count: 40_000)) as Any)".contains("the limit is 30000 bytes"))
        #expect("\(set("x") as Any)".contains("changed"))
    }

    @Test(arguments: [1, 2])
    func nodeWithHungResourceManagerIsFencedAndStatusShowsWhy(hung: Int) throws {
        let cluster = try fencedCluster(2)
        let other = 3 - hung
        cluster.hang(hung)
        cluster.run(.seconds(25))
        #expect(!cluster.operations.contains { $0.contains("fences") })
        cluster.run(.seconds(15))
        #expect(cluster.operations.contains("n\(other) fences n\(hung)"))
        #expect(cluster.nodes[other - 1].active == ["web"] && cluster.violations.isEmpty)
        #expect(cluster[other].status.excludedNodes["n\(hung)"]?.contains("did not respond for 30") == true)
        cluster.start(hung)
        cluster.run()
        #expect(cluster[other].status.excludedNodes.isEmpty)
    }

    @Test func hungDaemonThatWasDeclaredFailedExitsWhenItResumes() throws {
        let cluster = try fencedCluster(2)
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        cluster.hang(1)
        cluster.run(.seconds(40))
        #expect(cluster.nodes[1].active.isEmpty, "nothing is recovered before fencing succeeds")
        cluster.resume(1)
        #expect(cluster.nodes[0].exit?.description.contains("n1 is treated as failed") == true)
    }

    @Test func rollingUpgradeRestartsNoResources() throws {
        let cluster = try fencedCluster(2) { $0.replication = { $1.versions = 4...4 } }
        cluster.replication = { $1.versions = 4...5 }
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        for (node, version) in [(2, 4), (1, 5)] {
            cluster.killDaemon(node)
            cluster.start(node)
            cluster.run()
            #expect(cluster[1].status.protocolVersion == version && cluster[2].status.protocolVersion == version)
        }
        #expect(cluster.operations.filter { $0.hasSuffix("web start") || $0.hasSuffix("web stop") } == ["n1 web start"])
    }

    @Test func nodeWithIncompatibleProtocolExitsAndItsPeerKeepsWorking() throws {
        let cluster = try fencedCluster(2)
        cluster.shutDown(2)
        cluster.run()
        cluster.replication = { ($1.versions, $1.release) = (7...8, "3.0") }
        cluster.start(2)
        cluster.run()
        let text = try #require(cluster[1].status.excludedNodes["n2"])
        #expect(
            text.contains(
                "Lockstep 3.0 on n2 supports protocol versions 7 to 8, but the other nodes need versions 4 to 5"))
        #expect(cluster.nodes[1].exit == .incompatible(text))
        cluster.lose("web", on: 1)
        cluster.run(.seconds(30))
        #expect(cluster.nodes[0].active == ["web"])
        #expect(!cluster.operations.contains { $0.contains("fences") })
    }

    /// n1 and n2 of three nodes, with `web` and a fence device configured while Pacemaker runs on n3.
    private func besidePacemaker() throws -> TestCluster {
        let cluster = TestCluster(3)
        for node in 1...2 {
            cluster.start(node)
            cluster.give(node, .messaging(.pacemakerNodesChanged([NodeID(3)])))
        }
        cluster.run()
        try cluster.configure(1, fenceDevice, in: .resources)
        try cluster.addWeb(withFencing: true)
        cluster.run(.seconds(30))
        return cluster
    }

    @Test func fencingAndResourceStartsAreBlockedWhileAnyNodeRunsPacemaker() throws {
        let cluster = try besidePacemaker()
        let order = cluster.request(1, .fence(node: "n3", action: .off))
        cluster.run()
        #expect("\(cluster.response(1, order) as Any)".contains("n3 is running Pacemaker"))
        #expect(!cluster.operations.contains { $0.contains("fences") || $0.hasSuffix("start") })
        #expect(cluster[2].status.pacemakerNodes == ["n3"])
        for node in 1...2 { cluster.give(node, .messaging(.pacemakerNodesChanged([]))) }
        cluster.run(.seconds(5))
        #expect(!cluster.operations.contains { $0.contains("fences") })
        cluster.run(.seconds(60))
        #expect(cluster.operations.contains { $0.hasSuffix("fences n3") })
        #expect(cluster.nodes.contains { $0.active == ["web"] })
    }

    @Test func pacemakerNodeInTheRingBlocksRecoveryButNotShutdown() throws {
        let cluster = try fencedCluster(3)
        cluster.shutDown(3)
        cluster.run()
        for node in 1...2 { cluster.give(node, .messaging(.pacemakerNodesChanged([NodeID(3)]))) }
        cluster.lose("web", on: 1)
        cluster.run(.seconds(30))
        #expect(cluster.nodes.allSatisfy { $0.active.isEmpty })
        cluster.shutDown(1)
        cluster.run()
        #expect(cluster.nodes[0].exit == .shutDown)
    }
}
