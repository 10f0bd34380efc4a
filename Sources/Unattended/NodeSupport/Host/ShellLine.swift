internal import Basics
internal import Linux

/// Runs a shell command line with `arguments` as its positional parameters, and returns whether it exited with status
/// 0.
package func runShellLine(_ line: String, _ arguments: String...) -> Bool { runShellLine(line, arguments) }

package func runShellLine(_ line: String, _ arguments: [String]) -> Bool {
    (try? Subprocess("/bin/sh", ["-c", line, "sh"] + arguments).run()) == .exited(0)
}

/// Quotes text as a single shell word.
package func shellWord(_ text: String) -> String { "'" + text.escaping(["'": "'\\''"]) + "'" }
