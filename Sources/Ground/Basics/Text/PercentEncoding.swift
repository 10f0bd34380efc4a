/// Represents arbitrary bytes as text that is safe in a URL and on a terminal.
///
/// - Source: RFC 3986, section 2.1.
package enum PercentEncoding {
    /// Encodes everything except the unreserved characters of RFC 3986.
    package static func encode(_ bytes: some Sequence<UInt8>) -> String {
        let digits = Array("0123456789ABCDEF".utf8)
        var output: [UInt8] = []
        for byte in bytes {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "~": output.append(byte)
            default: output += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
            }
        }
        return String(decoding: output, as: UTF8.self)
    }

    /// Returns `nil` if a `%` is not followed by two hexadecimal digits.
    ///
    /// - Parameter plusIsSpace: Whether `+` stands for a space, as it does in a query.
    package static func decode(_ text: some Collection<UInt8>, plusIsSpace: Bool = false) -> [UInt8]? {
        var bytes: [UInt8] = []
        var rest = text[...]
        func nextDigit() -> Int? { rest.popFirst().flatMap { Character(Unicode.Scalar($0)).hexDigitValue } }
        while let byte = rest.popFirst() {
            switch byte {
            case UInt8(ascii: "%"):
                guard let high = nextDigit(), let low = nextDigit() else { return nil }
                bytes.append(UInt8(high << 4 | low))
            case UInt8(ascii: "+") where plusIsSpace: bytes.append(UInt8(ascii: " "))
            default: bytes.append(byte)
            }
        }
        return bytes
    }
}

/// The decoded path segments and query parameters of a request URL, as arbitrary bytes.
package struct URLParts: Sendable {
    package var path: [[UInt8]] = []
    package var query: [(name: [UInt8], value: [UInt8])] = []

    /// Returns `nil` if the text does not begin with `/`, or has an empty segment or an invalid percent escape.
    package init?(_ text: String) {
        guard text.utf8.first == UInt8(ascii: "/") else { return nil }
        let (segments, parameters) = Self.split(Array(text.utf8).dropFirst(), at: "?")
        for segment in segments.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false) {
            guard let decoded = PercentEncoding.decode(segment), !decoded.isEmpty else { return nil }
            path.append(decoded)
        }
        for parameter in parameters.split(separator: UInt8(ascii: "&")) {
            let sides = Self.split(parameter, at: "=")
            guard let name = PercentEncoding.decode(sides.before, plusIsSpace: true),
                let value = PercentEncoding.decode(sides.after, plusIsSpace: true)
            else { return nil }
            query.append((name, value))
        }
    }

    private static func split(
        _ text: ArraySlice<UInt8>, at separator: Unicode.Scalar
    ) -> (before: ArraySlice<UInt8>, after: ArraySlice<UInt8>) {
        let before = text.prefix { $0 != UInt8(ascii: separator) }
        return (before, text.dropFirst(before.count + 1))
    }
}
