package import CRMSyntax
package import ToolSupport
internal import XMLTree

/// The statements of a file in crmsh syntax, and the lines that could not be parsed.
package struct StatementFile {
    package private(set) var statements: [LoadedStatement] = []
    /// In file order, each with the words of its statement.
    package private(set) var failures: [(line: Int, words: [String], failure: CommandFailure)] = []

    /// - Parameter resolve: Completes the agent name of each statement.
    package init(_ text: String, resolve: (inout ConfigurationStatement) throws(CommandFailure) -> Void) {
        let (lines, rest) = splitCompleteLines(text)
        for (line, words, comments) in lines where words != ["configure"] && words != ["commit"] {
            do throws(CommandFailure) {
                var statement = try parseStatement(words)
                if !comments.isEmpty { statement.element.comments = comments }
                try resolve(&statement)
                statements.append(LoadedStatement(line: line, statement: statement))
            } catch {
                failures.append((line, words, error))
            }
        }
        if let rest { failures.append((rest.line, [], rest.failure)) }
    }
}
