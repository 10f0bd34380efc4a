/// Keeps error messages short, whatever the size of the input that they quote.
package enum Excerpt {
    /// The most Unicode scalars that a message keeps before and after a cut.
    private static let messagePart = 300

    /// Returns the start of the first line of a text, followed by `...` if there is more.
    package static func of(_ text: some StringProtocol, length: Int = 120) -> String {
        let start = String(String.UnicodeScalarView(text.unicodeScalars.prefix(length).prefix { !isLineEnd($0) }))
        return start.utf8.count == text.utf8.count ? start : start + "..."
    }

    /// Returns a message as one line of limited length. The middle is cut out, because the start names the place and
    /// the end gives the reason.
    package static func ofMessage(_ message: String) -> String {
        let scalars = message.unicodeScalars
        guard message.utf8.count > 2 * messagePart || scalars.contains(where: isLineEnd) else { return message }
        let start = scalars.prefix(messagePart).prefix { !isLineEnd($0) }
        let end = scalars[start.endIndex...].reversed().prefix(messagePart).prefix { !isLineEnd($0) }.reversed()
        let parts = [String(start), String(String.UnicodeScalarView(end))]
        return parts[0].utf8.count + parts[1].utf8.count == message.utf8.count ? message : parts[0] + "..." + parts[1]
    }

    private static func isLineEnd(_ scalar: Unicode.Scalar) -> Bool { scalar == "\n" || scalar == "\r" }
}
