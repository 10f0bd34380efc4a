internal import ToolSupport

/// A cursor over the words of one configuration statement.
struct WordReader {
    let words: [String]
    private(set) var position = 0
    private let end: Int
    /// The prefix for error messages: the statement's keyword, followed by its ID once that is parsed.
    var subject: String
    var warnings: [String] = []

    init(_ words: [String], subject: String = "") {
        self.words = words
        self.subject = subject
        end = words.count
    }

    var isAtEnd: Bool { position >= end }
    var remaining: Int { end - position }

    /// The next word, without consuming it.
    var next: String? { isAtEnd ? nil : words[position] }

    /// The word after the next one.
    var afterNext: String? { remaining > 1 ? words[position + 1] : nil }

    mutating func take() -> String? {
        guard let word = next else { return nil }
        position += 1
        return word
    }

    /// Consumes the next word, or throws an error that names what was expected.
    mutating func take(_ expected: String) throws(CommandFailure) -> String {
        guard let word = take() else { throw failure("unexpected end of line", expected: expected) }
        return word
    }

    /// Consumes the next word if it is this keyword, ignoring case.
    mutating func take(keyword: String) -> Bool {
        guard let word = next, word.lowercased() == keyword else { return false }
        position += 1
        return true
    }

    /// Consumes the next word if it is `name=value` with one of these names, ignoring case and a leading `$`.
    mutating func take(attribute names: String...) -> (name: String, value: String)? {
        guard let word = next, let (name, value) = splitPair(word) else { return nil }
        let plain = (name.hasPrefix("$") ? String(name.dropFirst()) : name).lowercased()
        guard names.contains(plain) else { return nil }
        position += 1
        return (plain, value)
    }

    /// Consumes and returns all remaining words.
    mutating func takeRest() -> [String] {
        defer { position = end }
        return Array(words[position..<end])
    }

    /// Returns a syntax error located at the next word.
    func failure(_ message: String, expected: String? = nil, advice: String? = nil) -> CommandFailure {
        let location = isAtEnd ? "" : " at " + place(ofWord: position, in: words)
        return CommandFailure(
            .usage, "\(subject): \(message)\(location)" + (expected.map { ", expected \($0)" } ?? ""), advice: advice)
    }

    /// Throws if any words remain.
    func requireEnd(expected: String) throws(CommandFailure) {
        if !isAtEnd { throw failure("unexpected word", expected: expected) }
    }
}
