internal import Basics

/// An error or warning about a configuration file, with its location.
package struct ConfigurationProblem: Sendable, Equatable, CustomStringConvertible {
    package enum Severity: Sendable, Equatable {
        /// The configuration is unusable. A node refuses to start with it, and a running node keeps its current
        /// settings.
        case error
        /// The line has no effect, or not the effect that it appears to have.
        case warning
    }

    package let severity: Severity
    package let file: String
    /// The one-based line number; 0 if the problem is that something is missing from the file.
    package let line: Int
    package let message: String

    package init(_ severity: Severity, file: String, line: Int, _ message: String) {
        self.severity = severity
        self.file = file
        self.line = line
        self.message = message.shorteningLines(to: 500)
    }

    /// The problem in the format that compilers use: `file:line: error: message`.
    package var description: String {
        let place = line > 0 ? "\(file):\(line)" : file
        return "\(place): \(severity == .error ? "error" : "warning"): \(message)"
    }
}

/// All problems in a configuration file, in line order.
package struct ConfigurationFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let problems: [ConfigurationProblem]

    /// A file of another kind has a problem on every line.
    private static let shownLimit = 50

    package var description: String {
        let shown = problems.filter { problems.count <= Self.shownLimit || $0.severity == .error }.prefix(
            Self.shownLimit)
        let rest = shown.count < problems.count ? ["and \(problems.count - shown.count) more errors and warnings"] : []
        return (shown.map(\.description) + rest).joined(separator: "\n")
    }
}
