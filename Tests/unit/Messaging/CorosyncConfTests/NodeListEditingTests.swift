import Basics
import CorosyncConf
import Testing

/// Adding or removing a node updates the dependent settings and preserves the rest of the file.
@Suite struct NodeListEditingTests {
    private static let one = """
        # ours
        totem {
            version: 2
            config_version: 4
        }
        nodelist {
            node {
                name: alpha
                nodeid: 1
                ring0_addr: 10.0.0.1
            }
        }
        quorum {
          provider: corosync_votequorum
        }
        logging {
            # as it was
            debug:   off
        }

        """

    private func change(_ text: String, _ step: ClusterFileChange.Step) throws -> String {
        let basis = try ClusterSettings.parse(text, file: "c").settings.nodeListDigest
        return try ClusterSettings.text(text, file: "c", after: ClusterFileChange(step, basis: basis))
    }

    private func add(_ name: String, _ id: UInt32, to text: String) throws -> String {
        try change(text, .add(NamedNode(id: NodeID(id), name: name), addresses: ["10.0.0.\(id)"]))
    }

    private func settings(_ text: String) throws -> ClusterSettings {
        try ClusterSettings.parse(text, file: "c").settings
    }

    @Test func twoNodeOptionFollowsTheNodeCount() throws {
        let pair = try add("beta", 2, to: Self.one)
        #expect(try settings(pair).quorum.isTwoNode)
        #expect(try settings(pair).nodes.map(\.name) == ["alpha", "beta"])
        #expect(try settings(pair).totem.configVersion == 5)
        let three = try add("gamma", 3, to: pair)
        #expect(try settings(three).quorum.isTwoNode == false)
        let again = try change(three, .remove(NamedNode(id: NodeID(2), name: "beta")))
        #expect(try settings(again).quorum.isTwoNode)
        #expect(try settings(again).nodes.map(\.name) == ["alpha", "gamma"])
        #expect(try settings(again).totem.configVersion == 7)
    }

    @Test func addingThenRemovingNodeChangesOnlyConfigVersion() throws {
        let pair = try add("beta", 2, to: Self.one)
        let back = try change(pair, .remove(NamedNode(id: NodeID(2), name: "beta")))
        #expect(back == Self.one.replacing("config_version: 4", with: "config_version: 6"))
    }

    @Test(arguments: ["", "config_version: 1", "config_version: 4"], [UInt32(2), 9])
    func removedNodeIDIsNotReused(version: String, id: UInt32) throws {
        let pair = try add("beta", id, to: Self.one.replacing("config_version: 4", with: version))
        let alone = try change(pair, .remove(NamedNode(id: NodeID(id), name: "beta")))
        #expect(try settings(alone).unusedNodeID > NodeID(id))
    }

    @Test(arguments: [65535, 100_000, 2_026_122_901]) func largeConfigVersionDoesNotCauseALargeIDForTheNextNode(
        version: Int
    ) throws {
        let text = Self.one.replacing("config_version: 4", with: "config_version: \(version)")
        #expect(try settings(text).unusedNodeID == NodeID(2))
    }

    @Test func editIsRefusedWhenConfigVersionWouldOverflow() {
        let text = Self.one.replacing("config_version: 4", with: "config_version: \(UInt64.max)")
        #expect(throws: ClusterFileFailure.self) { try add("beta", 2, to: text) }
    }

    @Test func linkOptionContainingNewlineIsRejected() {
        let options = ["knet_link_priority": "1\nmcastport: 5500"]
        #expect(throws: ClusterFileFailure.self) {
            try ClusterSettings.text(Self.one, file: "", link: 0, addresses: [:], options: options)
        }
    }

    @Test func addingNodeIncreasesExpectedVotes() throws {
        let text = Self.one.replacing("provider", with: "expected_votes: 1\n  provider")
        #expect(try settings(try add("beta", 2, to: text)).quorum.expectedVotes == 2)
    }

    @Test func twoNodeOptionIsNotAddedWhenAutoTieBreakerIsEnabled() throws {
        let text = Self.one.replacing("provider", with: "auto_tie_breaker: 1\n  wait_for_all: 1\n  provider")
        #expect(try settings(try add("beta", 2, to: text)).quorum.isTwoNode == false)
    }

    @Test func invalidNodeListEditsAreRejected() throws {
        let pair = try add("beta", 2, to: Self.one)
        #expect(throws: ClusterFileFailure.self) { try add("beta", 3, to: pair) }
        #expect(throws: ClusterFileFailure.self) { try add("gamma", 2, to: pair) }
        #expect(throws: ClusterFileFailure.self) {
            try change(Self.one, .remove(NamedNode(id: NodeID(1), name: "alpha")))
        }
        #expect(throws: ClusterFileFailure.self) { try change(pair, .remove(NamedNode(id: NodeID(3), name: "gamma"))) }
        // Made for another list.
        let step = ClusterFileChange.Step.add(NamedNode(id: NodeID(3), name: "gamma"), addresses: ["10.0.0.3"])
        let old = ClusterFileChange(step, basis: try settings(Self.one).nodeListDigest)
        #expect(throws: ClusterFileFailure.self) { try ClusterSettings.text(pair, file: "c", after: old) }
    }

    @Test func nodeAddressAndClusterNameCanBeChanged() throws {
        let pair = try add("beta", 2, to: Self.one)
        let moved = try change(pair, .setAddresses(NamedNode(id: NodeID(2), name: "beta"), ["10.9.0.2"]))
        #expect(moved == pair.replacing("10.0.0.2", with: "10.9.0.2").replacing("version: 5", with: "version: 6"))
        let named = try change(moved, .setName("pair"))
        #expect(try settings(named).totem.clusterName == "pair")
        #expect(try settings(named).nodeListDigest == settings(moved).nodeListDigest)
        #expect(try change(named, .setKey([1])) == named)
    }

    @Test(arguments: [false, true]) func twoNodeOptionIsClearedWhileAQuorumDeviceIsConfigured(
        hasExpectedVotes: Bool
    ) throws {
        var pair = try add("beta", 2, to: Self.one)
        if hasExpectedVotes { pair = pair.replacing("    two_node", with: "    expected_votes: 2\n    two_node") }
        let device = ["model: net", "votes: 1", "net {", "host: third", "algorithm: ffsplit", "}"]
        let added = try ClusterSettings.text(pair, file: "c", quorumDevice: device)
        #expect(try settings(added).expectedVotes == 3 && !settings(added).quorum.isTwoNode)
        let removed = try ClusterSettings.text(added, file: "c", quorumDevice: nil)
        #expect(removed == pair.replacing("version: 5", with: "version: 7"))
    }

    @Test func newNodeRequiresAnAddressForEveryLink() throws {
        let text = Self.one.replacing(
            "ring0_addr: 10.0.0.1", with: "ring0_addr: 10.0.0.1\n        ring2_addr: 10.0.2.1")
        #expect(throws: ClusterFileFailure.self) { try add("beta", 2, to: text) }
        let beta = NamedNode(id: NodeID(2), name: "beta")
        let pair = try change(text, .add(beta, addresses: ["10.0.0.2", "10.0.2.2"]))
        #expect(try settings(pair).node(NodeID(2))?.addresses.map(\.link) == [0, 2])
    }
}
