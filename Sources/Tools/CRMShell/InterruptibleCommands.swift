internal import AISCommands
internal import CRMCommands
internal import CommandSession
internal import Glibc
internal import ToolSupport

/// Returns whether the command runs until it is interrupted with Ctrl-C.
func runsUntilInterrupted(_ words: [String]) -> Bool {
    guard let first = words.first else { return false }
    if eventsCommand.answers(to: first) || lockCommand.answers(to: first) { return true }
    return statusCommand.answers(to: first)
        && (try? parseArguments(words.dropFirst(), for: statusCommand))?.has("watch") == true
}

/// Runs an interactive command in a child process, so that Ctrl-C does not kill the shell and lose its pending changes.
func runUntilInterrupted(_ words: [String], _ session: Session) {
    // Use an empty handler instead of SIG_IGN, which the child would inherit.
    let usual = signal(SIGINT) { _ in }
    defer { signal(SIGINT, usual) }
    let place = session.root.map { ["--root", $0] } ?? []
    if !runShellLine("exec \"$@\"", ["/proc/\(getpid())/exe"] + place + words) { session.console.print() }
}
