import Basics
import Testing

@testable import Kronosnet

@Suite struct RelayTests {
    private let packet = (0..<5000).map { UInt8(truncatingIfNeeded: $0 / 7) }

    private func bridged() -> SimulatedWire {
        var wire = SimulatedWire.established(3)
        wire.sever([[2, 3]])
        wire.run(.seconds(4))
        return wire
    }

    @Test func brokenPathIsBridgedUntilItIsRepaired() {
        var wire = bridged()
        wire.send(packet, from: 1)
        wire.send([1], from: 2, to: NodeID(2))
        #expect(wire.delivered == [[packet], [[1]], [packet]], "the relay gets no copy of what it passes on")
        #expect(!wire.events.joined().contains { if case .reachabilityChanged(_, false) = $0 { true } else { false } })
        #expect(wire.path(2, 3)?.relay == NodeID(1) && wire.path(2, 3)?.isSteady == true)
        #expect(wire.log(of: 2).contains("no link to node 3 is good; traffic goes through node 1"))
        #expect((1...3).allSatisfy { wire.avoided(by: $0).isEmpty })
        wire.sever([])
        wire.run(.seconds(6))
        let count = wire.forwarded.count
        wire.send(packet, from: 1)
        #expect(wire.forwarded.count == count && wire.delivered[2].count == 2)
        #expect(wire.path(2, 3)?.relay == nil && wire.path(2, 3)?.links.first?.recentFailures == 1)
    }

    @Test func oneWayFaultIsBridgedAndItsDirectionIsKnown() {
        var wire = SimulatedWire.established(3)
        wire.drops = { from, to, _, _ in (from, to) == (1, 2) }
        wire.run(.seconds(4))
        wire.send(packet, from: 1, to: NodeID(3))
        #expect(wire.delivered[2] == [packet])
        #expect(wire.path(2, 3)?.links.first?.hearsPeer == true && wire.path(3, 2)?.links.first?.hearsPeer == false)
    }

    @Test func nodeThatHasNeverReceivedAnythingIsKnownToBeRunning() {
        var wire = SimulatedWire(nodes: 3, hasLaps: true)
        wire.deaf = [2]
        wire.run(.seconds(4))
        let path = wire.path(2, 3)
        #expect(path?.works == false && path?.isSteady == true && path?.links.first?.hearsPeer == true)
    }

    @Test func outagesOfTheWholeNetworkLeaveNoRelayBehind() {
        var wire = SimulatedWire.established(4)
        for _ in 0..<4 {
            wire.cut = [0]
            wire.run(.seconds(2))
            wire.cut = []
            wire.sever([[3, 4]])
            wire.run(.seconds(1))
            wire.sever([])
            wire.run(.seconds(3))
        }
        #expect(wire.path(3, 4)?.links.first?.state == .held && wire.path(3, 4)?.relay == nil)
    }

    @Test func relayPassesOnTheDatagramUnchangedAndAReplayIsDropped() {
        var wire = bridged()
        let datagrams = wire.send([7], from: 1, to: NodeID(3))
        #expect(wire.forwarded.last == datagrams.first)
        func replay() { wire.inject(datagrams[0], at: 2, from: SimulatedWire.remote(1, link: 0)) }
        replay()
        #expect(wire.delivered[2] == [[7]])
        wire.nodes[1] = KronosnetProtocol(wire.nodes[1].settings, lap: 9000, now: wire.now)
        wire.run(.seconds(4))
        replay()
        wire.send([8], from: 1, to: NodeID(3))
        #expect(wire.delivered[2] == [[7], [8]], "a node that restarts behind a relay is reached again")
    }

    @Test(
        arguments: [(2, 1, 2, 2), (2, 1, 1, 2), (2, 1, 3, 3), (2, 3, 2, 2), (2, 1, 9, 2), (9, 1, 3, 2)]
            as [(UInt16, UInt16, UInt16, UInt16)])
    func relayForwardsOnlyFromTheOriginToAThirdNode(origin: UInt16, via: UInt16, destination: UInt16, sender: UInt16) {
        var wire = SimulatedWire.established(3)
        let bytes = Packet.relayed(origin: origin, via: via, destination: destination).bytes() + [1, 2, 3]
        wire.inject(bytes, at: 0, from: SimulatedWire.remote(sender, link: 0))
        #expect(wire.forwarded.isEmpty)
    }

    @Test func anotherRelayTakesOverWhenTheFirstFails() {
        var wire = SimulatedWire.established(4)
        wire.sever([[3, 4]])
        wire.run(.seconds(3))
        #expect(wire.path(3, 4)?.relay == NodeID(1))
        wire.run(.seconds(3), silent: [0])
        #expect(wire.path(3, 4, seenBy: 2)?.relay == NodeID(2))
    }

    @Test func relayedFragmentsFitTheSecondHop() {
        var wire = SimulatedWire.established(3)
        wire.drops = { from, to, _, bytes in Set([from, to]) == [1, 2] || to == 2 && bytes.count > 900 }
        wire.run(.seconds(8))
        wire.send(packet, from: 1, to: NodeID(3))
        #expect(wire.delivered[2] == [packet])
    }

    @Test(arguments: 1...3 as ClosedRange<UInt16>) func olderNodeGetsNoNewPackets(older: UInt16) {
        var wire = SimulatedWire.established(3, older: [older])
        wire.drops = { from, to, _, bytes in
            let isNew = bytes[1] == 0xCD || bytes[1] == 0 && bytes[13] != 0 || bytes[1] == 0x81 && bytes.count > 26
            #expect(!isNew || to + 1 != older)
            return Set([from, to]) == [1, 2]
        }
        wire.run(.seconds(8))
        #expect(wire.forwarded.isEmpty && (1...3).allSatisfy { wire.avoided(by: $0).isEmpty })
    }

    @Test func reportsReachNodesThatNoRelayReaches() {
        var wire = SimulatedWire.established(4)
        wire.sever([[1, 3], [1, 4], [2, 4]])
        wire.nodes[3].describeNode(isQuorate: false, resourceCount: 1, now: wire.now)
        wire.run(.seconds(60))
        #expect(wire.path(4, 1)?.works == false && wire.path(4, 2)?.relay == NodeID(3))
        #expect((1...4).map(wire.avoided) == [[2, 3, 4], [1], [1], [1]], "the end without resources is left out")
        #expect(wire.log(of: 1).count { $0.hasPrefix("node 4 answers node") } == 1)
    }

    @Test func reportOfAFailedNodeIsDropped() {
        var wire = SimulatedWire.established(3)
        wire.run(.seconds(20), silent: [2])
        #expect(wire.nodes[0].reports.matrix.reports.keys.sorted() == [NodeID(1), NodeID(2)])
        #expect(wire.avoided(by: 1) == [3])
        #expect(!wire.log(of: 1).contains { $0.contains("relay") })
    }

    @Test func reportSurvivesEncodingAndEveryTruncationIsRefused() throws {
        let message = bridged().nodes[1].reports.own
        #expect(try ReportMessage(decoding: message.bytes + [0]) == message)
        for length in 0..<message.bytes.count {
            #expect(throws: DecodingFailure.self) { try ReportMessage(decoding: Array(message.bytes.prefix(length))) }
        }
    }
}

@Suite struct MembershipPreferenceTests {
    /// Returns what each node avoids, if exactly these pairs cannot exchange packets.
    private func avoided(
        _ count: UInt32, broken: [Set<UInt32>], quorate: Set<UInt32> = [], resources: [UInt32: Int] = [:]
    ) -> [[UInt32]] {
        var matrix = LinkMatrix()
        for node in 1...count {
            let paths = (1...count).filter { $0 != node }.map { peer in
                PathReading(
                    peer: NodeID(peer), links: [.init(number: 0, state: broken.contains([node, peer]) ? .down : .up)])
            }
            matrix.reports[NodeID(node)] = LinkReport(
                paths: paths, isQuorate: quorate.contains(node), resourceCount: resources[node] ?? 0)
        }
        let nodes = (1...count).map { NodeID($0) }
        return nodes.map { matrix.avoided(by: $0, among: nodes).map(\.rawValue) }
    }

    @Test func worstConnectedNodeLeavesEvenIfItHasMostResources() {
        #expect(avoided(5, broken: [[1, 2], [1, 3]], resources: [1: 9]) == [[2, 3, 4, 5], [1], [1], [1], [1]])
    }

    @Test func nodeWithFewerResourcesLeaves() {
        #expect(avoided(3, broken: [[2, 3]], resources: [3: 1]) == [[2], [1, 3], [2]])
        #expect(avoided(3, broken: [[2, 3]]) == [[3], [3], [1, 2]])
    }

    @Test func memberOfAQuorateRingDoesNotMakeRoomForOutsiders() {
        #expect(avoided(5, broken: [[1, 4], [1, 5]], quorate: [1, 2, 3]).first == [4, 5])
    }
}
