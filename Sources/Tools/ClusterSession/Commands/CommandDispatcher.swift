internal import ClusterClient
internal import CommandLineSupport
internal import ToolReports

/// Finds and runs commands by name, so that one command can call another without importing the table of all commands.
package protocol CommandDispatcher: Sendable {
    /// Runs a command given as words, such as `resource move web n2`.
    func run(_ words: [String], in session: Session) throws
    /// Returns the help text of a Pacemaker-compatible tool.
    func help(for command: Command, in session: Session) -> String
}

extension Session {
    /// Runs another command as part of the current one.
    package func run(_ words: [String]) throws { try dispatcher.run(words, in: self) }
}

/// Runs `body`, prints any error, and returns the exit status.
package func report(_ session: Session, _ body: () throws -> Void) -> Int32 {
    do {
        try body()
        return ExitCode.ok.rawValue
    } catch let end as ProgramExit {
        return end.status
    } catch let failure as CommandFailure {
        for line in failure.message.split(separator: "\n", omittingEmptySubsequences: false) {
            session.console.error(String(line))
        }
        if let advice = failure.advice { session.console.hint(advice) }
        return failure.code.rawValue
    } catch {
        session.console.error(String(describing: error))
        return ExitCode.software.rawValue
    }
}

/// Asks for confirmation on a terminal, unless forced. Without a terminal, proceeds without asking.
package func confirm(_ session: Session, _ warning: String) throws {
    guard session.console.isTerminal, !session.options.forces else { return }
    guard session.console.confirms(warning + " Continue?") else { throw CommandFailure(.failure, "nothing was done") }
}
