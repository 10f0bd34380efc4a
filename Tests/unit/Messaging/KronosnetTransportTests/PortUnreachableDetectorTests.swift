import ClusterTypes
import Testing

@testable import KronosnetTransport

struct PortUnreachableDetectorTests {
    private func at(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    @Test func peerDaemonCountsAsDownWhenAllItsLinksReportPortUnreachableWithinOneSecond() {
        var links = PortUnreachableDetector([
            (NodeID(2), [("10.0.0.2", 5405), ("10.1.0.2", 5407)]), (NodeID(3), [("10.0.0.3", 5405)]),
        ])
        let answers: [(host: String, milliseconds: Int64)] = [
            ("10.0.0.2", 0), ("10.0.0.9", 1), ("10.0.0.3", 2), ("10.1.0.2", 1500), ("10.0.0.2", 1600),
        ]
        let gone = answers.map { links.refused($0.host, at: at($0.milliseconds)) }
        #expect(gone == [nil, nil, NodeID(3), nil, NodeID(2)])
    }

    @Test func portNumberIsNeededToIdentifyThePeerWhenTwoNodesShareAnAddress() {
        var links = PortUnreachableDetector([(NodeID(2), [("127.0.0.1", 5405)]), (NodeID(3), [("127.0.0.1", 5406)])])
        var gone = links.refused("127.0.0.1", at: at(0))
        #expect(gone == nil)
        gone = links.refused("127.0.0.1", port: 5406, at: at(0))
        #expect(gone == NodeID(3))
    }

    @Test func peerDaemonDoesNotCountAsDownUntilAllItsPortsAreUnreachable() {
        var links = PortUnreachableDetector([(NodeID(2), [("10.0.0.2", 5410), ("10.0.0.2", 5405), ("10.0.1.2", 5405)])])
        let answers: [(host: String, port: UInt16, milliseconds: Int64)] = [
            ("10.0.0.2", 5410, 0), ("10.0.1.2", 5405, 100), ("10.0.0.2", 5410, 200), ("10.0.0.2", 5405, 300),
        ]
        let gone = answers.map { links.refused($0.host, port: $0.port, at: at($0.milliseconds)) }
        #expect(gone == [nil, nil, nil, NodeID(2)])
    }
}
