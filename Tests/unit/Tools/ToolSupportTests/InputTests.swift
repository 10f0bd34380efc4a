import BZip2
import Basics
import Glibc
import Linux
import TestSupport
import Testing
import ToolSupport

/// How files and standard input are read, and how text leaves.
@Suite final class InputTests {
    private let directory: TemporaryDirectory
    private var path: String { directory.path + "/input" }

    init() throws { directory = try TemporaryDirectory(environment: [:]) }

    deinit { directory.remove() }

    private func lines(of path: String) throws -> [String] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        defer { close(descriptor) }
        let input = StandardInput(descriptor: descriptor)
        var lines: [String] = []
        while let line = try input.nextLine() { lines.append(line) }
        return lines
    }

    @Test func standardInputLosesOnlyItsMarkAndLineEnds() throws {
        let long = String(repeating: "é", count: 70_000)
        try File.write(Array("\u{feff}a \r\n\n\(long)\nb".utf8), to: path)
        #expect(try lines(of: path) == ["a ", "", long, "b"])
    }

    @Test func invalidTextIsRefusedWithItsPlace() throws {
        try File.write([0x61, 10, 0xe9, 10], to: path)
        let piped = #expect(throws: CommandFailure.self) { try self.lines(of: self.path) }
        #expect(piped?.message.hasPrefix("standard input, line 2: the text is not valid UTF-8") == true)
        let named = #expect(throws: CommandFailure.self) { try readTextFile(self.path) }
        #expect(named?.message.hasPrefix("\(path), line 2: the text is not valid UTF-8") == true)
    }

    @Test func endlessInputIsRefused() {
        let line = #expect(throws: CommandFailure.self) { try self.lines(of: "/dev/zero") }
        #expect(line?.message.hasSuffix("limit of 8 MiB") == true)
        let file = #expect(throws: CommandFailure.self) { try readCorosyncFile("/dev/zero") }
        #expect(file?.message == "/dev/zero: larger than the limit of 4 MiB")
    }

    @Test func fileAtItsLimitIsReadWhole() throws {
        try File.write([UInt8](repeating: 1, count: 2 << 20), to: path)
        #expect(try readFile(path, limit: 2 << 20).count == 2 << 20)
        #expect(throws: CommandFailure.self) { try readFile(self.path, limit: (2 << 20) - 1) }
    }

    @Test func compressedFileIsDecompressedUpToALimit() throws {
        try File.write(try #require(compressBZip2([1, 2, 3], limit: 1000)), to: path)
        #expect(try readDecompressedFile(path) == [1, 2, 3])
        try File.write(try #require(compressBZip2([UInt8](repeating: 0, count: 65 << 20), limit: 1000)), to: path)
        let failure = #expect(throws: CommandFailure.self) { try readDecompressedFile(self.path) }
        #expect(failure?.message.contains("limit of 64 MiB") == true)
    }

    @Test func errorRepeatsNeitherASecretNorLongInput() {
        var printed = ""
        let console = Console(sink: { printed += $1 })
        console.conceal("marlin")
        console.error("marlin: \"\(String(repeating: "x", count: 100_000))\" is unknown")
        #expect(
            printed.hasPrefix("ERROR: ******: \"xx") && printed.hasSuffix("x\" is unknown\n") && printed.count < 600)
    }

    @Test func answerMayHaveBlanksAroundIt() {
        #expect(Console(source: { " Yes\u{a0}\r" }, sink: { _, _ in }).confirms("Go on?"))
    }

    @Test func shellReadsEveryQuotedWordBack() throws {
        var random = SeededGenerator(seed: 1)
        let words = (0..<500).map { _ in awkwardText { random.below($0) } }
        #expect(runShellLine("printf '%s\\0' \(words.map(shellWord).joined(separator: " ")) >\"$1\"", path))
        #expect(try File.read(path) == words.flatMap { Array($0.utf8) + [0] })
    }
}
