import Basics
import Testing
import WitnessAccess
import WitnessProtocol

@Suite struct WitnessFormatTests {
    static let full = WitnessRecord(version: .max, author: 1, owner: NodeID(2), stoppedAfterRing: 0, isRestored: true)
    static let bodies: [WitnessMessage.Body] =
        [
            .request(.read), .request(.replace(nil, with: record(1))), .request(.replace(full, with: record(2))),
            .reply(nil, clock: .zero), .reply(full, clock: .seconds(1_800_000_000)),
        ] + WitnessMessage.Refusal.allCases.map { .refusal($0) }

    @Test(arguments: bodies) func anyModificationOfAWitnessPacketIsDetected(body: WitnessMessage.Body)
        throws
    {
        let key = try #require(WitnessKey(text: keyText))
        let message = WitnessMessage(cluster: String(repeating: "x", count: 64), nonce: 5, body: body)
        let packet = try #require(key.seal(message))
        #expect(packet.count == WitnessMessage.packetSize && key.hasSealed(packet))
        #expect(try WitnessMessage(packet: packet) == message)
        #expect((try? WitnessMessage(packet: packet + [0])) == nil)
        for index in packet.indices {
            var changed = packet
            changed[index] ^= 0x80
            #expect(!key.hasSealed(changed))
            #expect(index >= packet.count - 32 || (try? WitnessMessage(packet: changed)) != message)
            #expect((try? WitnessMessage(packet: Array(packet[..<index]))) == nil)
        }
    }

    @Test(arguments: ["", "..", "a/b"]) func witnessPacketIsRejectedIfItsClusterIDIsNotASafeFileName(id: String) {
        let packet = WitnessMessage(cluster: id, nonce: 1, body: .request(.read)).unauthenticatedPacket
        #expect(throws: DecodingFailure.self) { try WitnessMessage(packet: packet) }
    }

    @Test func corruptOrTruncatedRecordFileIsRejected() {
        let file = WitnessRecordFile(record: record(3, owner: 1), identity: 9)
        #expect(WitnessRecordFile(bytes: file.bytes) == file)
        for index in file.bytes.indices {
            var changed = file.bytes
            changed[index] ^= 1
            #expect(WitnessRecordFile(bytes: changed) == nil)
            #expect(WitnessRecordFile(bytes: Array(file.bytes[..<index])) == nil)
        }
    }
}
