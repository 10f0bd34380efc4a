internal import Basics

/// An XML error and its location.
package struct XMLFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Code: Sendable, Equatable {
        /// The text is not well-formed XML.
        case malformed
        /// The XML does not conform to its schema.
        case invalid
        /// An XPath expression is invalid or does not select elements.
        case expression
        /// The text is larger or deeper than `XMLLimits` allows, or a `WorkBudget` is used up.
        case limitExceeded
    }

    package var code: Code
    /// The error message, without the position.
    package var message: String
    /// The line number, counted from 1, or 0 if unknown.
    package var line: Int
    /// The `id` of the offending element, or of its nearest ancestor that has one.
    package var elementID: String?

    package init(_ code: Code, _ message: String, line: Int = 0, elementID: String? = nil) {
        self.code = code
        self.message = Excerpt.ofMessage(message)
        self.line = line
        self.elementID = elementID
    }

    static func tooDeep(line: Int) -> XMLFailure {
        XMLFailure(.limitExceeded, "elements are nested deeper than \(XMLLimits.depth)", line: line)
    }

    package var description: String {
        (line > 0 ? "line \(line): " : "") + message
            + (elementID.map { " (in element id=\"\(Excerpt.of($0))\")" } ?? "")
    }
}

/// Limits on parsed XML.
package enum XMLLimits {
    /// The maximum size of a document, in bytes.
    package static let documentSize = 256 << 20
    /// The maximum nesting depth of elements.
    package static let depth = 250
    /// The maximum number of attributes per element, and of namespace declarations per document. libxml2 takes
    /// quadratic time in each.
    package static let attributes = 500
    /// The maximum number of start tags, end tags and comments. An element takes much more memory than its text.
    static let tags = 2_000_000
    /// The maximum number of different element and attribute names. libxml2 takes quadratic time in it.
    static let names = 10_000
}
