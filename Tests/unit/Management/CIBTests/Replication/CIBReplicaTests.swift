import Basics
import Testing
import XMLTree

@testable import CIB

@Suite struct CIBReplicaTests {
    @Test func configurationChangeIsAcknowledgedOnlyAfterAllNodesWriteItToDisk() {
        var world = ReplicaHarness(2)
        world.installGroup()
        world.settle()
        world.request(CIBRequestID(1), creation("a"), at: NodeID(1))
        world.deliverNext()
        #expect(world.document(2)?.resourceIDs == ["a"])
        world.finishWrite(NodeID(1))
        world.deliverNext()
        #expect(world.outcomes.isEmpty, "node 2 has not written it yet")
        world.finishWrite(NodeID(2))
        world.deliverNext()
        guard case .done(let summary, isDurable: true) = world.outcomes[CIBRequestID(1)] else {
            Issue.record("no answer")
            return
        }
        #expect(summary.version.epoch == 1 && summary.resources == ["a"])
    }

    @Test func statusChangeIsAcknowledgedWithoutDiskWrites() {
        var world = ReplicaHarness(2)
        world.installGroup()
        world.settle()
        world.request(CIBRequestID(1), statusUpdate(1, "online"), at: NodeID(1))
        world.deliverNext()
        #expect(world.outcomes[CIBRequestID(1)] != nil)
        #expect(world.nodes[NodeID(1)]?.writing.isEmpty == true)
    }

    @Test func secondOfTwoConflictingCIBChangesIsRejected() {
        var world = ReplicaHarness(2)
        world.installGroup()
        world.settle()
        world.request(CIBRequestID(1), creation("a"), at: NodeID(1))
        world.request(CIBRequestID(2), creation("a"), at: NodeID(2))
        world.settle()
        guard case .refused(let failure) = world.outcomes[CIBRequestID(2)] else {
            Issue.record("the second creation must fail")
            return
        }
        #expect(failure.code == .alreadyExists)
        #expect(world.document(1) == world.document(2))
    }

    @Test func cibChangeTiedToOneMembershipIsRejectedInTheNextMembership() {
        var world = ReplicaHarness(2)
        world.installGroup()
        world.settle()
        world.give(.changeRequested(CIBRequestID(1), creation("a"), isForCurrentGroup: true), to: NodeID(1))
        world.request(CIBRequestID(2), creation("b"), at: NodeID(1))
        world.installGroup()
        world.settle()
        #expect(world.document(2)?.resourceIDs == ["b"])
        guard case .refused(let failure) = world.outcomes[CIBRequestID(1)] else {
            Issue.record("the first creation must lapse")
            return
        }
        #expect(failure.code == .superseded)
    }

    @Test func cibChangeRequestedBeforeTheNodeJoinsIsAppliedOnceItJoins() {
        var world = ReplicaHarness(1)
        world.request(CIBRequestID(1), creation("a"), at: NodeID(1))
        #expect(world.underwayCount == 0)
        world.installGroup()
        world.settle()
        #expect(world.outcomes[CIBRequestID(1)] != nil)
        #expect(world.nodes[NodeID(1)]?.disk?.resourceIDs == ["a"])
    }

    @Test func nodeThatLostItsDiskReceivesTheCIBFromItsPeers() {
        var world = ReplicaHarness(3)
        world.installGroup()
        for number in 0..<100 { world.request(CIBRequestID(UInt64(number)), creation("r\(number)"), at: NodeID(1)) }
        world.request(CIBRequestID(1000), statusUpdate(1, String(repeating: "x", count: 700_000)), at: NodeID(2))
        world.settle()
        world.crash(NodeID(2), losing: true)
        world.installGroup()
        world.settle()
        world.restart(NodeID(2), diskIsLost: true)
        world.installGroup()
        world.settle()
        #expect(world.document(2)?.resourceIDs.count == 100)
        #expect(world.document(2) == world.document(1))
        #expect(world.nodes[NodeID(2)]?.disk?.resourceIDs.count == 100)
        #expect(world.outcomes.count == 101)
    }

    @Test func cibSyncSkipsTheDigestExchangeUnlessNodesHaveJoined() {
        var world = ReplicaHarness(3)
        world.installGroup()
        world.settle()
        world.crash(NodeID(3), losing: true)
        world.installGroup()
        // Each member sends a greeting, then a summary of its copy.
        for _ in 0..<2 + 2 { world.deliverNext() }
        #expect(world.up.allSatisfy { world.nodes[$0]?.replica.isSynchronized == true })
        world.settle()
        world.restart(NodeID(3))
        world.installGroup()
        for _ in 0..<3 + 3 { world.deliverNext() }
        #expect(world.up.allSatisfy { world.nodes[$0]?.replica.isSynchronized == false })
        for _ in 0..<3 { world.deliverNext() }
        #expect(world.up.allSatisfy { world.nodes[$0]?.replica.isSynchronized == true })
    }

    @Test func mergeOfEqualCIBVersionsPicksTheCopyHeldByMostNodes() {
        var world = ReplicaHarness(3)
        for (node, id) in [(1, "mine"), (2, "ours"), (3, "ours")] as [(UInt32, String)] {
            world.crash(NodeID(2), losing: true)
            world.crash(NodeID(3), losing: true)
            world.crash(NodeID(1), losing: true)
            world.restart(NodeID(node))
            world.installGroup()
            world.request(CIBRequestID(UInt64(node)), creation(id), at: NodeID(node))
            world.settle()
        }
        for node: UInt32 in 1...2 { world.restart(NodeID(node)) }
        world.installGroup()
        world.settle()
        for node: UInt32 in 1...3 { #expect(world.document(node)?.resourceIDs == ["ours"]) }
    }

    @Test func rejoiningNodeWithEqualCIBVersionDoesNotOverwriteTheLiveStatus() {
        var world = ReplicaHarness(2)
        world.installGroup()
        world.request(CIBRequestID(1), statusUpdate(1, "x"), at: NodeID(2))
        world.request(CIBRequestID(2), creation("a"), at: NodeID(2))
        world.settle()
        let document = world.document(2)
        world.crash(NodeID(1), losing: true)
        world.restart(NodeID(1))
        world.installGroup()
        world.settle()
        #expect(world.document(2) == document && world.document(1) == document)
        #expect(world.nodes[NodeID(1)]?.replica.holders.map(\.node) == [NodeID(2)])
    }

    @Test func unacknowledgedChangeDiscardedByMergeIsReportedAsSuperseded() {
        var world = ReplicaHarness(2)
        // Node 2 has changed twice while alone.
        world.crash(NodeID(1), losing: true)
        world.installGroup()
        world.request(CIBRequestID(1), creation("b"), at: NodeID(2))
        world.request(CIBRequestID(2), creation("c"), at: NodeID(2))
        world.settle()
        world.crash(NodeID(2), losing: true)
        world.restart(NodeID(1))
        world.installGroup()
        world.deliverNext()
        world.finishWrite(NodeID(1))
        world.deliverNext()
        // Node 1 applied a change but has it not on disk when node 2 comes back.
        world.request(CIBRequestID(3), creation("a"), at: NodeID(1))
        world.deliverNext()
        #expect(world.document(1)?.resourceIDs == ["a"] && world.outcomes[CIBRequestID(3)] == nil)
        world.restart(NodeID(2))
        world.installGroup()
        world.settle()
        guard case .refused(let failure) = world.outcomes[CIBRequestID(3)] else {
            Issue.record("request 3 must be answered")
            return
        }
        #expect(failure.code == .superseded)
        #expect(world.document(1)?.resourceIDs == ["b", "c"] && world.document(2) == world.document(1))
    }

    @Test(arguments: 1...30 as ClosedRange<UInt64>)
    func replicasConvergeAndKeepDurableChangesUnderRandomCrashes(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var world = ReplicaHarness(3)
        var requests: [CIBRequestID: String] = [:]
        world.installGroup()
        for step in 0..<300 {
            let id = NodeID(UInt32(generator.below(3) + 1))
            let isUp = world.nodes[id]?.isUp == true
            switch generator.below(12) {
            case 0 where isUp && world.up.count > 1:
                world.crash(id, losing: generator.chance(0.5))
                world.installGroup()
            case 1 where !isUp:
                world.restart(id)
                world.installGroup()
            case 2: world.installGroup()
            case 3...4 where isUp:
                let request = CIBRequestID(UInt64(step))
                requests[request] = "r\(step)"
                world.request(request, creation("r\(step)"), at: id)
            case 5 where isUp: world.request(CIBRequestID(UInt64(step)), statusUpdate(1, "\(step)"), at: id)
            case 6...7: world.finishWrite(id)
            default: world.deliverNext()
            }
        }
        for id in [NodeID(1), NodeID(2), NodeID(3)] where world.nodes[id]?.isUp == false { world.restart(id) }
        world.installGroup()
        world.settle()
        let documents = world.up.compactMap { world.nodes[$0]?.replica.document }
        #expect(documents.count == 3 && documents.allSatisfy { $0 == documents[0] })
        for id in world.up {
            let disk = try #require(world.nodes[id]?.disk)
            #expect(disk.version.sameConfiguration(as: documents[0].version))
            #expect(disk.configuration == documents[0].configuration)
        }
        for (request, resource) in requests {
            if case .done(_, isDurable: true) = world.outcomes[request] {
                #expect(documents[0].resourceIDs.contains(resource))
            }
        }
    }
}
