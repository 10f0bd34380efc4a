internal import SystemAccess

/// Runs a line of the shell whose parameters are `arguments`; true when it ended with status 0.
package func runShellLine(_ line: String, _ arguments: String...) -> Bool { runShellLine(line, arguments) }

package func runShellLine(_ line: String, _ arguments: [String]) -> Bool {
    (try? Subprocess("/bin/sh", ["-c", line, "sh"] + arguments).run()) == .exited(0)
}

/// A text as one word for a shell.
package func shellWord(_ text: String) -> String { "'" + text.replacing("'", with: "'\\''") + "'" }
