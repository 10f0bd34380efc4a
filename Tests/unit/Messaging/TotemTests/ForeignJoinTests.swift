import Basics
import Testing

@testable import Totem

/// Tests how a ring of nodes 1 and 2 handles a join message from node 3.
@Suite struct ForeignJoinTests {
    private func disturbsRing(failed: [UInt32]) -> Bool {
        let (one, three) = (NodeID(1), NodeID(3))
        var network = RingNetwork(nodeCount: 4, seed: 1)
        network.start(one)
        network.start(NodeID(2))
        network.run(for: .seconds(3))
        network.expectConverged()
        let known = network.histories.last(of: one)?.reports.count ?? 0
        let join = JoinMessage(
            sender: three, processors: NodeSet(network.ids), failed: NodeSet(failed.map { NodeID($0) }), ringSequence: 8
        )
        network.apply(.reachabilityChanged(three, isReachable: true), to: one)
        network.apply(.packetReceived(join.packet(), from: three), to: one)
        return network.histories.last(of: one)?.reports.dropFirst(known).contains {
            if case .gathering = $0.report { true } else { false }
        } ?? false
    }

    @Test(arguments: [[], [UInt32(4)]])
    func joinMessageFromANonMemberStartsGatherIfItListsNoMemberAsFailed(failed: [UInt32]) {
        #expect(disturbsRing(failed: failed))
    }

    @Test(arguments: [[UInt32(1)], [2], [2, 4]])
    func joinMessageFromANonMemberIsIgnoredIfItListsAMemberAsFailed(failed: [UInt32]) {
        #expect(!disturbsRing(failed: failed))
    }
}
