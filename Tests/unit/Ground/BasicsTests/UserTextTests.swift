import Basics
import Testing

@Suite struct UserTextTests {
    private func failure(_ bytes: [UInt8], replacesInvalid: Bool = false) -> TextFailure? {
        #expect(throws: TextFailure.self) { try UserText.decode(bytes, replacesInvalid: replacesInvalid) }
    }

    @Test func byteOrderMarkIsNotPartOfTheText() throws {
        #expect(try Array(UserText.decode(Array("\u{feff}é\r\n".utf8)).utf8) == Array("é\r\n".utf8))
        #expect(try UserText.decode([]) == "")
    }

    @Test func invalidBytesAreRefusedWithTheirLine() throws {
        let bytes = Array("a\r\né\ncaf".utf8) + [0xe9, 10, 10]
        #expect(failure(bytes)?.line == 3 && failure(bytes)?.reason.contains("Windows-1252") == true)
        #expect(try UserText.decode(bytes, replacesInvalid: true).hasSuffix("caf\u{fffd}\n\n"))
    }

    @Test(arguments: [[0xff, 0xfe, 0x61, 0], [0xfe, 0xff, 0, 0x61], [0x61, 0, 0x62, 0]] as [[UInt8]])
    func utf16IsNamed(_ bytes: [UInt8]) {
        #expect(failure(bytes, replacesInvalid: true)?.reason.contains("UTF-16") == true)
    }

    @Test(arguments: [[0xef, 0xbb, 0xbf, 13, 10, 0x3c], [0xff, 0xfe, 0x3c, 0], [0x3c, 0xe9]] as [[UInt8]])
    func xmlKeepsItsBytesInAnyEncoding(_ bytes: [UInt8]) throws {
        #expect(try TextOrXML(bytes) == .xml(bytes))
    }

    @Test func linesEndWithLFOrCRLF() {
        #expect("a\r\n\r\nb\rc\n".textLines() == ["a", "b\rc"])
        #expect("a\r\n\r\nb".textLines(keepingEmpty: true) == ["a", "", "b"])
    }

    @Test func trimmingRemovesInvisibleCharacters() {
        #expect("\u{feff}\u{a0} a b\u{200b}\t\r\n"[...].trimmed == "a b")
    }

    @Test func longLineKeepsItsBeginningAndEnd() {
        let text = "short\nbegin" + String(repeating: "x", count: 100) + "final"
        #expect(text.shorteningLines(to: 20) == "short\nbegin … final")
    }
}
