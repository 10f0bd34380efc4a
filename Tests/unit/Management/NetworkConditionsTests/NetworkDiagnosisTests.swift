import Basics
import JSONText
import NetworkConditions
import Testing

/// A link matrix that starts out healthy, as n1 knows it.
private struct Network {
    var matrix = LinkMatrix()
    private var diagnosis = NetworkDiagnosis()
    private var now = Instant.origin
    let members: [String]

    init(_ count: UInt32, links: UInt8 = 1) {
        members = (1...count).map { "n\($0)" }
        let readings = (0..<links).map { number in
            var link = LinkReading(number: number, state: .up)
            (link.isInUse, link.hearsPeer, link.mtu, link.interfaceMTU) = (number == 0, true, 1500, 1500)
            return link
        }
        for node in 1...count {
            let paths = (1...count).filter { $0 != node }.map { PathReading(peer: NodeID($0), links: readings) }
            matrix.reports[NodeID(node)] = LinkReport(paths: paths)
        }
    }

    /// Changes what each of `nodes` reports about each of `peers`.
    mutating func edit(_ nodes: [UInt32], _ peers: [UInt32], _ change: (inout PathReading) -> Void) {
        for node in nodes.map({ NodeID($0) }) {
            guard var report = matrix.reports[node] else { continue }
            for index in report.paths.indices where peers.contains(report.paths[index].peer.rawValue) {
                change(&report.paths[index])
            }
            matrix.reports[node] = report
        }
    }

    /// Breaks a link in both directions. Traffic moves to the next link that is up, or to `relay`.
    mutating func cut(_ nodes: [UInt32], _ peers: [UInt32], link: Int = 0, relay: UInt32? = nil) {
        for (from, to) in [(nodes, peers), (peers, nodes)] {
            edit(from, to) { path in
                (path.links[link].state, path.links[link].hearsPeer, path.links[link].isInUse) = (.down, false, false)
                if let next = path.links.firstIndex(where: { $0.state == .up }) { path.links[next].isInUse = true }
                path.relay = relay.map { NodeID($0) }
            }
        }
    }

    mutating func condition(after time: Duration = .seconds(5)) -> NetworkCondition {
        diagnosis.update(matrix, on: NodeID(1), now: now) { "n\($0)" }
        now = now + time
        return diagnosis.condition(at: now) ?? NetworkCondition(reportingNodes: [], links: [])
    }

    mutating func sentences(after time: Duration = .seconds(5)) -> [String] {
        let faults = condition(after: time).faults
        return faults.map { $0.sentence(members: members) }
    }

    var map: NetworkMap { diagnosis.map { "n\($0)" } }
}

@Suite struct NetworkDiagnosisTests {
    @Test func brokenPathIsNamedOnceItHasLastedAndUntilItIsRepaired() {
        var network = Network(5)
        let healthy = network.matrix
        #expect(network.sentences().isEmpty)
        network.cut([2], [4], relay: 1)
        #expect(network.sentences(after: .seconds(1)).isEmpty)
        let expected = ["n2 cannot reach n4 on link 0; traffic goes through n1."]
        #expect(network.sentences() == expected)
        // n4 pauses for a moment.
        network.cut([4], [1, 2, 3, 5])
        network.edit([1, 2, 3, 4, 5], [1, 2, 3, 4, 5]) { $0.isSteady = $0.works }
        #expect(network.sentences(after: .zero) == expected)
        network.matrix = healthy
        #expect(network.sentences(after: .zero).isEmpty)
    }

    @Test(arguments: [true, false]) func nodesThatHaveFailedTogetherCauseNoWarning(isSteady: Bool) {
        var network = Network(5)
        // Their last reports say that all is well.
        network.edit([1, 2, 3], [4, 5]) { path in
            (path.links[0].state, path.links[0].hearsPeer, path.isSteady) = (.down, false, isSteady)
        }
        #expect(network.sentences().isEmpty)
        #expect(network.map.paths.contains { $0.from == "n4" } == !isSteady)
    }

    @Test func startingNodeCausesNoWarning() {
        var network = Network(3)
        network.cut([2], [3])
        network.edit([1], [3]) { $0.isSteady = false }
        #expect(network.sentences().isEmpty)
    }

    @Test func directionOfALossIsNamed() {
        var network = Network(4)
        network.cut([2], [3], relay: 1)
        network.edit([3], [2]) { $0.links[0].hearsPeer = true }
        #expect(
            network.sentences() == [
                "n3 cannot reach n2 on link 0, although the other direction works; traffic goes through n1."
            ])
        network.cut([2], [1, 3, 4])
        network.edit([1, 3, 4], [2]) { $0.links[0].hearsPeer = true }
        #expect(
            network.sentences() == [
                "n2 receives nothing from any node on link 0, although its own packets arrive; no node can relay, so they "
                    + "cannot all be members."
            ])
    }

    @Test func faultsThatShareNodesAreCombined() {
        func sentences(_ count: UInt32, links: UInt8, _ change: (inout Network) -> Void) -> [String] {
            var network = Network(count, links: links)
            change(&network)
            return network.sentences()
        }
        let all = Array(UInt32(1)...32)
        #expect(
            sentences(32, links: 2) { $0.cut([3], all) } == ["n3 cannot reach any node on link 0; traffic uses link 1."]
        )
        #expect(
            sentences(32, links: 2) { $0.cut(all, all, link: 1) }
                == ["The nodes cannot reach each other on link 1; traffic uses link 0."])
        #expect(
            sentences(5, links: 1) { $0.cut([1, 2], [3, 4], relay: 5) }
                == ["n1 and n2 cannot reach n3 or n4 on link 0; traffic goes through n5."])
        #expect(
            sentences(3, links: 2) { network in for link in 0...1 { network.cut([2], [3], link: link, relay: 1) } }
                == ["n2 cannot reach n3 on link 0 or link 1; traffic goes through n1."])
    }

    @Test func badLinksAreNamedAlthoughTheirPathIsNotSteady() {
        func sentences(_ change: (inout LinkReading) -> Void) -> [String] {
            var network = Network(2, links: 2)
            network.edit([1, 2], [1, 2]) { path in
                (path.links[0].isInUse, path.links[1].isInUse, path.isSteady) = (false, true, false)
                change(&path.links[0])
            }
            return network.sentences().map { String($0.trimmingPrefix("Link 0 between n1 and n2 ")) }
        }
        #expect(
            sentences { ($0.state, $0.isLossy, $0.lossPercent) = (.down, true, 30) }
                == ["loses 30% of its packets; traffic uses link 1."])
        #expect(
            sentences { $0.mtu = 1400 } == [
                "carries packets of only 1400 bytes, but its MTU is 1500; traffic uses link 1."
            ])
        #expect(
            sentences { ($0.state, $0.recentFailures) = (.held, 3) }
                == ["keeps failing (3 times recently); traffic uses link 1."])
        #expect(
            sentences { $0.roundTrip = .milliseconds(400) } == [
                "is slow, with a round trip of 400 ms; traffic uses link 1."
            ])
        #expect(sentences { ($0.state, $0.recentFailures) = (.held, 1) }.isEmpty)
    }

    @Test func relayIsEssentialOnlyIfNoOtherNodeCanReplaceIt() {
        var network = Network(4)
        network.cut([2], [3], relay: 1)
        let (condition, members) = (network.condition(), network.members)
        #expect(members.allSatisfy { condition.dependence(of: members, on: [$0]) == nil })
        #expect(condition.separation(of: members, without: ["n1", "n4"])?.pairs == [["n2", "n3"]])
        #expect(condition.dependence(of: members, on: members) == nil)
        // n4 has left a moment ago.
        #expect(condition.dependence(of: ["n1", "n2", "n3"], on: ["n1"]) != nil)

        // A node that runs Corosync cannot relay.
        network.matrix.reports[NodeID(4)] = nil
        let mixed = network.condition()
        #expect(mixed.dependence(of: members, on: ["n1"]) == "n1 is an essential relay: without it, n2 cannot reach n3")
        #expect(
            mixed.separation(of: members, without: ["n1"])?.partitions(of: ["n2", "n3", "n4"]) == [
                ["n2", "n4"], ["n3"],
            ])
    }

    @Test func predictedPartitionsLeaveOutTheNodeWithFewerResourcesAsTheTransportDoes() {
        var network = Network(4)
        network.cut([2], [3], relay: 1)
        network.matrix.reports[NodeID(4)] = nil
        network.matrix.reports[NodeID(3)]?.resourceCount = 2
        let separation = NetworkCondition(network.condition().json).separation(of: network.members, without: ["n1"])
        #expect(separation?.partitions(of: ["n2", "n3", "n4"]) == [["n3", "n4"], ["n2"]])
    }

    @Test func lossOfALinkSeparatesOnlyNodesThatNoRelayCanConnect() {
        var network = Network(3, links: 2)
        network.cut([2], [3], link: 1)
        #expect(network.condition().separation(of: ["n1", "n2", "n3"], link: 0) == nil)
        network.cut([1], [3], link: 1)
        let separation = network.condition().separation(of: ["n1", "n2", "n3"], link: 0)
        #expect(separation?.partitions(of: network.members) == [["n1", "n2"], ["n3"]])
    }

    @Test func hiddenNodesAppearInNoFaultOrPath() {
        var network = Network(4, links: 2)
        network.cut([2], [3, 4])
        network.cut([1], [3], link: 1)
        var condition = network.condition()
        var map = network.map
        #expect(NetworkCondition(condition.json) == condition && NetworkMap(map.json()) == map)
        condition.hideNodes { $0 == "n3" }
        map.hideNodes { $0 == "n3" }
        #expect(condition.faults.map { $0.nodes + $0.peers } == [["n2", "n4"]] && !map.json().text.contains("n3"))
    }
}
