import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// With `shutdown-lock`, a resource stays stopped until the node that was shut down returns.
@Suite struct ShutdownLockTests {
    /// `web` runs on n1, which is then shut down.
    private func clusterWithoutFirstNode(limit: String = "0") throws -> TestCluster {
        let cluster = try pairWithWeb()
        try cluster.configure(
            1,
            """
            <cluster_property_set id="lock"><nvpair id="lock-on" name="shutdown-lock" value="true"/>\
            <nvpair id="lock-limit" name="shutdown-lock-limit" value="\(limit)"/></cluster_property_set>
            """, in: .clusterOptions)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].active == ["web"])
        cluster.shutDown(1)
        cluster.run(.seconds(5))
        #expect(cluster.nodes[0].exit == .shutDown)
        return cluster
    }

    private func lock(_ cluster: TestCluster) -> String? {
        let state = cluster[2].document.status.children.first { $0["uname"] == "n1" }
        return state?.child("lrm")?.child("lrm_resources")?.children.first { $0.id == "web" }?["shutdown-lock"]
    }

    @Test func lockedResourceStaysStoppedAndRestartsWhenItsNodeReturns() throws {
        let cluster = try clusterWithoutFirstNode()
        #expect(cluster.nodes[0].active.isEmpty && cluster.nodes[1].active.isEmpty)
        #expect(lock(cluster)?.hasPrefix("17") == true)
        // It prefers the other node by now.
        try cluster.configure(
            2, "<rsc_location id=\"away\" rsc=\"web\" node=\"n2\" score=\"50\"/>", in: .constraints)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].active.isEmpty)
        cluster.start(1)
        cluster.run(.seconds(5))
        #expect(cluster.nodes[0].active == ["web"])
        #expect(lock(cluster) == "0")
        #expect(cluster.violations.isEmpty)
    }

    @Test func lockedResourceDoesNotMoveUntilItHasRestartedOnItsOriginalNode() throws {
        let cluster = try clusterWithoutFirstNode()
        try cluster.configure(
            2, "<rsc_location id=\"away\" rsc=\"web\" node=\"n2\" score=\"500\"/>", in: .constraints)
        cluster.run(.seconds(2))
        let before = cluster.operations.count
        cluster.start(1)
        cluster.run(.seconds(5))
        #expect(cluster.operations[before...].filter { $0.hasSuffix("start") } == ["n1 web start", "n2 web start"])
        #expect(cluster.nodes[1].active == ["web"] && cluster.violations.isEmpty)
    }

    /// If the configuration changes or the lock expires while the node is starting, the resources that run there stay known.
    @Test(arguments: ["0", "8s"])
    func lockIsKeptWhileTheResourceIsStartingOnItsReturningNode(_ limit: String) throws {
        let cluster = try clusterWithoutFirstNode(limit: limit)
        cluster.behavior = { _, _, operation in operation == "start" ? (0, .seconds(6)) : nil }
        let before = cluster.operations.count
        cluster.start(1)
        cluster.run(.seconds(2))
        try cluster.configure(
            2, "<rsc_location id=\"away\" rsc=\"web\" node=\"n2\" score=\"50\"/>", in: .constraints)
        for _ in 1...4 {
            #expect(lock(cluster)?.hasPrefix("17") == true)
            cluster.run(.seconds(1))
        }
        cluster.run(.seconds(5))
        #expect(cluster.operations[before...] == ["n1 web monitor", "n1 web start", "n1 web monitor"])
        #expect(lock(cluster) == "0" && cluster.violations.isEmpty)
    }

    @Test func crashedNodeDoesNotLockItsResources() throws {
        let cluster = try clusterWithoutFirstNode()
        cluster.start(1)
        cluster.run(.seconds(5))
        try cluster.configure(2, fenceDevice, in: .resources)
        cluster.request(
            2,
            .changeCIB(
                [.modify(try XMLElement(parsing: "<nvpair id='options-fencing' value='true'/>"))], expectedVersion: nil)
        )
        cluster.run(.seconds(2))
        cluster.crash(1)
        cluster.run(.seconds(5))
        #expect(cluster.nodes[1].active == ["web"])
    }

    @Test func resourceRefreshReleasesTheLockOnlyIfTheLockedNodeIsSpecified() throws {
        let cluster = try clusterWithoutFirstNode()
        cluster.request(2, .refresh(resource: "web", node: nil))
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].active.isEmpty)
        cluster.request(2, .refresh(resource: "web", node: "n1"))
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].active == ["web"])
    }

    @Test func lockExpiresAfterShutdownLockLimit() throws {
        let cluster = try clusterWithoutFirstNode(limit: "1min")
        cluster.run(.seconds(40))
        #expect(cluster.nodes[1].active.isEmpty)
        cluster.run(.seconds(30))
        #expect(cluster.nodes[1].active == ["web"])
    }
}
