import CIB
import CorosyncConf
import Foundation
import StateStorage
import Testing
import ToolSupport
import XMLTree

/// Undo and restore on a cluster that others change too, and the warnings about fencing.
@Suite final class SavedStateTests {
    private let root = FileManager.default.temporaryDirectory.appending(path: "saved-\(UUID().uuidString)").path()
    private let cluster: TestCluster
    private var store: CIBFileStore

    init() throws {
        cluster = try TestCluster([
            "primitive a ocf:heartbeat:Dummy params state=1", "primitive b ocf:heartbeat:Dummy",
            "primitive f stonith:fence_test params pcmk_host_list=n1",
            "primitive g stonith:fence_test params pcmk_host_list=n2", "property dc-version=old have-watchdog=false",
        ])
        let directory = NodeDirectory(root: root).cib
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        store = CIBFileStore(directory: directory)
        try store.store(cluster.stored)
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    /// Runs commands, and then saves the CIB as a node does.
    @discardableResult private func crm(_ lines: String...) throws -> Outcome {
        let outcomes = try lines.map { try run($0, on: cluster, environment: ["LOCKSTEP_ROOT": root]) }
        try store.store(cluster.stored)
        return try #require(outcomes.last)
    }

    private func writeAsDaemon(_ operation: CIBOperation) throws {
        let origin = CIBOrigin(node: "n1", client: "lockstepd", user: "root", seconds: 0)
        try cluster.stored.apply(CIBChange([operation], origin: origin))
        try store.store(cluster.stored)
    }

    private func value(_ id: String) -> String? { cluster.stored.configuration.firstDescendant(id: id)?["value"] }
    private func setting(_ id: String, _ value: String) -> CIBOperation {
        .modify(XMLElement("nvpair", ["id": id, "value": value]))
    }
    private var nodes: [String?] { cluster.stored.section(.nodes)?.children.map { $0["uname"] } ?? [] }
    private let (state, version) = ("a-instance_attributes-state", "cib-bootstrap-options-dc-version")

    @Test func undoSkipsTheDaemonsOwnChange() throws {
        try crm("resource param a set state 2")
        try writeAsDaemon(setting(version, "new"))
        #expect(try crm("history undo 3").errors.contains("the cluster made it by itself"))
        #expect(try crm("history undo").errors.contains("reverted change 2"))
        #expect(value(state) == "1" && value(version) == "new")
        #expect(try crm("history undo 2").errors.contains("already been reverted"))
    }

    @Test func undoRefusesChangesThatWereSavedAsOneUnlessForcedByNumber() throws {
        try crm("resource param a set state 2", "resource stop b")
        for line in ["history undo", "history undo 2", "history undo --force"] {
            #expect(try crm(line).status == ExitCode.unsafe.rawValue && value(state) == "2")
        }
        #expect(try crm("history undo 2 --force").status == 0 && value(state) == "1")
    }

    @Test func undoRefusesWhileTheLatestChangeIsNotSaved() throws {
        try crm("resource param a set state 2")
        #expect(try run("resource stop b", on: cluster).status == 0)
        #expect(try crm("history undo").errors.contains("has not saved the latest change") && value(state) == "2")
    }

    @Test func undoDoesNotBringBackARemovedNode() throws {
        try writeAsDaemon(.delete(XMLElement("node", ["id": "2"]), in: .section(.nodes)))
        let outcome = try crm("history undo --force")
        #expect(outcome.status != 0 && outcome.errors.contains("n2 is not in the cluster") && nodes == ["n1"])
    }

    @Test(arguments: ["history undo", "configure load xml replace FILE", "configure load xml push FILE"])
    func changeBetweenReadingAndWritingIsKeptOrIsAConflict(_ command: String) throws {
        let line = command.replacing("FILE", with: "\(root)/backup")
        try crm("configure save xml \(root)/backup", "resource param a set state 2")
        cluster.conflicts = [.modify(XMLElement("primitive", ["id": "b", "description": "later"]))]
        #expect(try crm(line).status == 0 && value(state) == "1")
        #expect(cluster.stored.configuration.firstDescendant(id: "b")?["description"] == "later")
        try crm("resource param a set state 2")
        cluster.conflicts = [setting(state, "3")]
        #expect(try crm(line).errors.contains("state of a was changed") && value(state) == "3")
    }

    @Test func restoreKeepsThePresentNodesAndWhatTheDaemonAndAgentsHaveRecorded() throws {
        try crm("node attribute n1 set master-a 1000", "node attribute n1 set rack 1")
        try crm("configure save xml \(root)/backup")
        try crm("node attribute n1 set master-a 5", "node attribute n1 set rack 2", "node delete n2", "node standby n1")
        try crm("node attribute n1 set fencing-proven x", "configure node 3: n3")
        try writeAsDaemon(setting(version, "new"))
        let outcome = try crm("configure load xml replace \(root)/backup")
        #expect(outcome.status == 0 && nodes == ["n1", "n3"], "\(outcome.errors)")
        #expect(
            outcome.errors.contains("n2 is not in the cluster") && outcome.errors.contains("ends standby mode for n1"))
        #expect(["rack", "master-a", "fencing-proven"].map { value("nodes-1-\($0)") } == ["1", "5", "x"])
        #expect(value(version) == "new")
    }

    @Test(arguments: [
        ("configure property stonith-enabled=false", "disables fencing"),
        ("crm_attribute -n stonith-enabled -v false", "disables fencing"),
        ("resource stop f", "disables fencing of n1"), ("configure delete g", "disables fencing of n2"),
        ("resource param g set pcmk_host_list n1", "disables fencing of n2"),
        ("configure location l f -inf: n2", "disables fencing of n1"),
        ("cibadmin -D -o resources -X '<primitive id=\"f\"/>'", "disables fencing of n1"),
        ("crm_resource -D -r f -t primitive", "disables fencing of n1"),
        ("configure erase --force", "disables fencing of n1 and n2"),
    ])
    func changeThatDisablesFencingSaysSoAndSucceeds(_ line: String, _ phrase: String) throws {
        let outcome = try crm(line)
        #expect(outcome.status == 0 && outcome.errors.contains("WARNING: this \(phrase)"), "\(outcome.errors)")
    }

    @Test func droppingTheWatchdogTimeoutIsReportedButDroppingASpareDeviceIsNot() throws {
        try crm("configure property have-watchdog=true stonith-watchdog-timeout=-1")
        #expect(try !crm("configure primitive h stonith:fence_test", "configure delete h").errors.contains("disables"))
        #expect(try crm("crm_attribute -n stonith-watchdog-timeout -D").errors.contains("disables watchdog fencing"))
    }
}
