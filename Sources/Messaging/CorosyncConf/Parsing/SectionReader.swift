internal import Basics

/// Reads typed values from one section, remembers which keys were requested, and reports the rest as unknown.
struct SectionReader {
    private let section: ConfigurationSection
    private let file: String
    private var asked: [String] = []
    private(set) var problems: [ConfigurationProblem] = []

    init(_ section: ConfigurationSection, file: String) {
        self.section = section
        self.file = file
    }

    var line: Int { section.line }

    mutating func text(_ key: String) -> String? { entry(key)?.value }

    /// Returns the line of the last entry with this key, or the section's line if there is none.
    func line(of key: String) -> Int { section.entries.last { $0.key == key }?.line ?? section.line }

    mutating func integer(_ key: String, in range: ClosedRange<Int>) -> Int? {
        guard let entry = entry(key) else { return nil }
        guard let value = Int(entry.value), range.contains(value) else {
            report(
                .error, at: entry.line,
                "\(key) must be a number from \(range.lowerBound) to \(range.upperBound), not '\(entry.value)'")
            return nil
        }
        return value
    }

    /// Reads the integer setting `key`. Returns `nil` if it is missing, invalid or 0, so that the caller applies its
    /// default. (Corosync also treats 0 as "use the default".)
    mutating func integerOrDefault(_ key: String, in range: ClosedRange<Int>) -> Int? {
        if text(key).flatMap({ Int($0) }) == 0 { return nil }
        return integer(key, in: range)
    }

    /// Reads the setting `key` as a duration in milliseconds. Returns `nil` if it is missing, invalid or 0, so that the
    /// caller applies its default. (Corosync also treats 0 as "use the default".)
    mutating func millisecondsOrDefault(_ key: String, in range: ClosedRange<Int> = 1...3_600_000) -> Duration? {
        integerOrDefault(key, in: range).map { .milliseconds($0) }
    }

    /// Reads a duration in milliseconds.
    mutating func milliseconds(_ key: String, in range: ClosedRange<Int> = 1...3_600_000) -> Duration? {
        integer(key, in: range).map { .milliseconds($0) }
    }

    /// Reads a Boolean: `yes`, `on`, `1` or `true`; `no`, `off`, `0` or `false`.
    mutating func flag(_ key: String) -> Bool? {
        guard let entry = entry(key) else { return nil }
        switch entry.value.lowercased() {
        case "yes", "on", "1", "true": return true
        case "no", "off", "0", "false": return false
        default:
            report(.error, at: entry.line, "\(key) must be yes or no, not '\(entry.value)'")
            return nil
        }
    }

    /// Reads a setting whose value must be one of the raw values of the enum `type`. Returns `nil` if the setting is
    /// missing. Any other value is reported as an error and also returns `nil`.
    mutating func choice<Value: RawRepresentable & CaseIterable>(_ key: String, of type: Value.Type) -> Value?
    where Value.RawValue == String {
        value(key, expected: "one of " + Value.allCases.map { $0.rawValue }.joined(separator: ", ")) {
            Value(rawValue: $0)
        }
    }

    /// Reads a setting with its own syntax. If `parse` returns `nil`, reports that the value must be `expected`.
    mutating func value<Value>(_ key: String, expected: String, _ parse: (String) -> Value?) -> Value? {
        guard let entry = entry(key) else { return nil }
        if let value = parse(entry.value) { return value }
        report(.error, at: entry.line, "\(key) must be \(expected), not '\(entry.value)'")
        return nil
    }

    /// Accepts keys that Corosync supports but Lockstep ignores, and warns about each one that is present.
    mutating func ignore(_ keys: [String], because reason: String) {
        for key in keys {
            if let entry = entry(key) { report(.warning, at: entry.line, "\(key) has no effect: \(reason)") }
        }
    }

    /// Marks keys as known without reading them, so that `finish` does not report them as unknown.
    mutating func accept(_ keys: [String]) { asked += keys }

    mutating func report(_ severity: ConfigurationProblem.Severity, at line: Int, _ message: String) {
        problems.append(.init(severity, file: file, line: line, message))
    }

    /// Returns all problems found, adding a warning for each key that was never read and each subsection that is not in
    /// `subsections`. Call this last.
    mutating func finish(subsections: [String] = []) -> [ConfigurationProblem] {
        for entry in section.entries where !asked.contains(entry.key) {
            report(.warning, at: entry.line, unknown("key", entry.key, among: asked))
        }
        for nested in section.sections where !subsections.contains(nested.name) {
            report(.warning, at: nested.line, unknown("section", nested.name, among: subsections))
        }
        return problems
    }

    private func unknown(_ kind: String, _ name: String, among known: [String]) -> String {
        let place = section.name.isEmpty ? "the file" : "section '\(section.name)'"
        let hint = nearest(to: name, among: known).first.map { "; did you mean '\($0)'?" } ?? ""
        return "unknown \(kind) '\(name)' in \(place)\(hint)"
    }

    /// Returns the last entry for a key, as Corosync does, and warns about any earlier ones.
    private mutating func entry(_ key: String) -> ConfigurationSection.Entry? {
        if !asked.contains(key) {
            asked.append(key)
            let all = section.entries.filter { $0.key == key }
            for earlier in all.dropLast() {
                report(.warning, at: earlier.line, "\(key) is set again below; only the last value is used")
            }
        }
        return section.entries.last { $0.key == key }
    }
}
