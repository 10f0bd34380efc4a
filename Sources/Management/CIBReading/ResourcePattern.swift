internal import Basics

/// The `rsc-pattern` of a location constraint. It matches resource IDs by regular expression, and a leading `!` inverts
/// the match.
package struct ResourcePattern: Sendable {
    private let expression: BoundedPattern
    private let isInverted: Bool

    /// Compiles an `rsc-pattern`. Returns `nil` if the text is not a valid regular expression.
    package init?(_ text: String) {
        isInverted = text.hasPrefix("!")
        let body = isInverted ? String(text.dropFirst()) : text
        guard let expression = try? BoundedPattern(body, isForCaptures: true) else { return nil }
        self.expression = expression
    }

    /// Matches a resource ID against the pattern. Returns the submatches (`%0` to `%9` in rules), or `nil` if it does
    /// not match.
    package func captures(in id: String) -> [String]? {
        let captures = expression.captures(in: id)
        if isInverted { return captures == nil ? [] : nil }
        return captures
    }
}
