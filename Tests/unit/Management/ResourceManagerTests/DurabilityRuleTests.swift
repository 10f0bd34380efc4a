import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// The changes of a client that cannot show a warning, such as pcs.
@Suite struct DurabilityRuleTests {
    private func option(_ name: String, _ value: String) -> ClientRequest {
        let pair = XMLElement("nvpair", ["id": "t-\(name)", "name": name, "value": value])
        let set = XMLElement("cluster_property_set", ["id": "t"], children: [pair])
        return .changeCIB([.modify(set, in: .section(.clusterOptions), allowsCreation: true)], expectedVersion: nil)
    }

    private func standby(_ lifetime: NodeAttributeChange.Lifetime) -> ClientRequest {
        .setAttribute(NodeAttributeChange(node: "n1", name: "standby", value: "on", lifetime: lifetime))
    }

    /// Returns the first node's response, and whether its configuration has changed.
    private func ask(
        _ cluster: TestCluster, _ request: ClientRequest, isStrict: Bool = true, meanwhile: () -> Void = {}
    ) -> (response: ClientResponse?, isApplied: Bool) {
        let before = cluster[1].document.configuration
        let id = cluster.request(1, request, requiresDurability: isStrict)
        meanwhile()
        cluster.run(CIBReplica.storeTimeout + .seconds(1))
        return (cluster.response(1, id), cluster[1].document.configuration != before)
    }

    private func failed(_ response: ClientResponse?) -> Bool {
        if case .refused(let failure) = response { failure.code == .notDurable } else { false }
    }

    private func threeNodes() throws -> TestCluster {
        let cluster = TestCluster(3)
        for number in 1...3 { cluster.start(number) }
        cluster.run(.milliseconds(100))
        try cluster.addWeb()
        return cluster
    }

    @Test func nodeThatIsCutOffRefusesOrWarnsAlsoIfTheChangeIsRepeated() throws {
        let cluster = try threeNodes()
        #expect(ask(cluster, option("batch-limit", "4")).isApplied)
        cluster.cut(1)
        cluster.run()
        #expect(cluster[1].status.acceptsDurableChanges == false && cluster[2].status.acceptsDurableChanges == true)
        for request in [option("batch-limit", "5"), standby(.forever)] {
            let strict = ask(cluster, request)
            #expect(failed(strict.response) && !strict.isApplied)
            for _ in 1...2 { #expect(ask(cluster, request, isStrict: false).response?.risk != nil) }
            #expect(failed(ask(cluster, request).response))
        }
    }

    @Test func quorumPolicyAndTransientAttributesCanBeSetWithoutQuorum() throws {
        let cluster = try threeNodes()
        cluster.cut(1)
        cluster.run()
        let policy = ask(cluster, option("no-quorum-policy", "ignore"))
        #expect(policy.isApplied && !failed(policy.response))
        #expect(ask(cluster, standby(.reboot)).response == .done)
    }

    @Test func firstNodeOfANewClusterCanBeConfiguredAlone() {
        let cluster = TestCluster(3)
        cluster.start(1)
        cluster.run()
        let result = ask(cluster, option("batch-limit", "5"))
        #expect(result.isApplied && !failed(result.response))
    }

    @Test func changeFailsIfTheNodeIsCutOffBeforeTheOthersHaveStoredIt() throws {
        let cluster = try threeNodes()
        #expect(failed(ask(cluster, option("batch-limit", "5")) { cluster.cut(1) }.response))
    }

    @Test func changeThatRevealsADiskFailureFailsAndTheNextIsRefused() throws {
        let cluster = try threeNodes()
        cluster.nodes[1].isDiskFrozen = true
        let (first, second) = (ask(cluster, option("batch-limit", "5")), ask(cluster, option("batch-limit", "6")))
        #expect(failed(first.response) && first.isApplied)
        #expect(failed(second.response) && !second.isApplied)
    }
}
