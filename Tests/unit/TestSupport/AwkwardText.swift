/// Returns a short text of the characters that escaping gets wrong, such as CR LF, or a quote before a combining mark.
///
/// - Parameter below: Returns a random number below its argument.
package func awkwardText(_ below: (Int) -> Int) -> String {
    let pieces = [
        "'", "\"", "\\", "\r", "\n", "\r\n", "\u{301}", "\u{200d}", "\u{600}", " ", "\t", "\u{a0}", "$", "`", "n", "é",
        ":",
        "=", "#", "*",
    ]
    return (0..<below(9)).map { _ in pieces[below(pieces.count)] }.joined()
}
