import Basics
import Testing

@testable import Daemon

struct WorkerFrameTests {
    @Test func framesAreDecodedRegardlessOfHowTheStreamIsSplit() throws {
        let frames = [
            WorkerFrame(kind: .compute, number: 1, content: []),
            WorkerFrame(kind: .computed, number: .max, content: Array(repeating: 7, count: 1000)),
            WorkerFrame(kind: .failed, number: 3, content: [1, 2, 3]),
        ]
        let bytes = frames.flatMap(\.bytes)
        for size in [1, 3, 14, bytes.count] {
            var reader = WorkerFrameReader()
            var result: [WorkerFrame] = []
            var rest = bytes[...]
            while !rest.isEmpty {
                reader.append(rest.prefix(size))
                rest = rest.dropFirst(size)
                while let frame = try reader.next() { result.append(frame) }
            }
            #expect(result == frames)
        }
    }

    @Test func oversizedLengthOrUnknownFrameTypeIsRejected() {
        for header: [UInt8] in [
            [255, 255, 255, 255, 1, 0, 0, 0, 0, 0, 0, 0, 0], [0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0],
        ] {
            var reader = WorkerFrameReader()
            reader.append(header)
            #expect(throws: DecodingFailure.self) { _ = try reader.next() }
        }
    }
}
