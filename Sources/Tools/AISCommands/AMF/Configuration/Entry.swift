internal import AISServices

/// An error or a warning about a line of amf.conf.
package struct AMFProblem: Error, Equatable, CustomStringConvertible {
    package let line: Int
    package let message: String

    package var description: String { "line \(line): \(message)" }
}

/// A setting (`KEY = VALUE`) or a block (`KEY = NAME { … }`) in amf.conf. It records whether it has been read, so that
/// the remaining entries can be reported.
///
/// - Source: amf.conf(5) in OpenAIS 1.1.4.
final class Entry {
    /// The blocks whose lines are plain values.
    private static let lists: Set<String> = ["saAmfCompCsTypes", "saAmfCompCmdEnv", "safCSIAttr"]
    private static let depthLimit = 16

    let key: String
    let value: String
    let line: Int
    private let isBlock: Bool
    /// The lines of a list block.
    private(set) var items: [String] = []
    private var children: [Entry] = []
    private var isRead = false

    private init(key: String, value: String, line: Int, isBlock: Bool) {
        (self.key, self.value, self.line, self.isBlock) = (key, value, line, isBlock)
    }

    /// Returns a block that contains the whole file.
    static func parse(_ text: String) throws(AMFProblem) -> Entry {
        let root = Entry(key: "the file", value: "", line: 1, isBlock: true)
        var open: [Entry] = []
        for (index, raw) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let (content, parent) = (trimmed(raw), open.last ?? root)
            if content.isEmpty || content.hasPrefix("#") { continue }
            let problem = { AMFProblem(line: index + 1, message: $0) }
            guard !content.utf8.contains(where: { $0 < 0x20 && $0 != 0x09 }) else {
                throw problem("control characters are not allowed")
            }
            if content == "}" {
                guard open.popLast() != nil else { throw problem("this } has no matching {") }
            } else if lists.contains(parent.key) {
                parent.items.append(content)
            } else {
                let isBlock = content.hasSuffix("{")
                let parts = content.dropLast(isBlock ? 1 : 0)
                    .split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(trimmed)
                guard isBlock || parts.count == 2 else {
                    throw problem("expected KEY = VALUE, KEY = NAME { or }, but found \"\(content)\"")
                }
                guard open.count < depthLimit else { throw problem("blocks are nested too deeply") }
                let entry = Entry(
                    key: parts[0], value: parts.count == 2 ? parts[1] : "", line: index + 1, isBlock: isBlock)
                parent.children.append(entry)
                if isBlock { open.append(entry) }
            }
        }
        if let block = open.last { throw block.problem("has no closing }") }
        return root
    }

    private static func trimmed(_ text: Substring) -> String {
        var rest = text.drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return String(rest)
    }

    /// Returns a problem whose message starts with this entry.
    func problem(_ predicate: String) -> AMFProblem {
        AMFProblem(line: line, message: "\(key)\(value.isEmpty ? "" : "=\(value)") \(predicate)")
    }

    /// The entries below this one that have not been read, without their own children.
    var unread: [Entry] { children.flatMap { $0.isRead ? $0.unread : [$0] } }

    func all(_ key: String, areBlocks: Bool) throws(AMFProblem) -> [Entry] {
        let found = children.filter { $0.key == key }
        for entry in found {
            guard entry.isBlock == areBlocks else {
                throw entry.problem(areBlocks ? "must end with {" : "must not be a block")
            }
            entry.isRead = true
        }
        return found
    }

    /// Returns the blocks of one kind, which must have valid and different names.
    func objects(_ key: String, isRequired: Bool = true) throws(AMFProblem) -> [Entry] {
        let found = try all(key, areBlocks: true)
        if found.isEmpty, isRequired { throw problem("must contain a \(key) block") }
        var names = Set<String>()
        for entry in found {
            // The names become parts of resource IDs.
            guard !entry.value.isEmpty, entry.value.allSatisfy(\.isAllowedInName) else {
                throw entry.problem("needs a name that consists of letters, digits, _, - and .")
            }
            guard names.insert(entry.value).inserted else { throw entry.problem("is defined twice") }
        }
        return found
    }

    func list(_ key: String) throws(AMFProblem) -> [String] { try all(key, areBlocks: true).flatMap(\.items) }

    func setting(_ key: String) throws(AMFProblem) -> Entry? {
        let found = try all(key, areBlocks: false)
        guard found.count < 2 else { throw found[1].problem("repeats the setting on line \(found[0].line)") }
        return found.first
    }

    func required(_ key: String) throws(AMFProblem) -> Entry {
        guard let entry = try setting(key), !entry.value.isEmpty else { throw problem("must set \(key)") }
        return entry
    }

    func number(_ key: String, atLeast minimum: UInt32 = 0) throws(AMFProblem) -> Int? {
        guard let entry = try setting(key) else { return nil }
        guard let number = UInt32(entry.value), number >= minimum else {
            throw entry.problem("must be a whole number from \(minimum) to \(UInt32.max)")
        }
        return Int(number)
    }

    func time(_ key: String) throws(AMFProblem) -> Duration? {
        guard let entry = try setting(key) else { return nil }
        guard let time = Duration(amfMilliseconds: entry.value), time > .zero else {
            throw entry.problem("must be a number of milliseconds, from 1 to 30 days")
        }
        return time
    }

    func choice<Value>(_ key: String, _ values: KeyValuePairs<String, Value>) throws(AMFProblem) -> Value? {
        guard let entry = try setting(key) else { return nil }
        guard let match = values.first(where: { $0.key == entry.value }) else {
            throw entry.problem("is not supported; use one of: \(values.map(\.key).joined(separator: ", "))")
        }
        return match.value
    }
}

extension Character {
    var isAllowedInName: Bool { isASCII && (isLetter || isNumber || "_-.".contains(self)) }
}

extension Duration {
    /// Parses a number of milliseconds that is within the limit of the AMF service.
    init?(amfMilliseconds text: some StringProtocol) {
        guard let number = UInt32(text), .milliseconds(number) <= ComponentLimits.duration else { return nil }
        self = .milliseconds(number)
    }
}
