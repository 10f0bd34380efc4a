import Basics
import CIB
import Replication
import TestSupport
import Testing

@testable import ResourceManager

@Suite struct MessageTests {
    private func bytes(_ message: ClusterMessage, _ version: ProtocolVersion = ClusterMessage.versions.upperBound)
        -> [UInt8]
    {
        var writer = ByteWriter()
        message.write(to: &writer, version: version)
        return writer.bytes
    }

    private func decode(_ bytes: ArraySlice<UInt8>) throws -> ClusterMessage {
        try ClusterMessage(decoding: bytes, version: ClusterMessage.versions.upperBound)
    }

    /// The list of absent nodes in a recorded `Hello` message. No receiver uses it, so this release sends it empty.
    private static var absentNodes: [UInt8] {
        var writer = ByteWriter()
        writer.writeList(["n4"]) { writer, name in
            writer.write(name)
            writer.write(true)
            writer.write(UInt64(3))
            writer.write(true)
        }
        return writer.bytes
    }

    /// Nodes in the field speak these bytes. If this fails, do not record them again: add a protocol version
    /// (docs/development/protocol.md).
    @Test(arguments: Array(ClusterMessage.versions))
    func wireFormatOfEveryProtocolVersionMatchesTheRecordedSamples(version: ProtocolVersion) throws {
        let samples = version == 4 ? MessageSamples.version4 : MessageSamples.all
        let encoded = samples.map { bytes($0, version) }
        let recorded = recordedMessages(
            "Management/ResourceManagerTests/Samples/protocol-\(version).txt", orRecording: encoded)
        #expect(recorded.count == encoded.count)
        for (message, (own, expected)) in zip(samples, zip(encoded, recorded)) {
            #expect(try ClusterMessage(decoding: expected[...], version: version) == message)
            #expect(
                own == expected.replacing(Self.absentNodes, with: [0, 0, 0, 0]), "the encoding has changed: \(message)")
        }
    }

    /// A kind is known if decoding gets past its number.
    @Test func everyMessageTypeHasTestSample() {
        let sampled = Set(MessageSamples.all.map { Array(bytes($0).prefix(2)) })
        for route in [1, 2] as [UInt8] {
            for kind in UInt8.min...UInt8.max where !sampled.contains([route, kind]) {
                let failure = #expect(throws: DecodingFailure.self) { try decode([route, kind]) }
                #expect(failure?.message.contains("unknown") == true, "no sample of the message \(route), \(kind)")
            }
        }
    }

    @Test func helloMessageIsRejectedIfItEmbedsAnythingButFencingMessages() {
        var hello = MessageSamples.fullHello
        #expect(hello.fencing.operations.count == 1)
        hello.fencing.messages = [.hello(hello)]
        #expect(throws: DecodingFailure.self) { try decode(bytes(.manager(.hello(hello)))[...]) }
    }

    @Test func truncatedMessagesAndTrailingBytesAreRejected() {
        for bytes in MessageSamples.all.map({ bytes($0) }) {
            for length in 0..<bytes.count { #expect(throws: DecodingFailure.self) { try decode(bytes[..<length]) } }
            #expect(throws: DecodingFailure.self) { try decode((bytes + [0])[...]) }
        }
    }

    @Test func decodingCorruptedMessagesNeverCrashes() {
        var generator = SeededGenerator(seed: 4)
        let samples = MessageSamples.all.map { bytes($0) }
        for _ in 0..<20_000 {
            var bytes = samples[generator.below(samples.count)]
            for _ in 0...generator.below(4) { bytes[generator.below(bytes.count)] = UInt8(generator.below(256)) }
            _ = try? decode(bytes[...])
        }
    }
}
