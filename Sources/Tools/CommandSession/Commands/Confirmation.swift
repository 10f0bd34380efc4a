internal import ToolSupport

/// Asks for confirmation on a terminal, unless forced. Without a terminal, proceeds without asking.
package func confirm(_ session: Session, _ warning: String) throws {
    guard session.asksForConfirmation else { return }
    guard session.console.confirms(trimmed(warning + " Continue?")) else {
        throw CommandFailure(.failure, "nothing was done")
    }
}
