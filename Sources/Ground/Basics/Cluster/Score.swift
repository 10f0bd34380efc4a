/// A score from -1,000,000 (`-INFINITY`) to 1,000,000 (`INFINITY`). Sums saturate, and `-INFINITY` wins over
/// `INFINITY`.
///
/// - Source: Pacemaker Explained, "Scores".
package struct Score: Hashable, Sendable, Comparable, CustomStringConvertible {
    package static let infinity = Score(1_000_000)
    package static let minusInfinity = Score(-1_000_000)
    package static let zero = Score(0)

    package let value: Int32

    /// Creates a score, clamping `value` to the range from `-INFINITY` to `INFINITY`.
    package init(_ value: some BinaryInteger) {
        self.value = Int32(clamping: max(-1_000_000, min(1_000_000, Int64(clamping: value))))
    }

    /// Parses `INFINITY`, `+INFINITY`, `-INFINITY` or a decimal integer. Returns `nil` for anything else.
    package init?(parsing text: String?) {
        switch text {
        case "INFINITY", "+INFINITY": self = .infinity
        case "-INFINITY": self = .minusInfinity
        default:
            guard let number = text.flatMap({ Int64($0) }) else { return nil }
            self.init(number)
        }
    }

    package var isInfinite: Bool { value == 1_000_000 }
    package var isMinusInfinite: Bool { value == -1_000_000 }

    package static func < (left: Score, right: Score) -> Bool { left.value < right.value }

    package static func + (left: Score, right: Score) -> Score {
        if left.isMinusInfinite || right.isMinusInfinite { return .minusInfinity }
        if left.isInfinite || right.isInfinite { return .infinity }
        return Score(left.value + right.value)
    }

    package static func += (left: inout Score, right: Score) { left = left + right }

    package static prefix func - (score: Score) -> Score { Score(-score.value) }

    /// `INFINITY`, `-INFINITY` or the number, as Pacemaker prints it.
    package var description: String {
        isInfinite ? "INFINITY" : isMinusInfinite ? "-INFINITY" : String(value)
    }
}
