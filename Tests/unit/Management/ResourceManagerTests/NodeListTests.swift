import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Adding and removing nodes in a running cluster. Either all members update their node lists or none does.
@Suite struct NodeListTests {
    private static let third = NamedNode(id: NodeID(3), name: "n3")
    private static let addition = ClientRequest.changeFiles(
        ClusterFileChange(.add(third, addresses: ["10.0.0.3"]), basis: 1))

    private func pair() -> TestCluster {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(3))
        return cluster
    }

    private func ask(_ request: ClientRequest, _ cluster: TestCluster) -> ClientResponse? {
        let id = cluster.request(1, request)
        cluster.run(.seconds(2))
        return cluster.response(1, id)
    }

    @Test func nodeListChangesOnlyAfterDryRunSucceedsOnAllMembers() {
        let cluster = pair()
        var orders: [String] = []
        cluster.nodeListRefusal = { node, order in
            orders.append("\(node) \(order.isDryRun)")
            return nil
        }
        #expect(ask(Self.addition, cluster) == .done)
        #expect(orders == ["1 true", "2 true", "1 false", "2 false"])
        cluster.nodeListRefusal = { node, order in
            orders.append("\(node) \(order.isDryRun)")
            return node == 2 ? "the disk is full" : nil
        }
        orders = []
        guard case .refused(let failure) = ask(Self.addition, cluster) else {
            Issue.record("it was not refused")
            return
        }
        #expect(failure.message == "n2: the disk is full")
        #expect(orders == ["1 true", "2 true"])
    }

    @Test func addingNodeSucceedsWhenOneMemberCrashesDuringTheDryRun() {
        let cluster = pair()
        cluster.nodeListRefusal = { node, order in
            if node == 2, order.isDryRun { cluster.crash(2) }
            return nil
        }
        #expect(ask(Self.addition, cluster) == .done)
    }

    @Test func addedNodeIsNoLongerTreatedAsNewOnceItHasJoined() {
        let cluster = TestCluster(3)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(3))
        #expect(ask(Self.addition, cluster) == .done)
        let another = ClientRequest.changeFiles(
            ClusterFileChange(.add(NamedNode(id: NodeID(4), name: "n4"), addresses: ["10.0.0.4"]), basis: 1))
        func refusal() -> String? {
            guard case .refused(let failure) = ask(another, cluster) else { return nil }
            return failure.message
        }
        #expect(refusal()?.contains("n3 was just added") == true)
        cluster.start(3)
        cluster.run(.seconds(3))
        cluster.crash(3)
        cluster.run(.seconds(1))
        #expect(refusal()?.contains("n3 is offline and would miss the change") == true)
    }

    /// A node that was never seen is fenced where startup-fencing is on. Not one that just comes.
    @Test func newlyAddedNodeIsNotFencedBeforeItJoins() throws {
        let cluster = pair()
        try cluster.configure(
            1,
            """
            <primitive id="f" class="stonith" type="fence_x"><instance_attributes id="f-a">\
            <nvpair id="f-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
            """, in: .resources)
        cluster.run(.seconds(3))
        #expect(ask(Self.addition, cluster) == .done)
        cluster.run(.seconds(60))
        let fenced = cluster.nodes.flatMap(\.events).filter { $0.name.hasPrefix("fencing") }
        #expect(fenced.isEmpty)
        #expect(try cluster[1].document.query(xpath: "//node[@uname='n3']").count == 1)
    }

    @Test func offlineNodeBlocksNodeAdditionsButNotItsOwnRemoval() {
        let cluster = pair()
        cluster.shutDown(2)
        cluster.run(.seconds(5))
        guard case .refused(let failure) = ask(Self.addition, cluster) else {
            Issue.record("it was not refused")
            return
        }
        #expect(failure.message.contains("n2 is offline and would miss the change"))
        let second = NamedNode(id: NodeID(2), name: "n2")
        #expect(ask(.changeFiles(ClusterFileChange(.remove(second), basis: 1)), cluster) == .done)
    }

    /// Two nodes that join at the same time are added one at a time.
    @Test func nodeCannotBeAddedUntilThePreviouslyAddedNodeHasJoined() {
        let cluster = pair()
        #expect(ask(Self.addition, cluster) == .done)
        let fourth = NamedNode(id: NodeID(4), name: "n4")
        let next = ClientRequest.changeFiles(ClusterFileChange(.add(fourth, addresses: ["10.0.0.4"]), basis: 1))
        guard case .refused(let early) = ask(next, cluster) else {
            Issue.record("it was not refused")
            return
        }
        #expect(early.code == .versionConflict)
        cluster.run(.seconds(30))
        guard case .refused(let late) = ask(next, cluster) else {
            Issue.record("it was not refused")
            return
        }
        #expect(late.code == .unavailable)
    }

    @Test(arguments: [WitnessStanding.undecided, .won, .lost, .peerDown, .peerAssumedDown])
    func offlineNodeCannotBeRemovedUnlessTheWitnessConsidersItDown(standing: WitnessStanding) throws {
        let cluster = pair()
        try cluster.disableFencing()
        cluster.run()
        cluster.loneWitnessStanding = standing
        cluster.crash(2)
        cluster.run(.seconds(5))
        let removal = ClusterFileChange(.remove(NamedNode(id: NodeID(2), name: "n2")), basis: 1)
        #expect((ask(.changeFiles(removal), cluster) == .done) == standing.isPeerDown)
    }

    @Test func removingRunningNodeIsRejected() {
        let cluster = pair()
        let second = NamedNode(id: NodeID(2), name: "n2")
        guard case .refused(let failure) = ask(.changeFiles(ClusterFileChange(.remove(second), basis: 1)), cluster)
        else {
            Issue.record("it was not refused")
            return
        }
        #expect(failure.message.contains("must be stopped"))
    }

    @Test func nonRootUserCannotChangeTheNodeList() {
        let cluster = pair()
        let member = ACLSubject(user: "alice", groups: ["haclient"])
        guard case .refused(let failure) = cluster.response(1, cluster.request(1, Self.addition, by: member)) else {
            Issue.record("it was not refused")
            return
        }
        #expect(failure.code == .forbidden)
    }
}
