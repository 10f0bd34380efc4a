package import Basics

/// Parsers for CIB values. Invalid text yields `nil` or the documented default.
package enum TextValue {
    package static func boolean(_ text: String?) -> Bool? { text.flatMap { Bool(flagText: $0) } }

    package static func isTrue(_ text: String?) -> Bool { boolean(text) ?? false }

    /// Parses a leading integer, skipping whitespace and saturating on overflow. Returns `nil` if there is none.
    package static func leadingInteger(_ text: String?) -> Int64? {
        guard var text else { return nil }
        return text.withUTF8 { bytes in
            var position = 0
            while position < bytes.count, bytes[position] == 32 || (9...13).contains(bytes[position]) { position += 1 }
            var isNegative = false
            if position < bytes.count, bytes[position] == UInt8(ascii: "-") || bytes[position] == UInt8(ascii: "+") {
                isNegative = bytes[position] == UInt8(ascii: "-")
                position += 1
            }
            var value: Int64 = 0
            let firstDigit = position
            while position < bytes.count, (48...57).contains(bytes[position]) {
                let digit = Int64(bytes[position] - 48)
                let (product, overflow) = value.multipliedReportingOverflow(by: 10)
                let (sum, carry) =
                    isNegative
                    ? product.subtractingReportingOverflow(digit) : product.addingReportingOverflow(digit)
                value = overflow || carry ? (isNegative ? .min : .max) : sum
                position += 1
            }
            return position > firstDigit ? value : nil
        }
    }

    /// Parses seconds since the epoch, clamped to about ±30,000 years so that time arithmetic cannot overflow.
    package static func time(_ text: String?) -> Int64? {
        leadingInteger(text).map { max(-farthestTime, min($0, farthestTime)) }
    }

    private static let farthestTime: Int64 = 1_000_000_000_000

    /// Parses an integer and raises it to at least `minimum`. Returns the default if the text has no integer.
    package static func integer(_ text: String?, atLeast minimum: Int = 0, default fallback: Int) -> Int {
        guard let value = leadingInteger(text) else { return fallback }
        return Int(max(Int64(minimum), min(value, Int64(Int32.max))))
    }

    /// Parses a score: `INFINITY`, `-INFINITY`, a number, or a health color. Returns `nil` for anything else.
    package static func score(_ text: String?) -> Score? { score(text, health: HealthScores()) }

    package static func score(_ text: String?, health: HealthScores) -> Score? {
        guard let text else { return nil }
        if let score = Score(parsing: text) { return score }
        switch text.lowercased() {
        case "red": return health.red
        case "yellow": return health.yellow
        case "green": return health.green
        default: return leadingInteger(text).map { Score($0) }
        }
    }

    /// Parses a timeout or delay into milliseconds. Returns `nil` if it is malformed.
    package static func milliseconds(_ text: String?) -> Int64? {
        text.flatMap { Duration(timeText: $0) }?.milliseconds
    }

    /// Parses an interval into milliseconds. Malformed and negative intervals are 0, as in Pacemaker.
    package static func interval(_ text: String?) -> UInt32 {
        UInt32(clamping: text.flatMap { Duration(intervalText: $0) }?.milliseconds ?? 0)
    }

    /// Compares strings in natural order: runs of digits numerically, and letters case-insensitively.
    package static func compareNumerically(_ left: String, _ right: String) -> Int {
        var l = Array(left.utf8)[...]
        var r = Array(right.utf8)[...]
        func isDigit(_ byte: UInt8) -> Bool { (48...57).contains(byte) }
        func number(_ bytes: inout ArraySlice<UInt8>) -> (value: UInt64, length: Int) {
            var value: UInt64 = 0
            var length = 0
            while let byte = bytes.first, isDigit(byte) {
                let (product, overflow) = value.multipliedReportingOverflow(by: 10)
                let (sum, carry) = product.addingReportingOverflow(UInt64(byte - 48))
                value = overflow || carry ? .max : sum
                length += 1
                bytes = bytes.dropFirst()
            }
            return (value, length)
        }
        func lower(_ byte: UInt8) -> UInt8 { (65...90).contains(byte) ? byte + 32 : byte }
        while let a = l.first, let b = r.first {
            if isDigit(a) && isDigit(b) {
                let (first, second) = (number(&l), number(&r))
                if first.value != second.value { return first.value < second.value ? -1 : 1 }
                if first.length != second.length { return first.length < second.length ? -1 : 1 }
            } else {
                if lower(a) != lower(b) { return lower(a) < lower(b) ? -1 : 1 }
                l = l.dropFirst()
                r = r.dropFirst()
            }
        }
        return l.isEmpty ? (r.isEmpty ? 0 : -1) : 1
    }
}

/// The scores that the values `red`, `yellow` and `green` stand for in node health attributes.
package struct HealthScores: Sendable {
    package var red: Score
    package var yellow: Score
    package var green: Score

    package init(red: Score = .zero, yellow: Score = .zero, green: Score = .zero) {
        (self.red, self.yellow, self.green) = (red, yellow, green)
    }
}
