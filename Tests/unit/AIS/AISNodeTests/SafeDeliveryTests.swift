import AISNode
import AISServices
import Basics
import Replication
import Testing

@Suite struct SafeDeliveryTests {
    private func pair(adjust: (Int, inout AISNode.Settings) -> Void = { _, _ in }) -> TestCluster {
        var cluster = TestCluster(nodeCount: 2, adjust: adjust)
        cluster.split([[0, 1]])
        return cluster
    }

    /// Sends requests from the first node, one at a time, and returns how many were answered.
    private func request(_ count: UInt64, size: Int = 0, in cluster: inout TestCluster) -> Int {
        let session = cluster.lock("a", on: 0)
        for id in 3..<3 + count {
            let frame = ClientFrame(id: id, service: .locks, operation: 0, body: Array(repeating: 0, count: size))
            cluster.post(.requested(frame, by: session), to: 0)
            cluster.settle()
        }
        return cluster.frames(to: session).count { $0.id >= 3 }
    }

    @Test func mostRequestsNeedOnlyTheirOwnMulticast() {
        var cluster = pair()
        let before = cluster.multicastCount
        #expect(request(1000, in: &cluster) == 1000)
        #expect(cluster.multicastCount - before < 1030)
        #expect(Set(cluster.nodes.map(\.snapshot)).count == 1)
    }

    @Test func requestThatEndsWithItsRingWaitsForConfirmations() {
        var cluster = pair()
        cluster.reportsSafety = false
        let session = cluster.lock("a", on: 0)
        #expect(!cluster.holds(session))
        cluster.renewRing()
        #expect(cluster.holds(session))
    }

    @Test func oneMemberWithoutSafeDeliveryMakesAllConfirm() {
        var cluster = pair { node, settings in
            if node == 1 { settings.hasSafeDelivery = false }
        }
        cluster.stalled = [1]
        let session = cluster.lock("a", on: 0)
        #expect(!cluster.holds(session))
        cluster.stalled = []
        cluster.settle()
        #expect(cluster.holds(session))
    }

    @Test(arguments: [(0, 255), (40_000, 0)]) func littlePilesUpAtStalledMember(size: Int, answered: Int) {
        var cluster = pair()
        cluster.stalled = [1]
        #expect(request(300, size: size, in: &cluster) == answered)
    }

    @Test func safeDeliveryIssuesNoTokenThatAnotherNodeHasNotStored() {
        var cluster = TestCluster(nodeCount: 2)
        cluster.isDiskWorking = false
        cluster.split([[0, 1]])
        // The first token follows the wall clock in microseconds.
        cluster.post(.reservationStored(1 << 40), to: 0)
        cluster.post(.reservationStored(1_000_000 + 400), to: 1)
        cluster.settle()
        #expect((1..<400).contains(request(600, in: &cluster)))
        cluster.post(.reservationStored(1 << 40), to: 1)
        cluster.settle()
        #expect(cluster.nodes.map(\.appliedCount) == [602, 602])
    }
}
