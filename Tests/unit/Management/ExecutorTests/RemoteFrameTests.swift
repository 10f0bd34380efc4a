import Executor
import Testing

@Suite struct RemoteFrameTests {
    private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

    @Test func frameHeaderIsSentInItsOwnTLSRecord() {
        let records = RemoteFrame.records(of: [UInt8](repeating: 65, count: 40_000), number: 1)
        #expect(records.map(\.count) == [40, 16_384, 16_384, 7233])
        #expect(records[0].prefix(8) == [0xBD, 0xDB, 0xDA, 0xBA, 1, 0, 0, 0])
    }

    @Test func messagesAreReassembledRegardlessOfHowTheStreamIsSplit() throws {
        let stream = ["<a/>", "", "<b c='d'/>"].enumerated().flatMap {
            RemoteFrame.records(of: bytes($1), number: UInt64($0)).flatMap { $0 }
        }
        for size in [1, 7, 40, 41, 1000] {
            var reader = RemoteFrameReader()
            var found: [String] = []
            for start in stride(from: 0, to: stream.count, by: size) {
                reader.append(stream[start..<min(start + size, stream.count)])
                while let payload = try reader.next() { found.append(String(decoding: payload.bytes, as: UTF8.self)) }
            }
            #expect(found == ["<a/>", "", "<b c='d'/>"])
        }
    }

    @Test func bigEndianFrameIsParsed() throws {
        func big(_ value: UInt32) -> [UInt8] { withUnsafeBytes(of: value.bigEndian) { Array($0) } }
        let header = big(0xBADA_DBBD) + big(1) + big(0) + big(0) + big(0) + big(0) + big(44) + big(40) + big(0) + big(4)
        var reader = RemoteFrameReader()
        reader.append(header + bytes("<a/>"))
        #expect(try reader.next()?.bytes == bytes("<a/>"))
    }

    @Test func frameWithInvalidHeaderIsRejected() {
        let good = RemoteFrame.records(of: bytes("<a/>"), number: 1).flatMap { $0 }
        // Each number of the header in turn is as large as can be.
        for position in [0, 24, 28, 32, 36] {
            var bad = good
            for index in position..<position + 4 { bad[index] = 0xFF }
            var reader = RemoteFrameReader()
            reader.append(bad)
            #expect(throws: RemoteFrameFailure.self) { try reader.next() }
        }
        for seed in 0..<200 {
            var reader = RemoteFrameReader()
            reader.append(good.prefix(8) + (0..<60).map { UInt8(truncatingIfNeeded: $0 &* seed &* 37 &+ seed) })
            _ = try? reader.next()
        }
    }
}
