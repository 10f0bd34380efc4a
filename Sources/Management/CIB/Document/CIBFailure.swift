internal import Basics
package import XMLTree

/// An error for an invalid CIB or a rejected change.
package struct CIBFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Code: UInt8, Sendable, Equatable, CaseIterable {
        /// The request is invalid, for example because its XPath is empty or an element does not belong in its section.
        case badRequest = 1
        /// The input is not well-formed XML or exceeds a limit.
        case malformed
        /// The result would violate the schema.
        case schemaViolation
        /// The CIB is not at the version that the request expects.
        case versionConflict
        /// The replacement CIB is older than the current one.
        case olderVersion
        /// The element to change does not exist.
        case notFound
        /// The element to create already exists.
        case alreadyExists
        /// A patch is for another version or does not apply.
        case patchMismatch
        /// The requested schema is unknown, or the CIB cannot be upgraded to it.
        case unknownSchema
        /// The change was applied, but was lost when the cluster merged with a partition that had a newer CIB.
        case superseded
        /// The user's ACLs do not permit the request.
        case forbidden
    }

    package var code: Code
    /// A description of the problem, without its location.
    package var message: String
    /// The line number in the input, starting at 1, or 0 if it is unknown.
    package var line: Int
    /// The `id` of the affected element or of its nearest ancestor that has one.
    package var elementID: String?

    package init(_ code: Code, _ message: String, line: Int = 0, elementID: String? = nil) {
        self.code = code
        self.message = Excerpt.ofMessage(message)
        self.line = line
        self.elementID = elementID
    }

    package init(_ failure: XMLFailure) {
        let code: Code =
            switch failure.code {
            case .malformed, .limitExceeded: .malformed
            case .invalid: .schemaViolation
            case .expression: .badRequest
            }
        self.init(code, failure.message, line: failure.line, elementID: failure.elementID)
    }

    package var description: String {
        (line > 0 ? "line \(line): " : "") + message
            + (elementID.map { " (in element id=\"\(Excerpt.of($0))\")" } ?? "")
    }
}
