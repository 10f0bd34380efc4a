internal import AccessControl

/// Returns as much of a word as an error message may repeat: the start of its first line, without the value of
/// `NAME=VALUE` or the inside of a URL, because either may be a password.
package func excerpt(_ word: String) -> String {
    var shown = ""
    for scalar in word.unicodeScalars.prefix(64) {
        if scalar.isLineEnd || shown.utf8.last == UInt8(ascii: "=") || shown.hasSuffix("://") { break }
        shown.unicodeScalars.append(scalar)
    }
    return shown.utf8.count == word.utf8.count ? word : shown + "…"
}

/// Names a word of a statement, such as `"prams" (word 4)`.
///
/// A word that follows a password may be the rest of it, if the quotes were forgotten. It gets only its number.
func place(ofWord index: Int, in words: [String]) -> String {
    let earlier = words[..<index]
    // The first two words are the keyword and the ID.
    var names = earlier.dropFirst(2).suffix(1)
    if let pair = earlier.lastIndex(where: { $0.utf8.contains(UInt8(ascii: "=")) }) {
        // The name is a word of its own in "passwd = x".
        names += earlier[...pair].suffix(earlier[pair].hasPrefix("=") ? 2 : 1)
    }
    let isSecret = earlier.contains("secret") || names.contains { SecretValues.isSensitive(excerpt($0)) }
    return isSecret ? "word \(index + 1)" : "\"\(excerpt(words[index]))\" (word \(index + 1))"
}
