internal import Basics
package import ToolSupport

/// Refuses the arguments of a command that a web page, a word processor or a Windows editor has altered.
///
/// The system's shell gives no meaning to curly quotes, no-break spaces and carriage returns. They would become part of a
/// value, and a resource that gets such a value stays down. The error repeats no argument, because one may be a secret.
package func refusePastedArguments(_ words: [String], of command: String, _ session: Session) throws(CommandFailure) {
    // A script has been split by our own rules. An agent stores what a program has printed, and must not fail for that.
    guard !session.isShell, !session.options.forces, session.environment["OCF_RESOURCE_INSTANCE"] == nil else { return }
    let lastClosingQuote = words.lastIndex { $0.unicodeScalars.last?.isCurlyQuote == true } ?? -1
    for (index, word) in words.enumerated() {
        guard let cause = alteration(of: word, isQuoteClosed: index <= lastClosingQuote), !fileExists(word) else {
            continue
        }
        throw .usage(
            "\(command): argument \(index + 1) \(cause)",
            advice: "Nothing was changed. Type it again with plain characters, or use --force to take it as it is.")
    }
}

/// - Parameter isQuoteClosed: Whether this argument or a later one ends with a curly quote.
private func alteration(of word: String, isQuoteClosed: Bool) -> String? {
    if word.hasPrefix("<") { return nil }
    let scalars = word.unicodeScalars
    if scalars.contains(UserText.replacement) { return "is not valid UTF-8" }
    if scalars.last == "\r", !scalars.contains("\n") {
        return "ends with a carriage return, as in a script with Windows line ends (CRLF)"
    }
    let pair = splitPair(word).flatMap { $0.name.utf8.contains(UInt8(ascii: " ")) ? nil : $0 }
    if pair?.name == "description" { return nil }
    let value = (pair?.value ?? word).unicodeScalars
    let starts = [scalars.first, value.first].compactMap(\.self)
    // Words with plain spaces between them are prose, which may have any punctuation inside.
    let inner = scalars.contains(" ") ? [scalars.first, scalars.last].compactMap(\.self) : Array(scalars)
    let suspect =
        starts.first { $0.isTypographicDash || $0.isCurlyQuote && isQuoteClosed }
        ?? pair?.name.unicodeScalars.first(where: \.isTypographicDash)
        ?? inner.first { !$0.isASCII && $0.isBlank }
    return suspect?.lookalikeName.map { "contains \($0)" }
}
