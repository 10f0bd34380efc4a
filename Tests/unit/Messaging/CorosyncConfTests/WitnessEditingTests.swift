import Basics
import CorosyncConf
import Testing

/// Adding and removing the `witness` section.
@Suite struct WitnessEditingTests {
    private let pair =
        "totem {\nversion: 2\n}\nquorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\nnodelist {\n"
        + (1...2).map { "node {\nname: n\($0)\nnodeid: \($0)\nring0_addr: 10.0.0.\($0)\n}\n" }.joined() + "}\n"

    private func change(_ text: String, to lines: [String]?) throws -> String {
        let basis = try ClusterSettings.parse(text, file: "f").settings.nodeListDigest
        let step = ClusterFileChange.Step.setWitness(lines.map { .init(lines: $0, key: []) })
        return try ClusterSettings.text(text, file: "f", after: ClusterFileChange(step, basis: basis))
    }

    @Test func removingANewlyAddedWitnessSectionRestoresTheOriginalFile() throws {
        var witness = WitnessSettings(location: .server(host: "third", port: 99), id: "a")
        (witness.watchdogDevice, witness.watchdogTimeout) = ("/dev/watchdog1", .seconds(5))
        let text = try change(pair, to: witness.lines)
        #expect(try ClusterSettings.parse(text, file: "f").settings.witness == witness)
        #expect(try change(text, to: witness.lines) == text)
        #expect(try change(text, to: nil) == pair)
    }

    @Test func removingNodeAlsoRemovesTheWitnessSection() throws {
        let text = try change(pair, to: ["id: a", "address: third"])
        let basis = try ClusterSettings.parse(text, file: "f").settings.nodeListDigest
        let removal = ClusterFileChange(.remove(NamedNode(id: NodeID(2), name: "n2")), basis: basis)
        #expect(try !ClusterSettings.text(text, file: "f", after: removal).contains("witness"))
    }

    @Test(arguments: [["id: a"], ["id: a", "address: w", "}", "logging {"]])
    func invalidWitnessSectionIsRejected(lines: [String]) {
        #expect(throws: ClusterFileFailure.self) { try change(pair, to: lines) }
    }

    @Test func descriptionOfAWitnessChangeDoesNotRevealTheSecretKey() {
        let change = ClusterFileChange(.setWitness(.init(lines: ["id: a"], key: [217])), basis: 0)
        #expect(!"\(change)".contains("217"))
    }
}
