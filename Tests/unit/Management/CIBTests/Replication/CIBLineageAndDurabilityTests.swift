import Basics
import Replication
import Testing
import XMLTree

@testable import CIB

/// Tests which CIB copy wins when partitions merge, and when a change counts as durable. See
/// docs/explanation/cib-durability.md.
@Suite struct CIBLineageAndDurabilityTests {
    /// The third node makes these changes while it is alone; when the others are back, all have theirs.
    private func overruleWhatTheThirdDoesAlone(in world: inout ReplicaHarness, _ changes: ClosedRange<UInt64>) {
        for node: UInt32 in 1...2 { world.crash(NodeID(node), losing: true) }
        world.restart(NodeID(3))
        world.installGroup()
        for number in changes { world.request(CIBRequestID(number), creation("lost\(number)"), at: NodeID(3)) }
        world.settle()
        for node: UInt32 in 1...2 { world.restart(NodeID(node)) }
        world.installGroup()
        world.settle()
        for node: UInt32 in 1...3 { #expect(world.document(node)?.resourceIDs == ["kept"]) }
    }

    @Test func changeMadeWithQuorumWinsOverMoreChangesMadeWithoutQuorum() {
        var world = ReplicaHarness(3)
        world.installGroup()
        world.settle()
        world.crash(NodeID(3), losing: true)
        world.installGroup()
        world.request(CIBRequestID(1), creation("kept"), at: NodeID(1))
        world.settle()
        overruleWhatTheThirdDoesAlone(in: &world, 2...5)
        guard case .done(_, isDurable: true) = world.outcomes[CIBRequestID(1)],
            case .done(_, isDurable: false) = world.outcomes[CIBRequestID(2)]
        else {
            Issue.record("\(world.outcomes)")
            return
        }
    }

    /// Two of three are a majority also while the third is stopped, and what they acknowledge outweighs what it does alone.
    @Test func cibChangeMadeByTwoOfThreeNodesIsDurable() {
        var world = ReplicaHarness(3)
        world.installGroup()
        world.settle()
        world.stop(NodeID(3))
        world.request(CIBRequestID(1), creation("kept"), at: NodeID(1))
        world.settle()
        guard case .done(_, isDurable: true) = world.outcomes[CIBRequestID(1)] else {
            Issue.record("\(world.outcomes)")
            return
        }
        overruleWhatTheThirdDoesAlone(in: &world, 2...9)
    }

    /// Of a pair that was cut, the one that had the other fenced has the copy that counts, however often the other changed its.
    @Test func cibChangeByLoneNodeOfPairIsNotDurableUntilThePeerIsConfirmedDown() {
        var world = ReplicaHarness(2)
        world.isPair = true
        world.installGroup()
        world.settle()
        world.crash(NodeID(1), losing: true)
        world.installGroup()
        for number: UInt64 in 1...5 { world.request(CIBRequestID(number), creation("shot\(number)"), at: NodeID(2)) }
        world.settle()
        world.crash(NodeID(2), losing: true)
        world.restart(NodeID(1))
        world.installGroup()
        world.request(CIBRequestID(6), creation("early"), at: NodeID(1))
        world.settle()
        world.give(.othersAreDown(true), to: NodeID(1))
        world.request(CIBRequestID(7), creation("kept"), at: NodeID(1))
        world.settle()
        world.restart(NodeID(2))
        world.installGroup()
        world.settle()
        for node: UInt32 in 1...2 { #expect(world.document(node)?.resourceIDs == ["early", "kept"]) }
        for number: UInt64 in [1, 5, 6] {
            guard case .done(_, isDurable: false) = world.outcomes[CIBRequestID(number)] else {
                Issue.record("request \(number) was promised to last")
                return
            }
        }
        guard case .done(_, isDurable: true) = world.outcomes[CIBRequestID(7)] else {
            Issue.record("request 7 was not promised to last")
            return
        }
    }

    /// The cluster keeps working. Changes are durable again once the disk recovers or the other nodes know that it has failed.
    @Test(arguments: [false, true]) func hungDiskDelaysAcknowledgmentButNotReplication(diesHanging: Bool) {
        var world = ReplicaHarness(3)
        world.installGroup()
        world.settle()
        world.hangingDisk = NodeID(1)
        world.crash(NodeID(3), losing: true)
        world.installGroup()
        world.request(CIBRequestID(1), creation("a"), at: NodeID(2))
        world.request(CIBRequestID(2), statusUpdate(1, "online"), at: NodeID(1))
        world.settle()
        for node: UInt32 in 1...2 { #expect(world.document(node)?.resourceIDs == ["a"]) }
        #expect(world.outcomes[CIBRequestID(1)] == nil && world.outcomes[CIBRequestID(2)] != nil)
        world.restart(NodeID(3))
        if diesHanging { world.crash(NodeID(1), losing: true) }
        world.installGroup()
        world.settle()
        #expect((world.outcomes[CIBRequestID(1)] != nil) == diesHanging)
        world.hangingDisk = nil
        world.settle()
        guard case .done(_, isDurable: true) = world.outcomes[CIBRequestID(1)] else {
            Issue.record("the change was not promised to last")
            return
        }
        if diesHanging { world.restart(NodeID(1)) }
        world.installGroup()
        world.settle()
        for node: UInt32 in 1...3 { #expect(world.document(node)?.resourceIDs == ["a"]) }
    }

    @Test func higherAdminEpochWinsTheMergeOverChangesMadeWithQuorum() {
        var world = ReplicaHarness(3)
        world.installGroup()
        world.settle()
        world.crash(NodeID(3), losing: true)
        world.installGroup()
        world.request(CIBRequestID(1), creation("a"), at: NodeID(1))
        world.settle()
        world.crash(NodeID(1), losing: true)
        world.crash(NodeID(2), losing: true)
        world.restart(NodeID(3))
        world.installGroup()
        let raise = CIBChange([.modify(XMLElement("cib", ["admin_epoch": "1"]))], origin: testOrigin)
        world.request(CIBRequestID(2), raise, at: NodeID(3))
        world.settle()
        for node: UInt32 in 1...2 { world.restart(NodeID(node)) }
        world.installGroup()
        world.settle()
        for node: UInt32 in 1...3 { #expect(world.document(node)?.version.adminEpoch == 1) }
    }

    /// The ring of all nodes forms before the members of the group are all there: the first of them must not pass off its
    /// copy as that of a quorate membership.
    @Test func cibIsNotMarkedAsQuorateWhileOnlyOneRingMemberRunsTheCIBManager() {
        let member = GroupMember(node: NodeID(1), processID: 1)
        var replica = CIBReplica(member: member, document: CIBDocument(), storedVersion: .initial)
        let ring = RingID(representative: NodeID(1), sequence: 8)
        let view = QuorumView(
            isQuorate: true, ring: ring, members: [NodeID(1), NodeID(2), NodeID(3)], votes: 3, expectedVotes: 3,
            quorum: 2)
        _ = replica.receive(.quorumChanged(view))
        let group = GroupView(id: GroupView.ID(1), ring: ring, members: [member])
        for case .send(let message) in replica.receive(.viewChanged(group, othersAreDown: false)) {
            let effects = replica.receive(.messageDelivered(from: member, message))
            #expect(!effects.contains { if case .store(_, _, let lineage) = $0 { lineage != .none } else { false } })
        }
        #expect(replica.isSynchronized)
    }

    /// Node 1 was where the third one drew a number, and has forgotten it with its disk: with node 2 it makes no majority.
    @Test func nodeThatLostItsDiskDoesNotCountTowardTheMajorityForDurableChanges() {
        var world = ReplicaHarness(3)
        world.installGroup()
        world.settle()
        world.crash(NodeID(2), losing: true)
        world.installGroup()
        world.request(CIBRequestID(1), creation("kept"), at: NodeID(3))
        world.settle()
        for node: UInt32 in [1, 3] { world.crash(NodeID(node), losing: true) }
        world.restart(NodeID(1), diskIsLost: true)
        world.restart(NodeID(2))
        world.installGroup()
        world.settle()
        world.request(CIBRequestID(2), creation("lost"), at: NodeID(1))
        world.settle()
        world.restart(NodeID(3))
        world.installGroup()
        world.settle()
        world.stop(NodeID(2))
        world.request(CIBRequestID(3), creation("new"), at: NodeID(1))
        world.settle()
        for node: UInt32 in [1, 3] { #expect(world.document(node)?.resourceIDs == ["kept", "new"]) }
        guard case .done(_, isDurable: true) = world.outcomes[CIBRequestID(1)],
            case .done(_, isDurable: false) = world.outcomes[CIBRequestID(2)],
            case .done(_, isDurable: true) = world.outcomes[CIBRequestID(3)]
        else {
            Issue.record("\(world.outcomes)")
            return
        }
    }

    @Test(arguments: ["0.0", "7.9", "7.9.heard"]) func cibLineageIsUnchangedAfterParsingAndFormatting(text: String) {
        #expect(CIBLineage(text)?.description == text)
    }

    @Test(arguments: ["", "7.", "7.9.", "7.9.seen", "7.9.heard.", "-1.0"]) func parsingMalformedCIBLineageFails(
        text: String
    ) {
        #expect(CIBLineage(text) == nil)
    }
}
