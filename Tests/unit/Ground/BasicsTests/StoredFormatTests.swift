import Basics
import Foundation
import TestSupport
import Testing

@Suite struct StoredFormatTests {
    @Test(arguments: StoredFormat.allCases) func onlyALaterVersionIsRefused(format: StoredFormat) throws {
        for stated in [nil, "", "\0\0", "1", "\(format.version)\n"] { try format.requireReadable(stated, of: "it") }
        for stated in ["\(format.version + 1)\r\n", "99999999999999999999999"] {
            #expect(throws: NewerFormat.self) { try format.requireReadable(stated, of: "it") }
        }
        try format.requireReadable(wordIn: "a \(format.word) log-format=9", of: "it")
        let refusal = #expect(throws: NewerFormat.self) {
            try format.requireReadable(wordIn: "a=1\r\n# format=7\r\n", of: "/file")
        }
        #expect(refusal?.description.hasPrefix("/file has format 7, but Lockstep") == true)
    }

    @Test(arguments: StoredFormat.allCases) func manualListsEachFormatWithItsVersion(format: StoredFormat) throws {
        let page = try String(contentsOfFile: checkout + "/docs/reference/stored-formats.md", encoding: .utf8)
        #expect(page.contains("| \(format.rawValue) | \(format.version) |"))
    }

    /// The samples of a released protocol version are what nodes in the field speak. A new version gets a new file.
    @Test(arguments: [
        ("Management/ResourceManagerTests/Samples/protocol-4.txt", "9d3b0ca0dfc073d8"),
        ("AIS/AISNodeTests/Samples/protocol-2.txt", "322e1b00b45a8168"),
    ]) func releasedMessagesAreFrozen(path: String, digest: String) throws {
        let bytes = try Data(contentsOf: URL(filePath: "\(checkout)/Tests/unit/\(path)"))
        #expect(String(FNV1a(Array(bytes)).value, radix: 16) == digest)
    }
}
