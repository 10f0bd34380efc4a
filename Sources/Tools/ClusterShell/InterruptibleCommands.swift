internal import ClusterCommands
internal import ClusterSession
internal import CommandLineSupport
internal import Glibc

/// Whether only Ctrl-C ends a command.
func runsUntilInterrupted(_ words: [String]) -> Bool {
    guard let first = words.first else { return false }
    if eventsCommand.answers(to: first) { return true }
    return statusCommand.answers(to: first)
        && (try? parseArguments(words.dropFirst(), for: statusCommand))?.has("watch") == true
}

/// Runs a command of the interactive shell in a process of its own, so that Ctrl-C ends it, and not the shell with its draft.
func runUntilInterrupted(_ words: [String], _ session: Session) {
    // A handler, for the other process would inherit that the signal is ignored.
    let usual = signal(SIGINT) { _ in }
    defer { signal(SIGINT, usual) }
    let place = session.root.map { ["--root", $0] } ?? []
    if !runShellLine("exec \"$@\"", ["/proc/\(getpid())/exe"] + place + words) { session.console.print() }
}
