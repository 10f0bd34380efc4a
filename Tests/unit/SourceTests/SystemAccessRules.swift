import Foundation
import Testing

/// Keeps ideas that have one implementation from acquiring a second.
@Suite struct SystemAccessRules {
    /// Returns `target/file:line` for each line of code, outside the given layers, that matches `pattern`.
    private func occurrences(of pattern: String, outside layers: Set<String>) throws -> [String] {
        let expression = try NSRegularExpression(pattern: pattern)
        return SourceRules.sources.filter { !layers.contains($0.layer) }.flatMap { file in
            file.lines.enumerated().compactMap { number, line -> String? in
                let code = String(line.drop(while: \.isWhitespace))
                let match = expression.firstMatch(in: code, range: NSRange(location: 0, length: code.utf16.count))
                return match == nil || code.hasPrefix("//") ? nil : "\(file.testDescription):\(number + 1)"
            }
        }
    }

    /// Other layers use `File`, `Directory` and `Subprocess` from the Linux module.
    @Test func onlyTheLowestLayerCallsRestrictedPOSIXFunctionsDirectly() throws {
        let calls =
            "fsync|fdatasync|rename|renameat2?|opendir|fdopendir|scandir|posix_spawnp?|v?fork|popen|lockstep_spawn"
        // Methods and enum cases may share a name with a C function.
        let pattern = #"(?:\bGlibc\.|(?<![.\w])(?<!func )(?<!case ))(?:\#(calls))\("#
        #expect(try occurrences(of: pattern, outside: ["Ground"]) == [])
    }

    /// New behavior belongs to one of the session's parts, or to the command that needs it.
    @Test func sessionHasNoExtensions() throws {
        #expect(try occurrences(of: #"^extension Session\b"#, outside: []) == [])
    }

    /// Other layers use `FailureAttribute`. The test tools spell the names out, so that they check it independently.
    @Test func failureAttributeNamesAreHardCodedOnlyInTheLowestLayer() throws {
        #expect(try occurrences(of: #""(fail-count|last-failure)-"#, outside: ["Ground", "Laboratory"]) == [])
    }
}
