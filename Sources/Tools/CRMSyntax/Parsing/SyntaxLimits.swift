internal import CIB

/// The limits on text in crm syntax. The XML of an `xml` statement has the limits of the CIB.
package enum SyntaxLimits {
    /// The maximum size of a text in bytes.
    package static let textSize = CIBLimits.size
    /// The maximum number of lines in a text.
    static let textLines = 1_000_000
    /// The maximum number of words in a text. A comment counts as one.
    static let textWords = 1_000_000
    /// The maximum size in bytes of the words of one statement, and of one comment.
    static let statementSize = 8 << 20
    /// The maximum number of words in one statement.
    static let statementWords = 100_000
    /// The maximum number of expressions in one rule. Checking a rule against the schema takes quadratic time in it.
    static let ruleTerms = 1_000
    /// The maximum number of settings in one clause of a bundle, which become the attributes of one element.
    static let bundleSettings = 500
    /// The maximum number of levels that one `fencing_topology` statement gives to all nodes together.
    static let fencingLevels = 100_000
    /// The number of faulty statements after which the rest of a file is not checked. Each costs a pass over the
    /// whole configuration.
    package static let errors = 100
}
