import Foundation
import Testing

@testable import CRMCommands
@testable import CRMSyntax

/// Object selection in `configure show`, `edit` and `filter`, and the output of `show xml`.
@Suite struct ObjectSelectionTests {
    private func cluster() throws -> TestCluster {
        try TestCluster([
            "primitive a1 ocf:heartbeat:Dummy", "primitive a2 ocf:heartbeat:Dummy op monitor interval=10s",
            "group ag a2",
            "primitive f stonith:fence_test", "fencing_topology n1: f",
        ])
    }

    @Test(arguments: [
        ("a*", ["a1", "a2", "ag"]), ("a* and type:primitive", ["a1", "a2"]), ("a1 or f", ["a1", "f"]),
        ("fencing_topology", ["fencing-topology"]),
    ])
    func selectionExpressionReturnsTheMatchingCIBObjects(words: String, ids: [String]) throws {
        let draft = ConfigurationDraft(try cluster().stored)
        #expect(try select(words.split(separator: " ").map(String.init), in: draft).map(\.id) == ids)
    }

    @Test func outputOfShowXMLCanBeEditedAndLoaded() throws {
        let (cluster, file) = (try cluster(), FileManager.default.temporaryDirectory.path + "/lockstep-\(UUID()).xml")
        defer { try? FileManager.default.removeItem(atPath: file) }
        func load(_ text: String) throws -> Outcome {
            try text.write(toFile: file, atomically: false, encoding: .utf8)
            return try run("configure load xml update \(file)", on: cluster)
        }
        let shown = try run("configure show xml a2 ag fencing_topology", on: cluster).output
        #expect(try load(shown.replacing(#"interval="10s""#, with: #"interval="20s""#)).status == 0)
        #expect(try run("configure show a2", on: cluster).output.contains("interval=20s"))
        #expect(try load(#"<primitive id="b" class="lsb" type="x"/>"#).errors.contains("is outside a CIB section"))
    }
}
