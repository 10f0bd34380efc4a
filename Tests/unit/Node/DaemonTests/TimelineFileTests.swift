import Foundation
import Testing

@testable import Daemon

struct TimelineFileTests {
    @Test func timelineFileIsRotatedAtItsSizeLimit() throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/timeline"
        var file = TimelineFile(path: path, limit: 10)
        for text in ["1\n2\n", "3\n4\n", "5\n6\n", "7\n8\n", "9\n0\n"] { file.append(Array(text.utf8)) }
        func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }
        #expect(try text(path) == "9\n0\n" && text(path + ".old") == "5\n6\n7\n8\n")
        // A restarted daemon appends to the file.
        var next = TimelineFile(path: path, limit: 10)
        next.append(Array("a\n".utf8))
        #expect(try text(path) == "9\n0\na\n")
    }
}
