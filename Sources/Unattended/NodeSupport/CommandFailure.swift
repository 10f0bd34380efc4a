package import Basics
package import CIB

/// A command error: a message, optional advice, and the exit status.
package struct CommandFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package var code: ExitCode
    /// One sentence without a final period, optionally followed by more lines.
    package var message: String
    /// What the user can do about the error, if known.
    package var advice: String?
    /// crmsh's message for the same error, if programs are known to test for it.
    package private(set) var crmshMessage: String?

    package init(_ code: ExitCode, _ message: String, advice: String? = nil) {
        self.code = code
        self.message = message
        self.advice = advice
    }

    /// Returns a copy of this error with the given `crmshMessage`.
    package func inCrmsh(_ message: String) -> CommandFailure {
        var copy = self
        copy.crmshMessage = message
        return copy
    }

    /// Returns an error for an invalid command line.
    package static func usage(_ message: String, advice: String? = nil) -> CommandFailure {
        CommandFailure(.usage, message, advice: advice)
    }

    package static func noSuchObject(_ message: String, advice: String? = nil) -> CommandFailure {
        CommandFailure(.noSuchObject, message, advice: advice)
    }

    package init(_ failure: CIBFailure) {
        let code: ExitCode =
            switch failure.code {
            case .badRequest: .usage
            case .malformed, .schemaViolation, .unknownSchema: .dataError
            case .versionConflict, .olderVersion, .patchMismatch: .outdated
            case .notFound: .noSuchObject
            case .alreadyExists: .exists
            case .superseded: .temporaryFailure
            case .forbidden: .insufficientPrivileges
            }
        self.init(code, failure.description)
    }

    package init(_ refusal: NewerFormat) { self.init(.configuration, refusal.description) }

    package var description: String { message + (advice.map { "\n" + $0 } ?? "") }
}
