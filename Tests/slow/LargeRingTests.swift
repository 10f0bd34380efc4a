import Basics
import Testing
import Totem

/// Rings whose members all report their links.
@Suite struct LargeRingTests {
    /// Returns an idle ring with the default timeouts.
    private func idleRing(_ count: Int) -> RingNetwork {
        let token = Self.token(count)
        var network = RingNetwork(nodeCount: count, seed: 1, faults: .init(silenceLimit: token...token)) {
            $0.timeouts = .derived(token: token)
        }
        network.startAll()
        for id in network.ids {
            network.apply(.connectivityChanged(Connectivity(reporting: network.ids.filter { $0 != id })), to: id)
        }
        network.run(for: .seconds(10))
        network.expectConverged()
        return network
    }

    private static func token(_ count: Int) -> Duration { .milliseconds(3000 + 650 * (count - 2)) }

    @Test(arguments: [4, 8, 16]) func silentMemberIsRemovedAfterTheTokenAndConsensusTimeouts(count: Int) {
        var network = idleRing(count)
        network.split([[NodeID(2)]])
        let time = network.run(for: .seconds(60)) { $0.ring(NodeID(1))?.members.contains(NodeID(2)) == false }
        #expect((Self.token(count) * 21 / 10...Self.token(count) * 24 / 10).contains(time))
    }

    @Test(arguments: [3, 4, 8], [2400, 5000, 6000]) func nodesThatPauseInTurnAreKept(count: Int, milliseconds: Int) {
        var network = idleRing(count)
        for id in [NodeID(2), NodeID(3)] {
            network.pause(id, for: .milliseconds(milliseconds))
            network.run(for: .milliseconds(milliseconds - 10))
        }
        network.run(for: .seconds(20))
        #expect(network.departures(of: NodeID(1)).isEmpty)
    }

    @Test(arguments: [3, 4, 5]) func nodeThatPausesJustBeforeTheTokenIsFoundMissingIsKept(count: Int) {
        var network = idleRing(count)
        network.pause(NodeID(2), for: Self.token(count) + .milliseconds(300))
        network.run(for: Self.token(count) - .milliseconds(200))
        network.pause(NodeID(3), for: .seconds(6))
        network.run(for: .seconds(30))
        #expect(network.departures(of: NodeID(1)).isEmpty)
    }

    @Test func nodeThatPausesJustBeforeAnotherIsRemovedIsKept() {
        var network = idleRing(4)
        network.split([[NodeID(2)]])
        network.run(for: .seconds(9))
        network.pause(NodeID(3), for: .seconds(6))
        network.run(for: .seconds(30))
        #expect(network.ring(NodeID(1))?.members.count == 3 && network.departures(of: NodeID(1)).count == 1)
    }

    @Test func outageOfTheWholeNetworkIsRiddenOut() {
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
        network.pause(NodeID(5), for: .milliseconds(5500))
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
