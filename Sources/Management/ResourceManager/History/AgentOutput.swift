internal import AccessControl
import Agents
import Executor

/// The output of an agent during an operation, prepared for the node's log.
///
/// Standard error is always included, and standard output only if the operation had an unexpected result.
struct AgentOutput {
    private static let lineLimit = 50
    private static let lengthLimit = 500

    let result: OperationResult
    let secrets: SecretValues

    /// The log lines, each labeled with the resource and the operation.
    var lines: [String] {
        var words = Self.lines(result.errorOutput)
        if result.judgement.isUnexpected { words = Self.lines(secrets.masking(result.output)) + words }
        let rest = words.count - Self.lineLimit
        let texts = words.prefix(Self.lineLimit).map { line in
            PrintedLine(operation: "\(result.request.key)", text: String(line.prefix(Self.lengthLimit))).description
        }
        return rest > 0 ? texts + ["\(result.request.key) printed \(rest) more lines"] : texts
    }

    private static func lines(_ text: String) -> [Substring] {
        text.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
    }
}
