import APIMessages
import Basics
import CIB
import CIBReading
import Testing
import XMLTree

@testable import ResourceManager

@Suite struct ColdStartTests {
    @Test func ineffectiveOptionIsLoggedOncePerNode() throws {
        let cluster = try pairWithWeb()
        try cluster.configure(
            1,
            """
            <cluster_property_set id="more"><nvpair id="more-ipc" name="cluster-ipc-limit" value="900"/></cluster_property_set>
            """, in: .clusterOptions)
        cluster.run(.milliseconds(100))
        try cluster.configure(1, #"<tag id="t"><obj_ref id="web"/></tag>"#, in: .tags)
        cluster.run(.milliseconds(100))
        for node in cluster.nodes { #expect(node.reports.count { $0.contains("cluster-ipc-limit") } == 1) }
    }

    @Test func twoNodeClusterFormsImmediatelyWhenBothNodesStart() {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.start(2)
        cluster.run(.milliseconds(50))
        for node in [1, 2] {
            #expect(cluster[node].status.phase == .member)
            #expect(cluster[node].status.controller == "n1")
            #expect(cluster[node].status.activity == .idle)
            #expect(cluster[node].document.root["have-quorum"] == "1")
            #expect(cluster[node].document.root["dc-uuid"] == "1")
        }
        #expect(cluster[1].document == cluster[2].document)
        let states = cluster[1].document.status.children("node_state")
        #expect(states.map { $0["uname"] } == ["n1", "n2"])
        #expect(states.allSatisfy { $0["in_ccm"] == "true" && $0["crmd"] == "online" && $0["join"] == "member" })
        let nodes = cluster[1].document.section(.nodes)?.children.map { $0["uname"] }
        #expect(nodes == ["n1", "n2"])
    }

    /// Its changes last as those of others do, and it says so.
    @Test func cibChangeIsDurableEvenIfQuorumWasGainedBeforeTheResourceManagerStarted() throws {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.run(.milliseconds(50))
        cluster.start(2, hearsOfRingFirst: true)
        cluster.run(.milliseconds(50))
        let change = CIBOperation.create(try XMLElement(parsing: web), in: .section(.resources))
        let request = cluster.request(2, .changeCIB([change], expectedVersion: nil))
        cluster.run(.milliseconds(50))
        guard case .changed(_, isDurable: true, _) = cluster.nodes[1].responses[request] else {
            Issue.record("\(String(describing: cluster.nodes[1].responses[request]))")
            return
        }
    }

    @Test func loneNodeWaitsForItsPeerBeforeScheduling() {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.run(.milliseconds(900))
        #expect(cluster.scheduleCount == 0)
        // Not even its copy of the CIB becomes newer.
        #expect(cluster[1].document.version == .initial)
        cluster.run(.milliseconds(200))
        #expect(cluster.scheduleCount > 0)
    }

    /// While it waits another one may lead for a moment, which has the cluster's document.
    @Test func waitForPeersAtStartupBeginsAgainWhenTheNodeIsReelectedDC() throws {
        let cluster = TestCluster(3)
        cluster.start(2)
        cluster.run(.milliseconds(300))
        var document = CIBDocument()
        document.version.epoch = 7
        cluster.start(1, document: document)
        cluster.run(.milliseconds(300))
        #expect(cluster[2].status.controller == "n1")
        cluster.crash(1)
        cluster.run(.milliseconds(900))
        #expect(cluster.scheduleCount == 0)
        cluster.run(.milliseconds(200))
        #expect(cluster.scheduleCount > 0)
    }

    @Test func cibChangeRequestedBeforeTheClusterFormsIsAppliedOnceItForms() throws {
        let cluster = TestCluster(2)
        cluster.start(1)
        let change = cluster.request(
            1, .changeCIB([.create(try XMLElement(parsing: web), in: .section(.resources))], expectedVersion: nil))
        #expect(cluster.response(1, change) == nil)
        cluster.start(2)
        cluster.run(.seconds(1))
        guard case .changed = cluster.response(1, change) else {
            Issue.record("the change was not answered")
            return
        }
        #expect(cluster[2].document.section(.resources)?.child("primitive")?.id == "web")
    }

    @Test func newResourceIsProbedOnEveryNodeAndStartedOnce() throws {
        let cluster = try pairWithWeb()
        #expect(cluster.operations.filter { $0.hasSuffix("start") } == ["n1 web start"])
        #expect(cluster.operations.prefix(2).sorted() == ["n1 web monitor", "n2 web monitor"])
        #expect(cluster.nodes[0].active == ["web"])
        #expect(cluster[2].status.activity == .idle)
        #expect(cluster[1].document == cluster[2].document)
        let history = cluster[2].document.status.firstDescendant(id: "web_last_0")
        #expect(history != nil)
    }

    @Test func newlyConfiguredNodeIsAddedToTheCIBBeforeItJoins() throws {
        let cluster = try pairWithWeb()
        let nodes = (1...3).map { NamedNode(id: NodeID($0), name: "n\($0)") }
        func names(_ node: Int) -> [String?] {
            cluster[node].document.section(.nodes)?.children.map { $0["uname"] } ?? []
        }
        // The others may be told later: only the designated controller writes.
        cluster.give(2, .nodesConfigured(nodes))
        cluster.run(.milliseconds(100))
        #expect(names(2) == ["n1", "n2"])
        cluster.give(1, .nodesConfigured(nodes))
        cluster.run(.milliseconds(100))
        #expect(names(1) == ["n1", "n2", "n3"] && names(2) == ["n1", "n2", "n3"])
        // It would otherwise be fenced before it has had time to start.
        #expect(cluster[2].document.nodeState(of: NodeID(3))?.expected == .down)
        // A removed node's entry stays until the administrator deletes it, and is then not recreated.
        for node in 1...2 { cluster.give(node, .nodesConfigured(Array(nodes.prefix(2)))) }
        #expect(cluster.nodes[0].reports.contains { $0.contains("crm node delete n3") })
        cluster.request(
            1, .changeCIB([.delete(XMLElement("node", ["id": "3"]), in: .section(.nodes))], expectedVersion: nil))
        cluster.run(.milliseconds(100))
        cluster.killDaemon(2)
        cluster.run(.seconds(1))
        #expect(names(1) == ["n1", "n2"])
    }
}
