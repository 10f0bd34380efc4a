import APIMessages
import Basics
import ResourceManager
import Testing

/// Nodes detect clock skew, and an idle node sends no further messages.
@Suite struct ClockTests {
    private func idle(_ cluster: TestCluster) {
        for node in 1...2 { cluster.give(node, .loadMeasured(0)) }
        cluster.run(.seconds(1))
    }

    @Test func clockSkewIsReportedInStatusUntilItIsCorrected() throws {
        let cluster = TestCluster(2)
        cluster.clockErrors = [2: 86_400]
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(5))
        idle(cluster)
        #expect(cluster[1].status.clockDifferences == ["n2": 86_400])
        #expect(cluster[2].status.clockDifferences == ["n1": -86_400])
        cluster.clockErrors = [1: 3600, 2: 86_400]
        cluster.request(1, .attributes)
        #expect(cluster[1].status.clockDifferences == ["n2": 82_800], "a node does not differ from itself")
        cluster.clockErrors = [:]
        idle(cluster)
        #expect(cluster[1].status.clockDifferences.isEmpty && cluster[2].status.clockDifferences.isEmpty)
        var messages = 0
        cluster.observer = { if case .messaging(.multicast(_, _)) = $0 { messages += 1 } }
        idle(cluster)
        #expect(messages == 0)
    }

    @Test func reportThatArrivesLateIsRepeated() {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(5))
        // For the receivers, a report that is delayed by 20 s looks like one from a clock that is 20 s behind.
        cluster.clockErrors = [2: -20]
        cluster.give(2, .loadMeasured(0))
        cluster.clockErrors = [:]
        cluster.run(.seconds(1))
        #expect(cluster[1].status.clockDifferences.isEmpty)
    }
}
