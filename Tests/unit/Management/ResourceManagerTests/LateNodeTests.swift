import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Nodes that are absent after a cold start or a network outage have `dc-deadtime` to join before they are fenced.
@Suite struct LateNodeTests {
    /// Starts two of three nodes.
    private func coldStart(fenceAnswer: Int32 = 0) throws -> TestCluster {
        let text = """
            <cib validate-with="none" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
            <resources>\(fenceDevice)</resources><constraints/></configuration><status/></cib>
            """
        let cluster = TestCluster(3)
        cluster.sparesLateNodes = true
        cluster.fenceAnswer = fenceAnswer
        for node in 1...2 { cluster.start(node, document: try CIBDocument(try XMLElement(parsing: text))) }
        cluster.run(.seconds(5))
        return cluster
    }

    private func victims(_ cluster: TestCluster) -> [String] {
        cluster.operations.filter { $0.contains(" fences ") }.map { String($0.suffix(2)) }
    }

    @Test func nodeThatNeverJoinsIsFencedWhenTheGracePeriodEnds() throws {
        let cluster = try coldStart()
        cluster.run(.seconds(10))
        #expect(victims(cluster).isEmpty)
        for node in 1...2 { #expect(cluster[node].status.lateNodes.map(\.node) == ["n3"]) }
        cluster.run(.seconds(6))
        #expect(victims(cluster) == ["n3"])
        #expect(cluster[1].status.lateNodes.isEmpty && cluster[1].status.activity == .idle)
    }

    @Test func lateNodeIsNotFencedButHasNoGracePeriodOnceItHasJoined() throws {
        let cluster = try coldStart()
        cluster.start(3)
        cluster.run(.seconds(1))
        #expect(victims(cluster).isEmpty)
        #expect(cluster[1].status.lateNodes.isEmpty && cluster[1].status.activity == .idle)
        cluster.crash(3)
        cluster.run(.seconds(1))
        #expect(victims(cluster) == ["n3"])
    }

    @Test func nodeThatIsPoweredOffIsFencedWithoutWaiting() throws {
        #expect(victims(try coldStart(fenceAnswer: 2)) == ["n3"])
    }

    @Test func loweringDCDeadtimeEndsTheWait() throws {
        let cluster = try coldStart()
        cluster.setOption("dc-deadtime", "0")
        #expect(victims(cluster) == ["n3"])
    }

    @Test func nodeThatIsMissingWhenQuorumReturnsHasAGracePeriod() throws {
        let cluster = try fencedCluster(3) { $0.sparesLateNodes = true }
        cluster.run(.seconds(30))
        cluster.crash(2)
        cluster.crash(3)
        cluster.run(.seconds(30))
        let before = victims(cluster)
        cluster.start(2)
        cluster.run(.seconds(15))
        #expect(victims(cluster) == before)
        cluster.run(.seconds(6))
        #expect(victims(cluster) == before + ["n3"])
    }

    @Test func nodeThatIsMissingAfterAnOutageOfTheOthersHasAGracePeriod() throws {
        let cluster = try fencedCluster(3) { $0.sparesLateNodes = true }
        cluster.run(.seconds(30))
        cluster.give(1, .messaging(.failureDetection(.watching(successor: NodeID(2), tokenTimeout: .seconds(3)))))
        cluster.give(1, .messaging(.failureDetection(.paused(NodePause(NodeID(2), .silence, .seconds(5))))))
        cluster.crash(3)
        cluster.run(.seconds(15))
        #expect(victims(cluster).isEmpty)
        cluster.run(.seconds(6))
        #expect(victims(cluster) == ["n3"])
    }
}
