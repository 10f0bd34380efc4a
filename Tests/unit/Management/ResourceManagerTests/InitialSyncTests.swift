import Basics
import Testing

@testable import ResourceManager

/// A newly started node waits until it has compared its CIB with its peer's, even if the ring reports quorum.
@Suite struct InitialSyncTests {
    private static let own = GroupMember(node: NodeID(1), processID: 100)
    private static let partner = GroupMember(node: NodeID(2), processID: 100)

    private func view(_ nodes: UInt32..., isQuorate: Bool = true, of expected: UInt32 = 2) -> QuorumView {
        QuorumView(
            isQuorate: isQuorate, ring: RingID(representative: NodeID(1), sequence: 4),
            members: nodes.map { NodeID($0) },
            votes: nodes.count, expectedVotes: Int(expected), quorum: expected == 2 ? 1 : Int(expected) / 2 + 1)
    }

    /// Starts alone and without quorum, as `wait_for_all` wants, then is in a ring with the partner.
    private func afterAMeeting() -> InitialSync {
        var acquaintance = InitialSync()
        acquaintance.observe(view(1, isQuorate: false), [Self.own])
        acquaintance.observe(view(1, 2), [Self.own])
        return acquaintance
    }

    @Test func nodeActsAsInquorateIfItsPeerLeavesBeforeTheFirstCIBSync() {
        var acquaintance = afterAMeeting()
        #expect(!acquaintance.mustWait(in: view(1, 2), with: [Self.own]), "the partner may run no resource manager")
        acquaintance.observe(view(1), [Self.own])
        #expect(acquaintance.mustWait(in: view(1), with: [Self.own]))
    }

    @Test func nodeActsAsInquorateIfThePeerDaemonStopsBeforeTheFirstCIBSync() {
        var acquaintance = afterAMeeting()
        acquaintance.observe(view(1, 2), [Self.own, Self.partner])
        #expect(!acquaintance.mustWait(in: view(1, 2), with: [Self.own, Self.partner]))
        #expect(acquaintance.mustWait(in: view(1, 2), with: [Self.own]))
    }

    @Test func nodeKeepsQuorumIfItsPeerLeavesAfterTheFirstCIBSync() {
        var acquaintance = afterAMeeting()
        acquaintance.endWait()
        acquaintance.observe(view(1), [Self.own])
        #expect(!acquaintance.mustWait(in: view(1), with: [Self.own]))
    }

    /// Without `wait_for_all`, or after it was cancelled, resources that were allowed to run on a lone node keep running when a peer joins and leaves.
    @Test func nodeThatWasQuorateAloneKeepsQuorumAfterItsPeerJoinsBriefly() {
        var acquaintance = InitialSync()
        acquaintance.observe(view(1), [Self.own])
        acquaintance.observe(view(1, 2), [Self.own, Self.partner])
        acquaintance.observe(view(1), [Self.own])
        #expect(!acquaintance.mustWait(in: view(1), with: [Self.own]))
    }

    /// Those who are left of three have a node in common with those who changed something.
    @Test func majorityOfThreeNodesDoesNotWaitForTheMissingPeer() {
        var acquaintance = InitialSync()
        acquaintance.observe(view(1, 2, 3, of: 3), [Self.own])
        #expect(!acquaintance.mustWait(in: view(1, 2, of: 3), with: [Self.own]))
    }
}
