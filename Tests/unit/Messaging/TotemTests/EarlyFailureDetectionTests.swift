import Basics
import Testing
import Totem

@Suite struct EarlyFailureDetectionTests {
    private let one = NodeID(1)
    private let two = NodeID(2)
    private let evidence = FailureEvidence.poweredOff(devices: ["pdu"])

    /// Returns an idle ring with the default timeouts.
    private func idleRing(_ count: Int, latency: ClosedRange<Duration>? = nil) -> RingNetwork {
        var faults = RingNetwork.Faults(silenceLimit: .milliseconds(3000)...(.milliseconds(3010)))
        faults.latency = latency ?? faults.latency
        var network = RingNetwork(nodeCount: count, seed: 1, faults: faults) {
            $0.timeouts = .derived(token: .seconds(3), tokenRetransmit: .milliseconds(238))
        }
        network.startAll()
        network.run(for: .seconds(10))
        network.expectConverged()
        return network
    }

    private func detections(_ network: RingNetwork, on node: NodeID) -> [FailureDetectionEvent] {
        network.histories.last(of: node)?.detections ?? []
    }

    private func suspicions(_ network: RingNetwork, on node: NodeID) -> [Suspicion] {
        detections(network, on: node).compactMap { if case .suspicionChanged(let value) = $0 { value } else { nil } }
    }

    @Test(arguments: [2, 3, 7]) func unresponsiveNodeIsDroppedBeforeTheTokenTimeoutIfItIsConfirmedPoweredOff(count: Int)
        throws
    {
        var network = idleRing(count)
        network.crash(two)
        network.run(for: .milliseconds(200)) { !suspicions($0, on: one).isEmpty }
        let suspicion = try #require(suspicions(network, on: one).first)
        #expect(suspicion.node == two)
        network.apply(.failureProved(suspicion, evidence), to: one)
        network.run(for: .milliseconds(300)) { $0.hasConverged }
        network.expectConverged()
        #expect(network.departures(of: one) == [Departure(two, .proved(evidence))])
        for other in network.ids.dropFirst(2) {
            #expect(suspicions(network, on: other).isEmpty, "only the predecessor suspects")
        }
    }

    @Test(arguments: [2, 3]) func nodePauseShorterThanTheTokenTimeoutIsReportedWithoutARingChange(count: Int) throws {
        var network = idleRing(count)
        let ring = network.ring(one)?.ring
        network.pause(two, for: .milliseconds(2500))
        network.run(for: .seconds(5))
        #expect(network.ring(one)?.ring == ring && suspicions(network, on: one).count == 1)
        for (observer, kind) in [(one, NodePause.Kind.silence), (two, .stall)] {
            let pauses = detections(network, on: observer).compactMap {
                if case .paused(let pause) = $0 { pause } else { nil }
            }
            let pause = try #require(pauses.first)
            #expect(pauses.count == 1 && pause.node == two && pause.kind == kind)
            #expect((2400...2600).contains(pause.duration.milliseconds))
        }
    }

    @Test func failureConfirmationIsIgnoredIfTheSuspectedNodeHasRespondedSince() throws {
        var network = idleRing(2)
        network.pause(two, for: .milliseconds(500))
        network.run(for: .seconds(1))
        let earlier = try #require(suspicions(network, on: one).first)
        network.apply(.failureProved(earlier, evidence), to: one)
        network.pause(two, for: .seconds(2))
        network.run(for: .seconds(1))
        #expect(suspicions(network, on: one).count == 2)
        network.apply(.failureProved(earlier, evidence), to: one)
        network.run(for: .seconds(5))
        #expect(network.departures(of: one).isEmpty)
    }

    @Test func highLatencyDoesNotCauseNodesToBeSuspected() {
        var network = idleRing(3, latency: .milliseconds(30)...(.milliseconds(60)))
        let before = network.ids.map { suspicions(network, on: $0).count }
        network.run(for: .seconds(120))
        #expect(network.ids.map { suspicions(network, on: $0).count } == before)
    }
}
