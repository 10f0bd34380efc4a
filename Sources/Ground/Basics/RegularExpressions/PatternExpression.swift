internal import Glibc

/// A POSIX extended regular expression with capture groups, for patterns that a user gives to a tool.
///
/// The C library evaluates it without time or memory limits, so only tools may use it. The daemon
/// and the scheduler use `BoundedPattern`.
///
/// - Source: regex(7).
package struct PatternExpression: ~Copyable {
    private var compiled = regex_t()

    /// Compiles an expression. Returns `nil` if it is invalid.
    package init?(_ text: String) {
        guard regcomp(&compiled, text, REG_EXTENDED) == 0 else { return nil }
    }

    deinit {
        var copy = compiled
        regfree(&copy)
    }

    /// Returns the whole match followed by the groups, or `nil` if there is no match. Unmatched groups are empty.
    package func captures(in text: String) -> [String]? {
        var matches = [regmatch_t](repeating: regmatch_t(), count: compiled.re_nsub + 1)
        var expression = compiled
        guard regexec(&expression, text, matches.count, &matches, 0) == 0 else { return nil }
        let bytes = Array(text.utf8)
        return matches.map { match in
            let (start, end) = (Int(match.rm_so), Int(match.rm_eo))
            guard start >= 0, end > start, end <= bytes.count else { return "" }
            return String(decoding: bytes[start..<end], as: UTF8.self)
        }
    }
}
