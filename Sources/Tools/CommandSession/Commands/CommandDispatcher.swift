/// Finds and runs commands by name, so that one command can call another without importing the table of all commands.
package protocol CommandDispatcher: Sendable {
    /// Runs a command given as words, such as `resource move web n2`.
    func run(_ words: [String], in session: Session) throws
    /// Returns the help text of a Pacemaker-compatible tool.
    func help(for command: Command, in session: Session) -> String
}
