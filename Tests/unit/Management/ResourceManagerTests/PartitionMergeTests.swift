import APIMessages
import Basics
import CIB
import Testing
import XMLTree

@testable import ResourceManager

/// When partitions merge, the cluster continues with one side's CIB, so the nodes must exchange what they did while
/// apart.
@Suite struct PartitionMergeTests {
    /// Three nodes that continue without quorum. `web` runs on the first, which is then partitioned.
    private func parted() throws -> TestCluster {
        let cluster = TestCluster(3)
        for number in 1...3 { cluster.start(number) }
        cluster.run(.milliseconds(100))
        try cluster.addWeb()
        try cluster.configure(
            1,
            """
            <cluster_property_set id="q"><nvpair id="q-q" name="no-quorum-policy" value="ignore"/></cluster_property_set>
            """, in: .clusterOptions)
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: "n1", name: "pingd", value: "5", lifetime: .reboot)))
        cluster.run(.seconds(1))
        #expect(cluster.nodes[0].active == ["web"])
        cluster.cut(1)
        cluster.run(.seconds(2))
        return cluster
    }

    /// Three nodes of which the second is controller, with `web` configured for the first.
    private func ledByTheSecond() throws -> TestCluster {
        let cluster = TestCluster(3)
        for number in [2, 3, 1] {
            cluster.start(number)
            cluster.run(.milliseconds(100))
        }
        try cluster.addWeb()
        return cluster
    }

    /// The second node dies when the members know that the first is back, and before it has written that down.
    private func loseControllerAsTheFirstJoins(_ cluster: TestCluster) {
        cluster.nodes[2].events = []
        cluster.run { cluster.nodes[2].events.contains { $0.kind == .nodeJoined(node: "n1") } }
        cluster.crash(2)
        cluster.run(.seconds(3))
    }

    @Test func resourceDeletedDuringPartitionIsStoppedAfterTheMerge() throws {
        let cluster = try parted()
        cluster.request(
            2,
            .changeCIB(
                [.deleteMatching(xpath: "//rsc_location"), .deleteMatching(xpath: "//primitive")], expectedVersion: nil)
        )
        cluster.run(.seconds(2))
        #expect(cluster.nodes.map(\.active) == [["web"], [], []])
        cluster.healPartition()
        cluster.run(.seconds(3))
        #expect(cluster.nodes.allSatisfy { $0.active.isEmpty })
        #expect(cluster[1].document == cluster[2].document)
    }

    @Test func transientAttributesOfIsolatedNodeAreRestoredAfterTheMerge() throws {
        let cluster = try parted()
        #expect(cluster[2].document.transientAttribute("pingd", of: NodeID(1)) == nil)
        cluster.healPartition()
        cluster.run(.seconds(3))
        #expect(cluster[2].document.transientAttribute("pingd", of: NodeID(1)) == "5")
    }

    /// Found by the simulator: the resource stayed stopped while the CIB showed it as running.
    @Test func rebootedNodeIsProbedEvenIfTheDCDiesBeforeRecordingItsJoin() throws {
        let cluster = try ledByTheSecond()
        cluster.request(
            3, .setAttribute(NodeAttributeChange(node: "n3", name: "pingd", value: "5", lifetime: .reboot)))
        cluster.run(.seconds(1))
        #expect(cluster.nodes[0].active == ["web"])
        cluster.crash(1)
        cluster.start(1)
        loseControllerAsTheFirstJoins(cluster)
        #expect(cluster.nodes[0].active == ["web"])
        #expect(cluster[3].document.transientAttribute("pingd", of: NodeID(3)) == "5")
    }

    /// The node's CIB at that point shows `web` as running on it.
    @Test func resourceStoppedByPartitionRestartsEvenIfTheDCDiesDuringTheMerge() throws {
        let cluster = try ledByTheSecond()
        cluster.run(.seconds(1))
        cluster.cut(1)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].active.isEmpty)
        cluster.healPartition()
        loseControllerAsTheFirstJoins(cluster)
        #expect(cluster.nodes[0].active == ["web"])
    }

    @Test(arguments: [true, false]) func runningStartIsNotRepeatedWhenItsNodeRejoins(recordsPending: Bool) throws {
        let cluster = try ledByTheSecond()
        cluster.behavior = { _, resource, operation in
            resource == "db" && operation == "start" ? (0, .seconds(15)) : nil
        }
        try cluster.configure(
            2,
            """
            <primitive id="db" class="ocf" provider="lockstep" type="Dummy"><operations>\
            <op id="db-start" name="start" interval="0" record-pending="\(recordsPending)"/></operations></primitive>
            """, in: .resources)
        try cluster.configure(2, #"<rsc_location id="db-home" rsc="db" node="n1" score="100"/>"#, in: .constraints)
        cluster.run(.seconds(1))
        try #require(cluster.nodes[0].active.contains("db"))
        try cluster.configure(2, #"<rsc_location id="db-move" rsc="db" node="n3" score="INFINITY"/>"#, in: .constraints)
        cluster.run(.seconds(1))
        // Fencing is disabled, so the DC must not finish a scheduler run while the node is away.
        cluster.scheduleDuration = .seconds(1)
        cluster.cut(1)
        cluster.run(.milliseconds(200))
        cluster.healPartition()
        cluster.run(.seconds(60))
        #expect(cluster.violations.isEmpty)
        #expect(cluster.nodes.map { $0.active.contains("db") } == [false, false, true])
    }

    @Test func pausedDCDoesNotRecordOutdatedReportsWhenItWakes() throws {
        let cluster = try ledByTheSecond()
        cluster.run(.seconds(1))
        // No scheduler run ends while the first node is away, so it reports that `web` is running.
        cluster.scheduleDuration = .milliseconds(300)
        cluster.cut(1)
        cluster.run(.milliseconds(100))
        cluster.nodes[1].events = []
        cluster.healPartition()
        cluster.run { cluster.nodes[1].events.contains { $0.kind == .nodeJoined(node: "n1") } }
        try cluster.configure(3, "<rsc_location id='move' rsc='web' node='n3' score='500'/>", in: .constraints)
        cluster.pause(2, for: .seconds(2))
        try #require(cluster.nodes.map(\.active) == [[], [], ["web"]])
        cluster.operations = []
        cluster.run(.seconds(5))
        #expect(!cluster.operations.contains { $0.hasSuffix("web stop") })
    }

    @Test func pausedNodeKeepsItsTransientAttributes() throws {
        let cluster = try ledByTheSecond()
        cluster.setAttribute("5", of: "n3", on: 3)
        cluster.run(.seconds(1))
        cluster.pause(3, for: .seconds(1))
        cluster.run(.seconds(3))
        #expect(cluster.recordedAttribute(of: "n3", on: 2) == "5")
    }

    /// Three nodes that freeze without quorum. `vm` can migrate, which takes 10 s, and runs on the third.
    private func withVirtualMachine() throws -> TestCluster {
        let cluster = try TestCluster.withRemoteNode(isFenced: true, members: 3)
        cluster.behavior = { _, _, operation in operation == "migrate_from" ? (0, .seconds(10)) : nil }
        let option = "<nvpair id='q-q' name='no-quorum-policy' value='freeze'/>"
        try cluster.configure(1, "<cluster_property_set id='q'>\(option)</cluster_property_set>", in: .clusterOptions)
        try cluster.configure(
            1,
            """
            <primitive id="vm" class="ocf" provider="test" type="Service"><meta_attributes id="vm-m">\
            <nvpair id="vm-a" name="allow-migrate" value="true"/></meta_attributes></primitive>
            """, in: .resources)
        try cluster.configure(1, "<rsc_location id='vm-home' rsc='vm' node='n3' score='50'/>", in: .constraints)
        cluster.run(.seconds(30))
        try #require(cluster.nodes[2].active.contains("vm"))
        cluster.operations = []
        return cluster
    }

    @Test func frozenSourceOfMigrationDoesNotRestartTheResource() throws {
        let cluster = try withVirtualMachine()
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        try cluster.configure(1, "<rsc_location id='vm-move' rsc='vm' node='n1' score='500'/>", in: .constraints)
        cluster.run(.seconds(1))
        try #require(cluster.operations.contains("n1 vm migrate_from"))
        cluster.cut(3)
        cluster.run(.seconds(30))
        #expect(!cluster.operations.contains("n3 vm start"))
    }

    @Test func nothingMigratesToNodeThatRejoinsWhileItIsBeingFenced() throws {
        let cluster = try withVirtualMachine()
        // A successful agent would cut the power at once.
        cluster.fenceBehavior = { _ in (1, .seconds(10)) }
        cluster.cut(2)
        cluster.run(.seconds(2))
        cluster.healPartition()
        cluster.run(.seconds(1))
        try cluster.configure(1, "<rsc_location id='vm-move' rsc='vm' node='n2' score='500'/>", in: .constraints)
        cluster.run(.seconds(5))
        #expect(!cluster.operations.contains("n3 vm migrate_to"))
    }
}
