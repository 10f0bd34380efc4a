import AISServices
import Basics
import Replication
import TestSupport
import Testing

@testable import AISNode

@Suite struct AISMessageTests {
    /// A message of every kind, and an entry of every kind. `Samples/` has their bytes, in this order: only append.
    private static var samples: [AISMessage] {
        let (member, epoch) = (Participant(node: NodeID(1), incarnation: 2), Epoch(ring: 3, number: 4))
        let (session, time) = (SessionID(node: NodeID(5), number: 6, processID: 7), Instant(nanoseconds: 8))
        let contents: [LogEntry.Content] = [
            .request(session, ClientFrame(id: 9, service: .locks, operation: 10, waitsForService: true, body: [11])),
            .sessionsEnded([session]), .tick, .leave(NodeID(12)),
            .configuration(
                Configuration(
                    epoch: epoch, members: [member], unreachable: [NodeID(13)], mayGrant: true, lowestToken: 14)),
        ]
        let entries = contents.map { LogEntry(id: 15, time: time, wallTime: 16, content: $0) }
        let log = LogOutline(epoch: epoch, applied: 17, digests: [18, 19], voters: [[member]])
        let start = LogPosition(index: 20, digest: 21, token: 22, time: time)
        return [
            .summary(.init(incarnation: 23, log: log, tokenFloor: 24, time: time, hasSafeDelivery: true)),
            .transfer(.init(start: start, entries: entries, snapshot: [25])),
            .standing(.init(isQuorate: true, isCurrent: true, unreachable: [NodeID(26)], tokenFloor: 27)),
            .entry(entries[0]), .confirmation(28),
        ]
    }

    /// Nodes in the field speak these bytes. If this fails, do not record them again: add a protocol version
    /// (docs/development/protocol.md).
    @Test(arguments: Array(AISMessage.versions))
    func wireFormatOfEveryProtocolVersionMatchesTheRecordedSamples(version: ProtocolVersion) throws {
        func bytes(_ message: AISMessage) -> [UInt8] {
            var writer = ByteWriter()
            message.write(to: &writer, version: version)
            return writer.bytes
        }
        let encoded = Self.samples.map(bytes)
        let recorded = recordedMessages("AIS/AISNodeTests/Samples/protocol-\(version).txt", orRecording: encoded)
        #expect(encoded == recorded)
        #expect(try recorded.map { bytes(try AISMessage(decoding: $0[...], version: version)) } == recorded)
    }
}
