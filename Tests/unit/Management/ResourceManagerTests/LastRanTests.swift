import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

@Suite struct LastRanTests {
    /// Without the record, the scheduler would choose the first node.
    private func pairWithApplicationOnSecondNode() throws -> TestCluster {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        try cluster.disableFencing()
        try cluster.configure(
            1,
            """
            <group id="g"><primitive id="vip" class="ocf" provider="heartbeat" type="Dummy"/>\
            <primitive id="app" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m">\
            <nvpair id="d" name="data-policy" value="none"/><nvpair id="s" name="resource-stickiness" value="1"/>\
            </meta_attributes></primitive></group>
            """, in: .resources)
        cluster.run(.seconds(2))
        cluster.shutDown(1)
        cluster.run(.seconds(2))
        cluster.start(1)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].active == ["vip", "app"])
        return cluster
    }

    @Test func applicationReturnsToItsNodeAfterAStopAndAfterAColdStart() throws {
        let cluster = try pairWithApplicationOnSecondNode()
        for value in ["true", "false"] {
            cluster.setOption("stop-all-resources", value)
            cluster.run(.seconds(2))
        }
        #expect(cluster.nodes[1].active == ["vip", "app"])
        for node in 1...2 { cluster.crash(node) }
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(10))
        #expect(cluster.nodes[1].active == ["vip", "app"])
        let version = cluster[1].document.version
        cluster.run(.seconds(1000))
        #expect(cluster[1].document.version == version)
    }

    @Test func recordIsDeletedWithItsApplication() throws {
        let cluster = try pairWithApplicationOnSecondNode()
        cluster.change([.delete(XMLElement("group", ["id": "g"]), in: .section(.resources))])
        cluster.run(.seconds(2))
        #expect(cluster[1].document.section(.nodes)?.children.flatMap(\.children) == [])
    }
}
