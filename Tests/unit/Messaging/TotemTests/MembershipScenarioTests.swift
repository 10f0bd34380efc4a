import Basics
import TestSupport
import Testing
import Totem

@Suite struct MembershipScenarioTests {
    static let one = NodeID(1)
    static let two = NodeID(2)
    static let three = NodeID(3)

    private func converged(_ count: Int, seed: UInt64 = 1) -> RingNetwork {
        var network = RingNetwork(nodeCount: count, seed: seed)
        network.startAll()
        network.run(for: .seconds(3)) { $0.hasConverged }
        network.expectConverged()
        network.run(for: .milliseconds(500))
        return network
    }

    @Test func nodeWithoutPeersFormsRingImmediately() {
        var network = RingNetwork(nodeCount: 1, seed: 1)
        network.startAll()
        let time = network.run(for: .seconds(1)) { $0.hasConverged }
        #expect(time <= .milliseconds(10))
    }

    @Test func nodeWhosePeersAreDownFormsRingAfterShortWait() {
        var network = RingNetwork(nodeCount: 2, seed: 1)
        network.start(Self.one)
        let time = network.run(for: .seconds(2)) { $0.hasConverged }
        #expect(time <= .milliseconds(700))
    }

    @Test func twoNodesStartedTogetherFormOneRingWithoutSingletonRings() {
        var network = RingNetwork(nodeCount: 2, seed: 3)
        network.startAll()
        let time = network.run(for: .seconds(3)) { $0.hasConverged }
        #expect(time <= .milliseconds(250))
        #expect(network.histories.last(of: Self.one)?.stretches.count == 1)
    }

    @Test func ringFormsQuicklyEvenIfLinksComeUpAtDifferentTimes() {
        for seed in 1...20 as ClosedRange<UInt64> {
            var network = RingNetwork(nodeCount: 5, seed: seed)
            network.startAll()
            let time = network.run(for: .seconds(2)) { $0.hasConverged }
            #expect(time <= .milliseconds(600), "seed \(seed) took \(time)")
        }
    }

    @Test(arguments: sweep(UInt64(1)...10))
    func joiningNodeWaitsOnlyForTheRestartOfAMemberThatCrashesDuringTheJoin(seed: UInt64) {
        var network = RingNetwork(nodeCount: 5, seed: seed)
        for id in network.ids where id != Self.two { network.start(id) }
        network.run(for: .seconds(3)) { $0.hasConverged }
        network.run(for: .seconds(1))
        network.start(Self.two)
        network.run(for: .milliseconds(Int64(seed) * 15))
        network.crash(NodeID(4))
        network.run(for: .milliseconds(155))
        network.start(NodeID(4))
        let time = network.run(for: .seconds(5)) { $0.hasConverged }
        #expect(time <= .milliseconds(900), "took \(time)")
    }

    @Test func briefPacketLossDuringGatherDoesNotDropLiveMembers() {
        var network = converged(3)
        network.crash(Self.two)
        network.run(for: .milliseconds(900))
        network.faults.loss = 1
        network.run(for: .milliseconds(300))
        network.faults.loss = 0
        network.run(for: .seconds(3)) { $0.hasConverged }
        network.expectConverged()
        for id in [Self.one, Self.three] { #expect(network.departures(of: id).map(\.node) == [Self.two]) }
    }

    /// Corosync gives up on a node only after the token timeout (1 s here) and the consensus timeout (1.2 s).
    @Test(arguments: [2, 3, 5], [true, false])
    func outageShorterThanTokenPlusConsensusDropsNoMember(count: Int, reportsReachability: Bool) {
        for isTotal in [false, true] {
            var network = RingNetwork(nodeCount: count, seed: 5) { $0.reportsReachability = reportsReachability }
            network.startAll()
            network.run(for: .seconds(5))
            network.split(isTotal ? network.ids.map { [$0] } : [[Self.two]])
            network.run(for: .milliseconds(1950))
            network.heal()
            network.run(for: .seconds(3))
            network.expectConverged()
            #expect(network.ids.allSatisfy { network.departures(of: $0).isEmpty })
        }
    }

    @Test func withAWitnessUnreachablePeerIsDroppedAtTheTokenTimeout() {
        var network = RingNetwork(nodeCount: 2, seed: 5) { $0.timeouts.unreachableWait = .zero }
        network.startAll()
        network.run(for: .seconds(3))
        network.crash(Self.two)
        let time = network.run(for: .seconds(5)) { $0.hasConverged }
        #expect(time >= .milliseconds(990) && time <= .milliseconds(1100), "took \(time)")
    }

    @Test func lateStartingNodeJoinsSoonAfterItsLinksComeUp() {
        var network = RingNetwork(nodeCount: 2, seed: 4)
        network.start(Self.one)
        network.run(for: .seconds(2))
        network.start(Self.two)
        let time = network.run(for: .seconds(3)) { $0.hasConverged }
        #expect(time <= .milliseconds(300))
    }

    @Test(arguments: sweep([2, 3, 8, 16]), sweep([0, 20, 40, 60]))
    func crashedNodeIsDroppedSoonAfterTheConsensusTimeout(count: Int, moment: Int) {
        var network = converged(count)
        network.run(for: .milliseconds(moment))
        network.crash(Self.two)
        let time = network.run(for: .seconds(5)) { $0.hasConverged }
        network.expectConverged()
        #expect(time >= .milliseconds(2190) && time <= .milliseconds(2450), "took \(time)")
        let departure = network.departures(of: Self.one).last
        #expect(departure?.node == Self.two)
    }

    @Test(arguments: [2, 3, 8])
    func crashedNodeIsDroppedSoonAfterTheConsensusTimeoutEvenIfTheTransportReportsNoLinkStatus(count: Int) {
        var network = RingNetwork(nodeCount: count, seed: 5) { $0.reportsReachability = false }
        network.startAll()
        network.run(for: .seconds(5)) { $0.hasConverged }
        network.crash(Self.two)
        let time = network.run(for: .seconds(8)) { $0.hasConverged }
        network.expectConverged()
        #expect(time >= .milliseconds(2190) && time <= .milliseconds(2350), "took \(time)")
    }

    @Test(arguments: sweep([3, 2, 5]), sweep([100, 900, 1500]))
    func noRingFormsWithoutADaemonThatIsRestartedInTime(count: Int, milliseconds: Int) {
        var network = converged(count)
        network.crash(Self.two)
        network.run(for: .milliseconds(milliseconds))
        network.start(Self.two)
        network.run(for: .seconds(3))
        network.expectConverged()
        #expect(network.departures(of: Self.one) == [Departure(Self.two, .restartedOrMerged)])
    }

    @Test(arguments: sweep([2, 3]), sweep([1, 2]))
    func nodePausedForLessThanTokenTimeoutStaysInTheRing(count: Int, paused: Int) {
        for (isBusy, reportsReachability) in [(false, true), (true, true), (false, false)] {
            var network = RingNetwork(nodeCount: count, seed: 6) { $0.reportsReachability = reportsReachability }
            network.startAll()
            network.run(for: .seconds(5)) { $0.hasConverged }
            network.run(for: .seconds(5))
            let before = network.ring(Self.one)?.ring
            for pause in [700, 900, 995] {
                // At different moments of the rotation of an idle token.
                for moment in 0..<7 {
                    network.run(for: .milliseconds(1000 + moment * 13))
                    if isBusy { for id in network.ids { network.multicastNumbered(from: id, size: 500) } }
                    network.pause(network.ids[paused - 1], for: .milliseconds(pause))
                    network.run(for: .milliseconds(pause))
                    #expect(network.ring(Self.one)?.ring == before, "pause of \(pause) ms, moment \(moment)")
                }
            }
            network.run(for: .seconds(3))
            #expect(network.ring(Self.one)?.ring == before)
        }
    }

    @Test func nodePausedBeyondTheConsensusTimeoutIsDroppedAndLaterRejoins() {
        var network = converged(3)
        network.pause(Self.two, for: .milliseconds(3500))
        let time = network.run(for: .seconds(3)) { $0.ring(Self.one)?.members == [Self.one, Self.three] }
        #expect(time >= .milliseconds(2190) && time <= .milliseconds(2300), "took \(time)")
        network.run(for: .seconds(5)) { $0.hasConverged }
        network.expectConverged()
    }

    @Test func linkDownReportDoesNotBreakRingWhileTheTokenCirculates() {
        var network = converged(2)
        let before = network.ring(Self.one)?.ring
        network.loseSight(of: Self.two)
        network.run(for: .seconds(3))
        #expect(network.ring(Self.one)?.ring == before)
    }

    @Test func ringSurvivesWANLatencyJitterAndPacketLoss() {
        var faults = RingNetwork.Faults()
        faults.latency = .milliseconds(20)...(.milliseconds(60))
        faults.loss = 0.05
        var network = RingNetwork(nodeCount: 2, seed: 7, faults: faults)
        network.startAll()
        network.run(for: .seconds(20)) { $0.hasConverged }
        network.expectConverged()
        let before = network.ring(Self.one)?.ring
        network.run(for: .seconds(120))
        #expect(network.ring(Self.one)?.ring == before)
    }

    @Test func ringChangesBecomeRareWhenTwoMembersStayUnreachableToEachOther() {
        var network = converged(3)
        network.cut(Self.one, Self.three)
        network.run(for: .seconds(60))
        let count = { (network: RingNetwork) in network.histories.last(of: Self.two)?.stretches.count ?? 0 }
        let early = count(network)
        network.run(for: .seconds(120))
        #expect(count(network) - early <= 8, "\(count(network) - early) rings in two minutes")
        network.heal()
        network.run(for: .seconds(5)) { $0.hasConverged }
        network.expectConverged()
    }

    /// Found by chaos: its one neighbor believed it, and both left a healthy majority without quorum.
    @Test(arguments: sweep(0..<5), sweep(1..<5))
    func healthyNodesStayInTheRingWhenOneMemberCanReachOnlyOnePeer(place: Int, distance: Int) {
        var network = converged(5, seed: UInt64(place * 5 + distance))
        let (member, neighbor) = (network.ids[place], network.ids[(place + distance) % 5])
        let healthy = network.ids.filter { $0 != member }
        let before = healthy.map { network.histories.last(of: $0)?.stretches.count ?? 0 }
        for other in healthy where other != neighbor { network.cut(member, other) }
        network.run(for: .seconds(5))
        for (node, count) in zip(healthy, before) {
            let rings = network.histories.last(of: node)?.stretches.dropFirst(count) ?? []
            #expect(!rings.isEmpty)
            #expect(rings.allSatisfy { healthy.allSatisfy($0.configuration.members.contains) })
        }
    }

    @Test func cleanlyLeavingNodeIsRemovedImmediatelyAndNotReportedAsFailed() {
        var network = converged(3)
        network.leave(Self.three)
        let time = network.run(for: .seconds(3)) { $0.hasConverged }
        #expect(time <= .milliseconds(60), "took \(time)")
        let last = network.histories.last(of: Self.one)?.reports.last?.report
        guard case .ringInstalled(let configuration, let departures, _) = last else {
            Issue.record("no ring was reported")
            return
        }
        #expect(configuration.left == [Self.three])
        #expect(departures == [Departure(Self.three, .leftCleanly)])
    }

    @Test func nodeIsReportedAsHavingLeftEvenIfItRestartsWithinTheTokenTimeout() {
        var network = converged(2)
        let before = network.ring(Self.one)?.ring
        network.crash(Self.two)
        network.run(for: .milliseconds(5))
        network.start(Self.two)
        network.run(for: .seconds(5)) { $0.hasConverged && $0.ring(Self.one)?.ring != before }
        network.expectConverged()
        let changes = network.histories.last(of: Self.one)?.entries ?? []
        #expect(
            changes.contains {
                if case .configuration(let change) = $0 { change.left == [Self.two] } else { false }
            })
    }

    @Test(arguments: sweep(UInt64(1)...3))
    func partitionsMergeWhenTheNetworkHeals(seed: UInt64) {
        var network = converged(5, seed: seed)
        network.split([[NodeID(1), NodeID(2)], [NodeID(3), NodeID(4), NodeID(5)]])
        network.run(for: .seconds(4))
        #expect(network.ring(NodeID(1))?.members == [NodeID(1), NodeID(2)])
        #expect(network.ring(NodeID(4))?.members == [NodeID(3), NodeID(4), NodeID(5)])
        network.heal()
        let time = network.run(for: .seconds(5)) { $0.hasConverged }
        network.expectConverged()
        #expect(time <= .seconds(3), "took \(time)")
    }

    @Test func idleTwoNodeRingSendsFewPackets() {
        var network = converged(2)
        network.run(for: .seconds(2))
        let before = network.packetCount
        network.run(for: .seconds(10))
        #expect(network.packetCount - before <= 350, "\(network.packetCount - before) packets")
    }

    @Test func ringIDsAreNotReusedAfterCrashes() {
        var network = converged(2)
        var seen: Set<RingID> = []
        for _ in 0..<4 {
            network.crash(Self.two)
            network.run(for: .seconds(2))
            network.start(Self.two)
            network.run(for: .seconds(3)) { $0.hasConverged }
            network.expectConverged()
            if let ring = network.ring(Self.two)?.ring { #expect(seen.insert(ring).inserted) }
        }
    }

    @Test(arguments: sweep(UInt64(1)...6))
    func memberWithAHangingDiskStaysInTheRingThroughMembershipChanges(seed: UInt64) {
        var network = RingNetwork(nodeCount: 5, seed: seed)
        network.startAll()
        network.run(for: .seconds(6)) { $0.hasConverged }
        network.run(for: .milliseconds(500))
        network.faults.slowDisks[Self.three] = .seconds(4)
        network.crash(Self.two)
        network.run(for: .seconds(3)) { $0.hasConverged }
        let known = Dictionary(uniqueKeysWithValues: network.ids.map { ($0, network.departures(of: $0).count) })
        network.start(Self.two)
        let time = network.run(for: .seconds(20)) { $0.hasConverged }
        #expect(time < .seconds(2), "took \(time)")
        network.crash(Self.one)
        network.crash(Self.two)
        network.run(for: .seconds(3)) { $0.hasConverged }
        network.expectConverged()
        for id in network.ids.dropFirst(2) {
            let lost = Set(network.departures(of: id).dropFirst(known[id] ?? 0).map(\.node))
            #expect(lost.isSubset(of: [Self.one, Self.two]), "node \(id) lost \(lost)")
        }
    }
}
