import Basics
import Testing

@testable import Totem

@Suite struct GatherStateTests {
    private let moment = Instant.origin + .seconds(1)
    private let nonMembers = NodeSet([NodeID(1)])
    private let members = NodeSet([NodeID(1), NodeID(2)])

    private func join(of sender: UInt32, failed: [UInt32]) -> JoinMessage {
        JoinMessage(
            sender: NodeID(sender), processors: NodeSet((1...4).map { NodeID($0) }),
            failed: NodeSet(failed.map { NodeID($0) }), ringSequence: 8)
    }

    /// Node 1 of four, which receives packets from the given nodes.
    private func gathering(reaching nodes: [UInt32]) -> Gathering {
        var gathering = Gathering(processors: NodeSet((1...4).map { NodeID($0) }))
        for node in nodes { gathering.recordPacket(NodeID(node), at: moment) }
        return gathering
    }

    /// Were each join that cannot be believed an answer to the other's, they would fill the network with joins (found by the simulator: five
    /// nodes, one lost, 150,000 joins in 50 ms).
    @Test func failureReportAboutReachableNodeIsIgnored() {
        for members in [nonMembers, members] {
            var gathering = gathering(reaching: [2, 3])
            #expect(
                gathering.apply(join(of: 2, failed: [3]), node: NodeID(1), members: members, silentSince: moment)
                    == .nothingNew)
        }
    }

    @Test func failureReportAboutSilentNodeIsAccepted() {
        for members in [nonMembers, members] {
            var gathering = gathering(reaching: [2])
            #expect(
                gathering.apply(join(of: 2, failed: [3]), node: NodeID(1), members: members, silentSince: moment)
                    == .changed)
        }
    }

    @Test func failureReportAboutANodeIsIgnoredWhileItsSilenceCannotBeVerified() {
        for members in [nonMembers, members] {
            var early = gathering(reaching: [2])
            #expect(
                early.apply(join(of: 2, failed: [3]), node: NodeID(1), members: members, silentSince: nil)
                    == .nothingNew)
        }
    }

    /// Found by the simulator: a node marked the same nodes as failed at every timeout, and waited forever for a reachable one.
    @Test func eachConsensusTimeoutMarksAdditionalNodesAsFailed() {
        var gathering = gathering(reaching: [2])
        gathering.restartAgreement(of: NodeID(1))
        for expected in [[NodeID(3), NodeID(4)], [NodeID(2)]] {
            let unreliable = gathering.unreliable(silentSince: moment)
            #expect(unreliable.nodes == expected)
            gathering.fail(unreliable, .disagreed)
        }
    }

    /// Whatever comes first, the same one of the two stays out.
    @Test func exactlyOneOfTwoMutuallyUnreachableNodesIsExcluded() {
        let words = [join(of: 2, failed: [3]), join(of: 3, failed: [2])]
        for order in [words, words.reversed()] {
            var gathering = gathering(reaching: [2, 3, 4])
            for word in order { _ = gathering.apply(word, node: NodeID(1), members: nonMembers, silentSince: moment) }
            #expect(gathering.failed == NodeSet([NodeID(3)]))
        }
        // Who comes back from elsewhere, and has missed what was agreed on, puts no member out.
        for outsider: UInt32 in 2...3 {
            var gathering = gathering(reaching: [2, 3, 4])
            let members = NodeSet([NodeID(1), NodeID(5 - outsider), NodeID(4)])
            for word in words { _ = gathering.apply(word, node: NodeID(1), members: members, silentSince: moment) }
            #expect(gathering.failed == NodeSet([NodeID(outsider)]))
        }
        // Two do without node 2, one without node 3.
        var gathering = gathering(reaching: [2, 3, 4])
        for word in [join(of: 4, failed: [2])] + words {
            _ = gathering.apply(word, node: NodeID(1), members: nonMembers, silentSince: moment)
        }
        #expect(gathering.failed == NodeSet([NodeID(2)]))
    }

    /// Found by chaos: node 2 died and was back at once. Node 3 had given it up, and was left out and fenced for that.
    @Test func failureReportFromARestartedNodeDoesNotExcludeAHealthyMember() {
        var gathering = gathering(reaching: [2, 3, 4])
        let first = JoinMessage(sender: NodeID(2), processors: NodeSet([NodeID(2)]), failed: NodeSet(), ringSequence: 8)
        let words = [first, join(of: 3, failed: [2]), join(of: 2, failed: [3])]
        let all = gathering.processors
        for word in words { _ = gathering.apply(word, node: NodeID(1), members: all, silentSince: moment) }
        #expect(gathering.failed == NodeSet([NodeID(2)]))
    }
}
