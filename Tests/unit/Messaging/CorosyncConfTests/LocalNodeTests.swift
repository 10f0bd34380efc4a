import Basics
import Testing

@testable import CorosyncConf

@Suite struct LocalNodeTests {
    private let settings: ClusterSettings

    init() throws { settings = try ClusterSettings.parse(pairOfTheTutorials, file: "c").settings }

    @Test func localNodeIsFoundByNameAddressOrHostName() throws {
        #expect(try settings.localNode(named: "bert", hostName: "x", addresses: []).id == NodeID(2))
        #expect(
            try settings.localNode(named: nil, hostName: "x", addresses: ["127.0.0.1", "10.1.0.1"]).id == NodeID(1))
        #expect(try settings.localNode(named: nil, hostName: "bert.example.org", addresses: []).id == NodeID(2))
    }

    @Test func hostNamesInNodeListAreResolvedToFindTheLocalNode() throws {
        let text = pairOfTheTutorials.replacing("10.0.0.1", with: "anna-ring").replacing("10.0.0.2", with: "bert-ring")
        let settings = try ClusterSettings.parse(text, file: "c").settings
        func local(_ addresses: [String]) throws -> ConfiguredNode {
            try settings.localNode(named: nil, hostName: "x", addresses: addresses) { name in
                ["anna-ring": ["fe80::1", "10.0.0.1"], "bert-ring": ["10.0.0.2"]][name] ?? []
            }
        }
        #expect(try local(["127.0.0.1", "10.0.0.2"]).id == NodeID(2))
        #expect(try local(["10.0.0.1"]).id == NodeID(1))
        #expect(throws: LocalNodeFailure.self) { try local(["10.0.0.3"]) }
        #expect(throws: LocalNodeFailure.self) { try local(["10.0.0.1", "10.0.0.2"]) }
    }

    @Test func ambiguousOrMissingLocalNodeIsAnError() {
        #expect(throws: LocalNodeFailure.self) {
            try settings.localNode(named: nil, hostName: "x", addresses: ["10.0.0.1", "10.0.0.2"])
        }
        #expect(throws: LocalNodeFailure.self) { try settings.localNode(named: nil, hostName: "x", addresses: []) }
        #expect(throws: LocalNodeFailure.self) {
            try settings.localNode(named: "carl", hostName: "anna", addresses: [])
        }
    }
}
