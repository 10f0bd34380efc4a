internal import Basics

/// A section of corosync.conf(5), parsed but not yet interpreted.
struct ConfigurationSection {
    struct Entry {
        var key: String
        var value: String
        var line: Int
    }

    var name: String
    /// The number of the line on which the section starts; 0 for the top level of the file.
    var line: Int
    var entries: [Entry] = []
    var sections: [ConfigurationSection] = []

    func sections(named name: String) -> [ConfigurationSection] { sections.filter { $0.name == name } }
}

extension ConfigurationSection {
    /// The maximum nesting depth of sections. The format itself uses three levels.
    static let depthLimit = 8
    /// The maximum number of lines. The largest cluster needs about a tenth.
    static let lineLimit = 20_000

    /// Parses the syntax of corosync.conf(5): `name {`, `}`, `key: value`, and comment lines that start with `#`.
    ///
    /// Syntax errors are appended to `problems`. Parsing continues after an error, so that one pass reports all of
    /// them.
    static func parse(_ text: String, file: String, problems: inout [ConfigurationProblem]) -> ConfigurationSection {
        var open = [ConfigurationSection(name: "", line: 0)]
        var number = 0
        let lines = text.split(maxSplits: lineLimit, omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        guard lines.count <= lineLimit || lines[lineLimit].isEmpty else {
            problems.append(
                .init(.error, file: file, line: 0, "the file has more than the limit of \(lineLimit) lines"))
            return open[0]
        }
        for raw in lines {
            number += 1
            let line = raw.trimmed
            if line.isEmpty || line.hasPrefix("#") { continue }
            guard !CombiningMarks.areExcessive(in: String(line)) else {
                problems.append(.init(.error, file: file, line: number, CombiningMarks.complaint))
                continue
            }
            let parsed = ConfigurationLine(line)
            if let (severity, message) = parsed.encodingProblem(in: line) {
                problems.append(.init(severity, file: file, line: number, message))
            }
            switch parsed {
            case .sectionStart(let name):
                if open.count > depthLimit {
                    problems.append(
                        .init(
                            .error, file: file, line: number, "sections cannot be nested more than \(depthLimit) deep"))
                    return open[0]
                }
                open.append(ConfigurationSection(name: name, line: number))
            case .sectionEnd:
                guard open.count > 1, let closed = open.popLast() else {
                    problems.append(
                        .init(.error, file: file, line: number, "unexpected '}': no section is open"))
                    continue
                }
                open[open.count - 1].sections.append(closed)
            case .entry(let key, let value):
                open[open.count - 1].entries.append(Entry(key: key, value: value, line: number))
            case .malformed:
                // The line may be a mistyped setting of the cluster key.
                let shown = line.firstRange(of: "key").map { line[..<$0.upperBound] + " …" } ?? line
                problems.append(
                    .init(
                        .error, file: file, line: number,
                        "expected 'key: value', 'section {' or '}', found '\(shown.prefix(60))'"))
            }
        }
        while open.count > 1, let unclosed = open.popLast() {
            problems.append(
                .init(.error, file: file, line: unclosed.line, "section '\(unclosed.name)' has no closing '}'"))
            open[open.count - 1].sections.append(unclosed)
        }
        return open[0]
    }
}

/// The syntactic type of one line of corosync.conf(5).
private enum ConfigurationLine {
    case sectionStart(String)
    case sectionEnd
    case entry(key: String, value: String)
    case malformed

    init(_ line: Substring) {
        if line == "}" {
            self = .sectionEnd
        } else if line.hasSuffix("{"), !line.contains(":") {
            let name = line.dropLast().trimmed
            self = name.isEmpty || name.contains(where: \.isWhitespace) ? .malformed : .sectionStart(String(name))
        } else if let colon = line.firstIndex(of: ":") {
            let key = line[..<colon].trimmed
            let value = line[line.index(after: colon)...].trimmed
            // Reject `uidgid { uid: 0 }` on one line, which would otherwise parse as an unknown key.
            let isKey = !key.isEmpty && !key.contains { $0 == "{" || $0 == "}" }
            self = isKey ? .entry(key: String(key), value: String(value)) : .malformed
        } else {
            self = .malformed
        }
    }

    /// Reports invalid UTF-8, and characters that only look like plain ones.
    ///
    /// Only invalid bytes in a name are an error: they are usually the no-break spaces of an indentation, and hide every
    /// setting. A cluster may well be running with anything else.
    func encodingProblem(in line: Substring) -> (ConfigurationProblem.Severity, String)? {
        guard line.utf8.contains(where: { $0 >= 0x80 }) else { return nil }
        let invalid = "bytes that are not valid UTF-8; the encoding may be Windows-1252 or Latin-1"
        let (name, value) =
            switch self {
            case .entry(let key, let value): (key, value)
            case .sectionStart(let name): (name, "")
            case .sectionEnd, .malformed: (String(line), "")
            }
        if name.unicodeScalars.contains(UserText.replacement) { return (.error, "the line has \(invalid)") }
        let causes = (name + value).unicodeScalars.lazy.compactMap {
            $0 == UserText.replacement ? invalid : $0.lookalikeName
        }
        return causes.first.map { (.warning, "the line has \($0)") }
    }
}
