import Basics
import Testing
import Totem

@Suite struct SafeMessageTests {
    /// Returns a ring that has been idle for a while, on a network that keeps packets in order.
    private func idle(_ count: Int) -> RingNetwork {
        var network = RingNetwork(
            nodeCount: count, seed: 1, faults: .init(latency: .microseconds(50)...(.microseconds(50))))
        network.startAll()
        network.run(for: .seconds(3)) { $0.hasConverged }
        network.run(for: .seconds(1))
        return network
    }

    /// Sends a safe message, and returns how much simulated time passes until `receivers` have delivered it.
    @discardableResult
    private func send(from sender: NodeID, to receivers: [NodeID], in network: inout RingNetwork) -> Duration {
        let counts = receivers.map { network.nodes[$0]?.safeCount }
        network.multicastNumbered(from: sender, size: 100, guarantee: .safe)
        return network.run(for: .seconds(1)) { network in
            zip(receivers, counts).allSatisfy { network.nodes[$0]?.safeCount != $1 }
        }
    }

    @Test(arguments: [NodeID(1), NodeID(2)]) func consecutiveMessagesOfPairTakeThreePackets(sender: NodeID) {
        var network = idle(2)
        send(from: sender, to: network.ids, in: &network)
        let before = network.packetCount
        for _ in 0..<20 {
            network.run(for: .microseconds(500))
            #expect(send(from: sender, to: network.ids, in: &network) == .microseconds(100))
        }
        #expect(network.packetCount - before == 60)
    }

    @Test(arguments: 2...4) func noMemberWaitsForTheEndOfAHold(count: Int) {
        var network = idle(count)
        for sender in network.ids + network.ids.reversed() {
            for pause in [Duration.microseconds(20), .milliseconds(1), .milliseconds(3), .seconds(1)] {
                #expect(send(from: sender, to: network.ids, in: &network) < .milliseconds(1))
                network.run(for: pause)
            }
            send(from: sender, to: network.ids, in: &network)
        }
    }

    @Test(arguments: [NodeID(1), NodeID(2)]) func messageOfNodeThatIsCutOffIsNotSafe(sender: NodeID) {
        var network = idle(2)
        send(from: sender, to: network.ids, in: &network)
        network.split([[sender]])
        network.multicastNumbered(from: sender, size: 100, guarantee: .safe)
        network.run(for: .seconds(20))
        #expect(network.ring(sender)?.members == [sender])
        #expect(network.nodes[sender]?.safeCount == 1)
    }
}
