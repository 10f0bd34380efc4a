internal import JSONText

/// Represents arbitrary bytes, such as a section ID, as text that is safe in a URL and on a terminal.
///
/// - Source: RFC 3986, section 2.1.
package enum PercentEncoding {
    package static func encode(_ bytes: [UInt8]) -> String {
        bytes.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-._~:@=,".contains(character))
            return isPlain ? String(character) : "%" + HexText.text([byte]).uppercased()
        }.joined()
    }

    /// Returns `nil` if a `%` is not followed by two hexadecimal digits.
    package static func decode(_ text: some StringProtocol) -> [UInt8]? {
        var bytes: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                bytes.append(byte)
                continue
            }
            guard let escaped = HexText.bytes(String(decoding: rest.prefix(2), as: UTF8.self))?.first else { return nil }
            bytes.append(escaped)
            rest = rest.dropFirst(2)
        }
        return bytes
    }
}
