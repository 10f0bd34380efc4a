import Basics
import Testing

@testable import Totem

/// A single node that receives hand-written packets from its peers.
@Suite struct RingStateMachineTests {
    static let me = NodeID(1)
    static let peer = NodeID(2)

    private struct Driver {
        var ring: RingProtocol
        var now = Instant.origin

        init(
            storedSequence: UInt64 = 0, peers: [NodeID] = [RingStateMachineTests.peer], reportsReachability: Bool = true
        ) {
            ring = RingProtocol(
                settings: RingSettings(
                    node: RingStateMachineTests.me, peers: peers, storedRingSequence: storedSequence,
                    reportsReachability: reportsReachability))
        }

        mutating func receive(_ event: RingProtocol.Event, after: Duration = .zero) -> [RingProtocol.Effect] {
            now = now + after
            var effects: [RingProtocol.Effect] = []
            ring.receive(event, at: now, into: &effects)
            return effects
        }

        /// Starts the node on a disk that keeps its number at once.
        mutating func start() -> [RingProtocol.Effect] {
            guard case .storeRingSequence(let sequence) = receive(.started).first else { return [] }
            return receive(.ringSequenceStored(sequence))
        }

        mutating func receive(_ join: JoinMessage) -> [RingProtocol.Effect] {
            receive(.packetReceived(join.packet(), from: join.sender))
        }
    }

    private func join(_ processors: [NodeID], failed: [NodeID] = [], from sender: NodeID = peer, sequence: UInt64 = 1)
        -> JoinMessage
    {
        JoinMessage(
            sender: sender, processors: NodeSet(processors), failed: NodeSet(failed), ringSequence: sequence)
    }

    private func commitToken(in effects: [RingProtocol.Effect]) -> CommitToken? {
        for case .send(let packet, _) in effects {
            var reader = PacketReader(packet)
            guard let header = try? PacketHeader(from: &reader), header.kind == .commitToken else { continue }
            return try? CommitToken(header: header, from: &reader)
        }
        return nil
    }

    private func changes(_ effects: [RingProtocol.Effect]) -> [RingConfiguration] {
        effects.compactMap { if case .configurationChanged(let change) = $0 { change } else { nil } }
    }

    /// Brings the node to the point where its commit token to the peer is on its way.
    private func committing() -> (Driver, CommitToken?) {
        var driver = Driver()
        _ = driver.start()
        _ = driver.receive(.reachabilityChanged(Self.peer, isReachable: true))
        _ = driver.receive(join([Self.peer]))
        let commit = commitToken(in: driver.receive(join([Self.me, Self.peer])))
        return (driver, commit)
    }

    @Test func singleNodeStoresTheRingSequenceNumberBeforeFormingItsRing() {
        var driver = Driver(storedSequence: 40, peers: [])
        let started = driver.receive(.started)
        let number = 41 + RingSequenceGenerator.ringsAhead * RingSequenceGenerator.startCount
        #expect(started == [.storeRingSequence(number)])
        let stored = driver.receive(.ringSequenceStored(number))
        let ring = RingID(representative: Self.me, sequence: 41 + RingSequenceGenerator.startCount)
        #expect(
            changes(stored) == [
                RingConfiguration(kind: .transitional, ring: ring, members: [], left: [], joined: []),
                RingConfiguration(kind: .regular, ring: ring, members: [Self.me], left: [], joined: [Self.me]),
            ])
        #expect(!stored.contains { if case .send = $0 { true } else { false } })
    }

    @Test func nodeWithTheLowestIDSendsTheCommitTokenOnceConsensusIsReached() {
        let (_, commit) = committing()
        #expect(commit?.members == [Self.me, Self.peer])
        #expect(commit?.writtenCount == 1)
        #expect(commit?.ring == RingID(representative: Self.me, sequence: 1 + RingSequenceGenerator.startCount))
    }

    @Test func joinMessageThatListsANewNodeAbortsTheCommitPhase() {
        var (driver, _) = committing()
        let effects = driver.receive(join([Self.me, Self.peer, NodeID(3)]))
        #expect(effects.contains(.report(.gathering(.joinReceivedWhileCommitting(from: Self.peer)))))
    }

    @Test func repeatedJoinIsAnsweredWithoutAbortingTheCommitPhase() {
        func answer(to join: JoinMessage) -> PacketKind? {
            var (driver, _) = committing()
            let effects = driver.receive(join)
            guard effects.count == 1, case .send(let packet, to: Self.peer) = effects[0] else { return nil }
            return PacketKind(rawValue: packet[3])
        }
        #expect(answer(to: join([Self.me, Self.peer])) == .mergeDetect)
        #expect(answer(to: join([Self.peer])) == .join)
    }

    @Test func nodeReturnsToGatherWhenTheCommitTokenStaysLostAfterRetransmission() {
        var (driver, _) = committing()
        let repeated = driver.receive(.timerFired(.tokenRetransmit), after: .milliseconds(238))
        #expect(commitToken(in: repeated) != nil)
        let lost = driver.receive(.timerFired(.tokenLoss), after: .milliseconds(800))
        #expect(lost.contains(.report(.gathering(.tokenLostWhileCommitting))))
    }

    @Test func commitTokenForDifferentMembershipIsIgnored() {
        var (driver, _) = committing()
        var foreign = CommitToken(
            ring: RingID(representative: Self.me, sequence: 99), members: [Self.me, Self.peer, NodeID(3)])
        foreign.node = Self.peer
        foreign.writtenCount = 3
        let ignored = driver.receive(.packetReceived(foreign.packet(to: Self.me), from: Self.peer))
        #expect(ignored == [])
    }

    @Test func joinFromUnreachableNodeIsNotAnswered() {
        var driver = Driver()
        _ = driver.start()
        let unanswered = driver.receive(join([Self.peer]))
        #expect(unanswered == [])
    }

    @Test func malformedPacketsAreLoggedWithSenderAtMostOncePerSecond() {
        var driver = Driver()
        _ = driver.start()
        let expected = RingProtocol.Effect.report(
            .packetRejected(from: Self.peer, WireFailure(.truncated, field: "the magic number", offset: 0)))
        let second = driver.receive(.packetReceived([1], from: Self.peer))
        #expect(second == [expected])
        let repeated = driver.receive(.packetReceived([1], from: Self.peer))
        #expect(repeated == [])
        let later = driver.receive(.packetReceived([1], from: Self.peer), after: .seconds(1))
        #expect(later.last == expected)
    }

    @Test func nodeIgnoresEventsAfterSendingItsLeaveMessage() {
        var driver = Driver(peers: [])
        _ = driver.start()
        let leaving = driver.receive(.leaveRequested)
        guard case .broadcast(let packet) = leaving.first else {
            Issue.record("nothing was reported")
            return
        }
        #expect(packet[5..<9].allSatisfy { $0 == 0 }, "a leave message has no node in its header")
        let stored = driver.receive(.ringSequenceStored(.max))
        #expect(stored == [])
        let fired = driver.receive(.timerFired(.join), after: .seconds(1))
        #expect(fired == [])
    }

    @Test func membershipEventsHaveReadableLogMessages() {
        #expect(
            GatherReason.nodesUnreachable([NodeID(2), NodeID(3)]).description
                == "the token was lost and all links to nodes 2, 3 are down")
        let ring = RingID(representative: Self.me, sequence: 0x10)
        let installed = RingConfiguration(
            kind: .regular, ring: ring, members: [Self.me], left: [Self.peer], joined: [])
        #expect(
            RingReport.ringInstalled(installed, departures: [Departure(Self.peer, .unreachable)], interruption: .zero)
                .description
                == "Ring 1.10 installed, members: 1, left: 2 (all links to it are down)")
        #expect(
            RingReport.tokenLate(by: .milliseconds(750), limit: .seconds(1)).description
                == "Token has not been received in 750 ms; the token timeout is 1000 ms")
    }
}
