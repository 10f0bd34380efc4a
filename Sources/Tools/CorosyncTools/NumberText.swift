internal import Basics
internal import Glibc

/// Parses and formats numbers with the C library, so that input means the same as in Corosync's tools.
enum NumberText {
    /// Parses the whole text as a decimal number within a range. Leading blanks and a sign are allowed.
    static func number(_ text: String, in range: ClosedRange<Int64>) -> Int64? {
        guard let (value, isWhole) = signed(text), isWhole, range.contains(value) else { return nil }
        return value
    }

    /// Parses the decimal number at the start of the text, clamping it on overflow. Returns `nil` if there is none.
    /// `isWhole` is true if nothing follows the number.
    static func signed(_ text: String) -> (value: Int64, isWhole: Bool)? {
        read(text) { Int64(strtoll($0, $1, 10)) }
    }

    static func unsigned(_ text: String) -> UInt64? { read(text) { UInt64(strtoull($0, $1, 10)) }?.value }
    static func float(_ text: String) -> Float? { read(text) { strtof($0, $1) }?.value }
    static func double(_ text: String) -> Double? { read(text) { strtod($0, $1) }?.value }

    private static func read<Number>(
        _ text: String,
        _ convert: (UnsafePointer<CChar>, UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>) -> Number
    ) -> (value: Number, isWhole: Bool)? {
        text.withCString { start in
            var end: UnsafeMutablePointer<CChar>?
            errno = 0
            let value = convert(start, &end)
            guard let end, UnsafePointer(end) != start else { return nil }
            return (value, end.pointee == 0 && errno == 0)
        }
    }

    /// Formats a number with six decimal places, like `%f`.
    static func text(_ number: Double) -> String {
        var buffer = [CChar](repeating: 0, count: 512)
        let count = withVaList([number]) { vsnprintf(&buffer, buffer.count, "%f", $0) }
        return String(decoding: buffer.prefix(max(0, Int(count))).map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Formats a number as `0x` and eight hexadecimal digits.
    static func hexadecimal(_ number: UInt32) -> String {
        "0x" + String(number, radix: 16).leftPadded(to: 8, with: "0")
    }
}

/// Escapes unprintable bytes.
///
/// - Deviation: to match the output of Corosync's tools, bytes from 0x80 are sign-extended like a C `char`, as in
///   `\xFFFFFF80`.
func escaped(_ bytes: some Sequence<UInt8>) -> String {
    var text = ""
    for byte in bytes {
        switch byte {
        case UInt8(ascii: "\\"): text += "\\\\"
        case 0x20..<0x7F: text.unicodeScalars.append(Unicode.Scalar(byte))
        default:
            let digits = String(byte, radix: 16, uppercase: true)
            text += "\\x" + (byte < 0x80 ? "" : "FFFFFF") + (digits.count < 2 ? "0" : "") + digits
        }
    }
    return text
}
