import AISNode
import AISServices
import Basics
import Testing

@Suite struct AISNodeTests {
    private func cluster(of count: Int, isFencingEnabled: Bool = true) -> TestCluster {
        var cluster = TestCluster(nodeCount: count)
        cluster.isFencingEnabled = isFencingEnabled
        cluster.split([Array(0..<count)])
        return cluster
    }

    @Test func splitTwoNodeClusterGrantsNoLocksUntilOneNodeIsFenced() {
        var cluster = cluster(of: 2)
        let (holder, waiter) = (cluster.lock("a", on: 1), cluster.lock("a", on: 0))
        cluster.split([[0], [1]])
        let refused = [cluster.lock("b", on: 0), cluster.lock("b", on: 1)]
        #expect(cluster.holds(holder) && cluster.reply(to: waiter) == nil)
        #expect(cluster.refusal(of: refused[0])?.hasPrefix("waiting for node n2 to be fenced") == true)
        #expect(cluster.refusal(of: refused[1])?.hasSuffix("crm node clearstate n1") == true)
        cluster.split([[0]], down: [1])
        #expect(cluster.holds(waiter))
    }

    @Test func majorityPartitionFreesTheLocksOfLostNodeOnlyAfterFencing() {
        var cluster = cluster(of: 3)
        let (holder, waiter) = (cluster.lock("a", on: 2, handlesRevocation: true), cluster.lock("a", on: 0))
        cluster.split([[0, 1], [2]])
        let (other, minority) = (cluster.lock("b", on: 1), cluster.lock("c", on: 2))
        #expect(cluster.holds(other) && !cluster.holds(waiter))
        #expect(cluster.refusal(of: minority) == "this partition has no quorum")
        #expect(cluster.frames(to: holder).last?.kind == .revocation)
        cluster.split([[0, 1]], down: [2])
        #expect(cluster.holds(waiter))
    }

    @Test func nodeRemovedFromTheConfigurationKeepsItsLocksUntilItIsFenced() {
        var cluster = cluster(of: 3)
        let (_, waiter) = (cluster.lock("a", on: 2), cluster.lock("a", on: 0))
        let remaining = [1, 2].map { NodeList.Node(id: NodeID($0), name: "n\($0)") }
        for node in 0...1 { cluster.post(.nodesConfigured(clusterName: "test", remaining), to: node) }
        cluster.split([[0, 1], [2]])
        #expect(!cluster.holds(waiter))
        cluster.split([[0, 1]], down: [2])
        #expect(cluster.holds(waiter))
    }

    @Test func rejoiningNodeKeepsItsLocksUntilItsClientsDisconnect() {
        var cluster = cluster(of: 3)
        let (holder, waiter) = (cluster.lock("a", on: 2), cluster.lock("a", on: 0))
        cluster.split([[0, 1], [2]])
        cluster.split([[0, 1, 2]])
        #expect(cluster.effects.contains(.disconnect(holder)) && !cluster.holds(waiter))
        cluster.close(holder)
        #expect(cluster.holds(waiter))
        #expect(Set(cluster.nodes.map(\.snapshot)).count == 1)
    }

    @Test func withoutFencingNeitherPartitionOfTwoNodeClusterGrantsLocks() {
        var cluster = cluster(of: 2, isFencingEnabled: false)
        cluster.split([[0], [1]])
        let refused = [cluster.lock("a", on: 0), cluster.lock("a", on: 1)]
        #expect(cluster.nodes.map(\.isAvailable) == [true, true])
        #expect(!refused.contains(where: cluster.holds))
        cluster.split([[0, 1]])
        #expect(
            cluster.effects.contains {
                if case .log(.error, let text) = $0 { text.contains("split brain") } else { false }
            })
        for session in refused { cluster.close(session) }
        let holder = cluster.lock("a", on: 1)
        #expect(cluster.holds(holder))
        #expect(Set(cluster.nodes.map(\.snapshot)).count == 1)
    }

    @Test func cleanShutdownReleasesLocksWithoutFencing() {
        var cluster = cluster(of: 2)
        let (_, waiter) = (cluster.lock("a", on: 1), cluster.lock("a", on: 0))
        cluster.post(.leaveRequested, to: 1)
        cluster.settle()
        #expect(cluster.nodes[1].hasLeft && cluster.holds(waiter))
        cluster.split([[0]])
        #expect(cluster.nodes[0].isAvailable)
    }

    @Test func lockGrantWaitsUntilEveryNodeHasSavedTheFencingTokenRangeToDisk() {
        var cluster = TestCluster(nodeCount: 2)
        cluster.isDiskWorking = false
        cluster.split([[0, 1]])
        let session = cluster.lock("a", on: 0)
        for node in 0...1 {
            #expect(!cluster.holds(session))
            cluster.post(.reservationStored(1 << 40), to: node)
            cluster.settle()
        }
        #expect(cluster.holds(session))
    }

    @Test func tokensOfRestartedNodeStartAboveTheTimeAtWhichItsPeerWasFenced() {
        var cluster = TestCluster(nodeCount: 2)
        cluster.split([[0]])
        cluster.wallTime = WallTime(seconds: 60)
        var fencing = FencingState(
            ring: RingID(representative: NodeID(1), sequence: 4), isQuorate: true, isFencingEnabled: true,
            members: [NodeID(1)], down: [NodeID(2)])
        fencing.recorded = [NodeID(1), NodeID(2)]
        cluster.post(.fencingChanged(fencing), to: 0)
        cluster.settle()
        #expect(cluster.effects.contains(.storeReservation(60_000_001 + 100_000)))
    }

    @Test func clientWithManyPendingRequestsIsPausedAndResumed() {
        var cluster = cluster(of: 2)
        let session = cluster.lock("a", on: 0)
        for id in UInt64(3)..<100 { cluster.post(.requested(TestCluster.acquire("\(id)", id: id), by: session), to: 0) }
        cluster.settle()
        #expect(
            cluster.effects.filter { if case .setReading = $0 { true } else { false } } == [
                .setReading(session, false), .setReading(session, true),
            ])
        #expect(cluster.frames(to: session).map(\.id) == Array(1..<100))
    }

    @Test func servicesStayInactiveUntilTheFirstClientConnects() {
        var activation = Activation()
        let view = QuorumView(
            isQuorate: true, ring: RingID(representative: NodeID(1), sequence: 4), members: [NodeID(1)], votes: 1,
            expectedVotes: 1, quorum: 1)
        for _ in 0..<3 { #expect(activation.receive(.messaging(.quorumChanged(view))) == nil) }
        #expect(activation.receive(.connected(SessionID(node: NodeID(1), number: 1)))?.count == 2)
    }

    @Test(arguments: 1...6) func briefPartitionDoesNotLeaveLockClientWaitingForever(rounds: Int) {
        var cluster = cluster(of: 3)
        let (holder, waiter) = (cluster.lock("a", on: 0), cluster.lock("a", on: 2))
        cluster.split([[0, 1], [2]], rounds: rounds)
        cluster.split([[0, 1, 2]])
        cluster.close(holder)
        #expect(cluster.holds(waiter) || cluster.effects.contains(.disconnect(waiter)))
    }

    @Test func reconnectingClientsCannotQueueUnlimitedRequests() {
        var cluster = cluster(of: 2)
        cluster.split([[0], [1]])
        let body = [UInt8](repeating: 0, count: 4096)
        let frame = ClientFrame(id: 3, service: .locks, operation: 0, waitsForService: true, body: body)
        var isRefused = false
        for _ in 0..<40 where !isRefused {
            let session = cluster.lock("a", on: 0)
            for _ in 0..<1000 { cluster.post(.requested(frame, by: session), to: 0) }
            cluster.close(session)
            isRefused = cluster.frames(to: session).contains { $0.id == 3 && $0.error == .tryAgain }
        }
        #expect(isRefused)
        // A client that has nothing pending is still served.
        let session = cluster.lock("a", on: 0)
        cluster.post(.requested(frame, by: session), to: 0)
        cluster.settle()
        #expect(cluster.frames(to: session).last?.id == 2)
    }

    @Test func floodOfReportRequestsProducesBoundedAmountOfReplyData() {
        var cluster = cluster(of: 1)
        let session = (0..<50).map { cluster.lock(String(repeating: "a", count: 2000) + "\($0)", on: 0) }[0]
        let operation = SessionOperation.report.rawValue
        let frame = ClientFrame(id: 3, service: .session, operation: operation, body: [ServiceKind.locks.rawValue])
        for _ in 0..<1000 { cluster.post(.requested(frame, by: session), to: 0) }
        cluster.settle()
        #expect(cluster.frames(to: session).reduce(0) { $0 + $1.body.count } < 40 << 20)
        cluster.post(.requested(frame, by: session), to: 0)
        cluster.settle()
        #expect(cluster.frames(to: session).last?.error == nil)
    }
}
