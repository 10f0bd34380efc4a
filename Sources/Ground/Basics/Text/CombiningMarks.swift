/// The limit on Unicode combining marks in untrusted text.
///
/// Swift normalizes a string to compare or hash it, which takes quadratic time in the length of a run of marks. No language needs a
/// long run, so every parser of untrusted text refuses one.
///
/// - Source: Unicode Standard Annex 15, "Stream-Safe Text Format".
package enum CombiningMarks {
    package static let limit = 30
    package static let complaint = "a string has more than the limit of \(limit) combining marks in a row"

    /// Returns whether the text contains more than `limit` combining marks in a row.
    ///
    /// - Complexity: linear in the length of the text.
    package static func areExcessive(in text: String) -> Bool {
        if text.utf8.count <= 2 * limit || text.utf8Span.isKnownASCII { return false }
        var run = 0
        for scalar in text.unicodeScalars {
            run = isMark(scalar) ? run + 1 : 0
            if run > limit { return true }
        }
        return false
    }

    private static func isMark(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.value < 0x300 { return false }
        // These three Tibetan vowels are not marks themselves, but decompose into marks.
        return scalar.properties.canonicalCombiningClass != .notReordered
            || [0xF73, 0xF75, 0xF81].contains(scalar.value)
    }
}
