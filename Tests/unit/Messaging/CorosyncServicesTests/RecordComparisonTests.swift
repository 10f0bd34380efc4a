import Testing

@testable import CorosyncServices

@Suite struct RecordComparisonTests {
    @Test func copyIsBehindOnlyIfALaterRequestStillLacksThePeersVersion() {
        var records = RecordComparison()
        let replies: [(own: UInt64?, peer: UInt32)] = [
            (2, 2), (2, 3), (3, 3), (3, 4), (3, 4), (nil, 4), (3, 0), (4, 4),
        ]
        let verdicts = replies.map { own, peer in
            records.received(version: own, peerVersion: peer)
            return records.isBehind
        }
        #expect(verdicts == [false, false, false, false, true, false, false, false])
    }

    @Test func versionIsAnnouncedOnceInEachRing() {
        var records = RecordComparison()
        records.received(version: 2, peerVersion: 0)
        #expect([4, 4, 8].map { records.announcement(inRing: $0) } == [2, nil, 2])
    }
}
