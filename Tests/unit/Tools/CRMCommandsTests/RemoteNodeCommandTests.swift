import CIB
import Testing
import ToolSupport
import XMLTree

/// Commands accept remote and guest nodes as node names, although they have no entry in the `nodes` section.
@Suite struct RemoteNodeCommandTests {
    private let lines = [
        "primitive r1 ocf:pacemaker:remote params server=10.0.0.9",
        "primitive vm ocf:heartbeat:Dummy meta remote-node=guest", "primitive web ocf:heartbeat:Dummy",
    ]

    @Test(arguments: ["r1", "guest"])
    func nodeCommandsWorkOnRemoteAndGuestNodes(node: String) throws {
        let cluster = try TestCluster(lines)
        let outcome = try run("node standby \(node)", on: cluster)
        #expect(outcome.status == 0, "\(outcome.errors)")
        let entry = cluster.stored.section(.nodes)?.children.first { $0.id == node }
        #expect(entry?["type"] == "remote" && entry?["uname"] == node)
        #expect(entry?.firstDescendant(id: "nodes-\(node)-standby")?["value"] == "on")
        #expect(try run("node attribute \(node) show standby", on: cluster).status == 0)
        #expect(try run("node fence \(node)", on: cluster).status == 0)
    }

    @Test func unknownRemoteNodeNameIsRejectedWithSuggestion() throws {
        let outcome = try run("node standby r2", on: TestCluster(lines))
        #expect(outcome.status == ExitCode.noSuchObject.rawValue && outcome.errors.contains("r1"))
    }
}
