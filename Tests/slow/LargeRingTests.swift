import ClusterTypes
import Testing
import Totem

/// Rings whose members all report their links.
@Suite struct LargeRingTests {
    /// Returns an idle ring with the default timeouts.
    private func idleRing(
        _ count: Int, _ isolation: MembershipHints.Isolation = .poweredOff, older: UInt32? = nil
    ) -> RingNetwork {
        let token = Duration.milliseconds(3000 + 650 * (count - 2))
        var network = RingNetwork(nodeCount: count, seed: 1, faults: .init(silenceLimit: token...token)) {
            ($0.timeouts, $0.flatToken) = (.derived(token: token), .seconds(3))
        }
        network.startAll()
        for id in network.ids where id.rawValue != older {
            let reporting = network.ids.filter { $0 != id && $0.rawValue != older }
            network.apply(.connectivityChanged(Connectivity(reporting: reporting)), to: id)
            network.apply(.isolationChanged(isolation), to: id)
        }
        network.run(for: .seconds(10))
        network.expectConverged()
        return network
    }

    /// Cuts off node 2, and returns the simulated time until node 1 has removed it and until it has noticed itself.
    private func removal(_ network: consuming RingNetwork) -> (byOthers: Duration, byItself: Duration) {
        var (network, copy) = { ($0, $0) }(network)
        let (one, two) = (NodeID(1), NodeID(2))
        network.split([[two]])
        copy.split([[two]])
        return (
            network.run(for: .seconds(60)) { $0.ring(one)?.members.contains(two) == false },
            copy.run(for: .seconds(60)) { $0.ring(two)?.members == [two] }
        )
    }

    @Test(arguments: [4, 8, 16]) func silentMemberIsRemovedInTheSameTimeAtAnySize(count: Int) {
        #expect((.seconds(4)...(.seconds(5))).contains(removal(idleRing(count)).byOthers))
    }

    @Test func nodeThatIsNotPoweredOffNoticesAsSoonAsTheOthers() {
        let times = removal(idleRing(8, .keepsRunning))
        #expect(times.byOthers < .seconds(5) && times.byItself < times.byOthers + .milliseconds(400))
    }

    @Test func configuredTimeoutsApplyWithAWatchdogOrAnOlderMember() {
        #expect(removal(idleRing(8, .resetsItself)).byOthers > .seconds(15))
        #expect(removal(idleRing(8, older: 8)).byOthers > .seconds(15))
    }

    @Test func outageOfTheWholeNetworkIsRiddenOutForLonger() {
        var network = idleRing(8)
        network.split(network.ids.map { [$0] })
        network.run(for: .seconds(10))
        network.heal()
        network.run(for: .seconds(10))
        network.expectConverged()
        #expect(network.ids.allSatisfy { network.departures(of: $0).isEmpty })
    }

    @Test func pausedMemberIsKeptEvenIfARingFormsMeanwhile() {
        var network = idleRing(8)
        network.pause(NodeID(5), for: .milliseconds(3900))
        network.apply(.newRingRequested, to: NodeID(1))
        network.run(for: .seconds(10))
        #expect(network.departures(of: NodeID(1)).isEmpty)
    }

    @Test func messageWakesTheRingOnlyBriefly() {
        var network = idleRing(8)
        let before = network.packetCount
        network.multicastNumbered(from: NodeID(5), size: 100)
        network.run(for: .seconds(1))
        #expect(network.packetCount - before < 8 * 10)
    }

    @Test func messagesNeverWaitForTheHold() {
        var network = idleRing(8)
        var generator = SeededGenerator(seed: 1)
        for _ in 0..<300 {
            let count = network.histories[0].entries.count
            network.multicastNumbered(from: network.ids[generator.below(8)], size: 100)
            #expect(network.run(for: .seconds(1)) { $0.histories[0].entries.count > count } < .milliseconds(10))
            network.run(for: generator.duration(in: .zero...(.milliseconds(8))))
        }
    }

    @Test func avoidedNodeDoesNotDisturbTheRingAndJoinsOnceItIsWelcome() {
        var network = idleRing(4)
        let (members, outsider) = (network.ids.dropLast(), NodeID(4))
        func tellMembers(avoided: [NodeID]) {
            for id in members {
                let connectivity = Connectivity(reporting: network.ids.filter { $0 != id }, avoided: avoided)
                network.apply(.connectivityChanged(connectivity), to: id)
            }
        }
        network.leave(outsider)
        network.run(for: .seconds(10))
        let ring = network.ring(NodeID(1))?.ring
        tellMembers(avoided: [outsider])
        network.cut(NodeID(2), outsider)
        network.start(outsider)
        network.run(for: .seconds(30))
        #expect(network.ring(NodeID(1))?.ring == ring)
        network.heal()
        tellMembers(avoided: [])
        network.run(for: .seconds(20))
        network.expectConverged()
    }
}
