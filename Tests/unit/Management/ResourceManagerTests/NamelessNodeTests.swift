import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Nodes that have an address but no name in corosync.conf.
@Suite struct NamelessNodeTests {
    private func names(_ cluster: TestCluster) -> [String] {
        cluster[1].document.section(.nodes)?.children.compactMap { $0["uname"] } ?? []
    }

    @Test func nodeWithoutNameInCorosyncConfAnnouncesItsOwnName() {
        let cluster = TestCluster(2)
        cluster.isNameless = true
        cluster.start(1)
        cluster.start(2)
        cluster.run(.seconds(2))
        #expect(names(cluster) == ["n1", "n2"])
        #expect(cluster[1].status.members == ["n1", "n2"])
        #expect(cluster[2].status.members == ["n1", "n2"])
    }

    @Test func announcedNodeNameSurvivesClusterRestartAndNodeListReload() {
        let cluster = TestCluster(2)
        cluster.isNameless = true
        cluster.start(1)
        cluster.start(2)
        cluster.run(.seconds(2))
        cluster.crash(1)
        cluster.crash(2)
        cluster.start(1)
        cluster.run(.seconds(3))
        #expect(names(cluster) == ["n1", "n2"])
        cluster.give(1, .nodesConfigured([.init(id: NodeID(1), name: "n1"), .init(id: NodeID(2), name: "10.0.0.2")]))
        cluster.run(.seconds(1))
        #expect(names(cluster) == ["n1", "n2"])
    }
}
