package import CRMSyntax
package import ToolSupport
internal import XMLTree

/// The statements of a file in crmsh syntax, and the lines that could not be parsed.
package struct StatementFile {
    package private(set) var statements: [LoadedStatement] = []
    /// In file order, each with the words of its statement. Reading stops after `SyntaxLimits.errors` of them.
    package private(set) var failures: [(line: Int, words: [String], failure: CommandFailure)] = []
    /// `nil` unless the file was exported.
    private(set) var heading: ExportHeading?

    /// - Parameter resolve: Completes the agent name of each statement.
    package init(_ text: String, resolve: (inout ConfigurationStatement) throws(CommandFailure) -> Void) {
        var splits = LineSplitter.statements(in: text)
        heading = splits.lazy.flatMap(\.comments).compactMap(ExportHeading.init).first
        do { try heading?.requireReadable() } catch {
            failures = [(1, [], error)]
            return
        }
        if heading?.isOfFirstFormat == true { splits = LineSplitter.statements(in: text, from: .firstFormatExport) }
        for split in splits where failures.count < SyntaxLimits.errors {
            do throws(CommandFailure) {
                if let failure = split.failure { throw failure }
                if split.words == ["configure"] || split.words == ["commit"] { continue }
                var statement = try parseStatement(split.words)
                if !split.comments.isEmpty { statement.element.comments = split.comments }
                try resolve(&statement)
                statements.append(LoadedStatement(line: split.line, statement: statement))
            } catch {
                failures.append((split.line, split.words, error))
            }
        }
    }
}
