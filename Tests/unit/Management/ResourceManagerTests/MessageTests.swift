import Basics
import CIB
import Foundation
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

    /// Nodes in the field speak these bytes. If this fails, do not record them again: add a protocol version
    /// (docs/development/protocol.md).
    @Test(arguments: Array(ClusterMessage.versions))
    func wireFormatOfEveryProtocolVersionMatchesTheRecordedSamples(version: ProtocolVersion) throws {
        let file = URL(
            filePath: checkout + "/Tests/unit/Management/ResourceManagerTests/Samples/protocol-\(version).txt")
        let samples = MessageSamples.samples(for: version)
        let lines = samples.map { message in
            bytes(message, version).map { String(format: "%02x", $0) }.joined()
        }
        if ProcessInfo.processInfo.environment["LOCKSTEP_RECORD"] != nil,
            !FileManager.default.fileExists(atPath: file.path())
        {
            try (lines.joined(separator: "\n") + "\n").write(to: file, atomically: true, encoding: .utf8)
        }
        let recorded = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map(String.init)
        #expect(recorded.count == lines.count)
        for (message, (line, expected)) in zip(samples, zip(lines, recorded)) {
            #expect(line == expected, "the encoding has changed: \(message)")
            #expect(try ClusterMessage(decoding: bytes(message, version)[...], version: version) == message)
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
