import APIMessages
import Basics
import CIB
import Testing
import XMLTree

@testable import ResourceManager

/// Replacing the CIB, for example with a backup, while resources are running.
@Suite struct RestoredBackupTests {
    /// `web` once ran on the first node, as the backup says, and runs on the second now.
    private func movedPair() throws -> (TestCluster, backup: XMLElement) {
        let cluster = try pairWithWeb()
        var backup = cluster[1].document.root
        backup["admin_epoch"] = "9"
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: "n1", name: "standby", value: "on", lifetime: .reboot)))
        cluster.run(.seconds(1))
        #expect(cluster.nodes.map(\.active) == [[], ["web"]])
        return (cluster, backup)
    }

    private func replace(_ root: XMLElement, _ cluster: TestCluster) {
        let request = cluster.request(1, .changeCIB([.replace(root)], expectedVersion: nil))
        cluster.run(.seconds(2))
        guard case .changed = cluster.response(1, request) else {
            Issue.record("refused: \(String(describing: cluster.response(1, request)))")
            return
        }
    }

    @Test func statusSectionOfRestoredBackupIsIgnored() throws {
        let (cluster, backup) = try movedPair()
        let before = cluster.operations.count
        replace(backup, cluster)
        #expect(cluster.nodes.map(\.active) == [[], ["web"]])
        #expect(cluster.violations.isEmpty)
        #expect(cluster.operations.count == before, "\(cluster.operations[before...])")
        #expect(cluster[1].document == cluster[2].document)
        #expect(cluster[1].document.transientAttribute("standby", of: NodeID(1)) == "on")
    }

    @Test func restoringBackupWithEmptyStatusKeepsNodesOnlineAndResourcesRunning() throws {
        let (cluster, original) = try movedPair()
        var backup = original
        backup.children.removeAll { $0.name == "status" }
        backup.children.append(XMLElement("status"))
        replace(backup, cluster)
        let states = cluster[2].document.status.children("node_state")
        #expect(states.map { $0["crmd"] } == ["online", "online"])
        #expect(cluster.nodes.map(\.active) == [[], ["web"]])
    }

    @Test func restoringBackupWithSwappedNodeNamesRenamesNoNode() throws {
        let (cluster, original) = try movedPair()
        var backup = original
        let other = backup.compact().replacing("\"n1\"", with: "\"x\"").replacing("\"n2\"", with: "\"n1\"")
            .replacing("\"x\"", with: "\"n2\"")
        backup = try XMLElement(parsing: other)
        replace(backup, cluster)
        let nodes = cluster[1].document.section(.nodes)?.children.map { "\($0.id ?? "") \($0["uname"] ?? "")" }.sorted()
        #expect(nodes == ["1 n1", "2 n2"])
        #expect(cluster.nodes.map(\.active) == [[], ["web"]])
        #expect(cluster.violations.isEmpty)
    }

    @Test func resourcesMissingFromTheRestoredBackupAreStopped() throws {
        let (cluster, original) = try movedPair()
        var backup = original
        let resources = try #require(backup.children[0].childIndex("resources"))
        let constraints = try #require(backup.children[0].childIndex("constraints"))
        for section in [resources, constraints] { backup.children[0].children[section].children = [] }
        replace(backup, cluster)
        #expect(cluster.nodes.allSatisfy { $0.active.isEmpty })
    }

    @Test func statusInTheCIBFileIsIgnoredAtStartupAndResourcesAreProbed() throws {
        let (former, backup) = try movedPair()
        #expect(former.nodes[0].active.isEmpty)
        let cluster = TestCluster(2)
        let document = try CIBDocument(backup)
        cluster.start(1, document: document)
        cluster.start(2, document: document)
        cluster.run(.seconds(1))
        #expect(cluster.operations.prefix(2).sorted() == ["n1 web monitor", "n2 web monitor"])
        #expect(cluster.nodes.map(\.active) == [["web"], []])
    }
}
