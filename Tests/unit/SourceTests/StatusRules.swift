import Foundation
import Testing

/// Keeps the XML of the CIB's status section behind `StatusSection`, `RecordedNode` and their parts.
///
/// The test tools spell the names out, so that they check those types independently.
@Suite struct StatusRules {
    /// Returns the shipped files with a line of code that has one of `words` and matches `pattern`.
    private func files(with words: [String], matching pattern: String) throws -> [SourceRules.SourceFile] {
        let expression = try NSRegularExpression(pattern: pattern)
        return SourceRules.sources.filter { file in
            file.layer != "Laboratory"
                && file.lines.contains { line in
                    guard words.contains(where: line.includes) else { return false }
                    let code = String(line.drop(while: \.isWhitespace))
                    let range = NSRange(location: 0, length: code.utf16.count)
                    return !code.hasPrefix("//") && expression.firstMatch(in: code, range: range) != nil
                }
        }
    }

    /// Messages and XPath expressions count too. `lrm://` and the directory `lrm/secrets` are something else.
    @Test func atMost10FilesNameStatusElements() throws {
        let pattern = #"\b(node_state|lrm_resources?|lrm_rsc_op|transient_attributes)\b|["/]lrm(?!/secrets)["/\[]"#
        let found = try files(with: ["node_state", "lrm", "transient_attributes"], matching: pattern)
            .map(\.testDescription)
        #expect(found.contains("CIBReading/Status/StatusElement.swift"))
        #expect(found.count <= 10, "use RecordedNode, StatusPath or the status edits of CIBOperation in: \(found)")
    }

    @Test func onlyTheCIBModulesWalkStatusElements() throws {
        let pattern = #"\bStatusElement\b|\.isKind\(|\b(child|children|XMLElement)\(kind:"#
        let found = try files(with: ["StatusElement", "isKind", "(kind:"], matching: pattern)
        #expect(Set(found.map(\.target)) == ["CIB", "CIBReading"])
    }

    @Test func oneFileParsesHistoryEntries() throws {
        let names = ["call-id", "rc-code", "op-status", "transition-magic"]
        let found = try files(with: names, matching: #"\["(\#(names.joined(separator: "|")))"\](?! = )"#)
        #expect(found.map(\.testDescription) == ["CIBReading/Status/RecordedOperation.swift"])
    }
}
