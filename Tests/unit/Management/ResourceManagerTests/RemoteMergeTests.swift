import APIMessages
import Basics
import CIB
import Testing

@testable import ResourceManager

/// The node that hosts a remote node's connection is cut off, and rejoins before it has been fenced.
@Suite struct RemoteMergeTests {
    /// Three nodes with a broken fence device. The third is connected to r1, on which `web` runs and `db` is starting.
    /// `db` takes 10 s to start or stop.
    ///
    /// - Parameter isPinned: Whether the other nodes may not connect, as with a guest node.
    private func cluster(policy: String, recordsPending: Bool = true, isPinned: Bool = true) throws -> TestCluster {
        let cluster = try TestCluster.withRemoteNode(isFenced: true, members: 3)
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        cluster.behavior = { _, resource, operation in
            resource == "db" && operation != "monitor" ? (0, .seconds(10)) : nil
        }
        let option = "<nvpair id='q-q' name='no-quorum-policy' value='\(policy)'/>"
        try cluster.configure(1, "<cluster_property_set id='q'>\(option)</cluster_property_set>", in: .clusterOptions)
        try cluster.configure(1, "<rsc_location id='host' rsc='r1' node='n3' score='50'/>", in: .constraints)
        for node in isPinned ? ["n1", "n2"] : [] {
            let ban = "<rsc_location id='ban-\(node)' rsc='r1' node='\(node)' score='-INFINITY'/>"
            try cluster.configure(1, ban, in: .constraints)
        }
        cluster.run(.seconds(3))
        try cluster.configure(
            1,
            """
            <primitive id="db" class="ocf" provider="test" type="Service"><operations>\
            <op id="db-start" name="start" interval="0" record-pending="\(recordsPending)"/></operations></primitive>
            """, in: .resources)
        try cluster.configure(1, "<rsc_location id='db-home' rsc='db' node='r1' score='50'/>", in: .constraints)
        cluster.run(.seconds(1))
        try #require(active(cluster) == ["web", "db"])
        return cluster
    }

    private func active(_ cluster: TestCluster) -> Set<String> { cluster.remotes[TestRemote.address]?.active ?? [] }

    @Test func resourceThatWasStoppedWithoutQuorumStartsAgain() throws {
        let cluster = try cluster(policy: "stop")
        cluster.run(.seconds(15))
        cluster.cut(3)
        cluster.run(.seconds(3))
        try #require(!active(cluster).contains("web"))
        cluster.healPartition()
        cluster.run(.seconds(40))
        #expect(active(cluster) == ["web", "db"])
    }

    @Test func frozenNodeRestartsNothingThatTheOthersHaveStopped() throws {
        let cluster = try cluster(policy: "freeze", isPinned: false)
        cluster.run(.seconds(15))
        cluster.cut(3)
        cluster.run(.seconds(1))
        try cluster.configure(1, "<rsc_location id='away' rsc='web' node='r1' score='-INFINITY'/>", in: .constraints)
        cluster.run(.seconds(30))
        #expect(active(cluster) == ["db"])
    }

    @Test func reportDoesNotEraseWhatAnotherNodeStartedAfterTakingOver() throws {
        let cluster = try cluster(policy: "freeze", isPinned: false)
        try cluster.configure(1, "<rsc_location id='next' rsc='r1' node='n1' score='20'/>", in: .constraints)
        try cluster.configure(
            1,
            """
            <primitive id="mail" class="ocf" provider="test" type="Service"><meta_attributes id="mail-m">\
            <nvpair id="mail-t" name="target-role" value="Stopped"/>\
            <nvpair id="mail-r" name="requires" value="quorum"/></meta_attributes></primitive>
            """, in: .resources)
        try cluster.configure(1, "<rsc_location id='mail-home' rsc='mail' node='r1' score='50'/>", in: .constraints)
        cluster.run(.seconds(15))
        cluster.cut(3)
        cluster.run(.seconds(1))
        cluster.request(1, .changeCIB([.deleteMatching(xpath: "//nvpair[@id='mail-t']")], expectedVersion: nil))
        cluster.run(.seconds(3))
        try #require(active(cluster).contains("mail"))
        // The scheduler's next result would probe the resource, and hide the loss of its history.
        cluster.scheduleDuration = .seconds(10)
        cluster.crash(1)
        cluster.healPartition()
        cluster.run(.seconds(1))
        #expect(cluster[2].document.history(of: "mail", on: NodeStateID("r1")) != nil)
    }

    @Test(arguments: [true, false], [2, 15])
    func startOnTheRemoteNodeIsNotForgotten(recordsPending: Bool, secondsApart: Int) throws {
        let cluster = try cluster(policy: "freeze", recordsPending: recordsPending)
        cluster.cut(3)
        cluster.run(.seconds(1))
        try cluster.configure(1, "<rsc_location id='db-move' rsc='db' node='n1' score='500'/>", in: .constraints)
        cluster.run(.seconds(secondsApart))
        cluster.healPartition()
        cluster.run(.seconds(60))
        let actions = cluster.operations.filter { $0.hasSuffix("db start") || $0.hasSuffix("db stop") }
        #expect(actions == ["r1 db start", "r1 db stop", "n1 db start"])
    }
}
