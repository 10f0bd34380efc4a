internal import Glibc

/// Runs a line of the shell whose parameters are `arguments`; true when it ended with status 0.
package func runShellLine(_ line: String, _ arguments: String...) -> Bool { runShellLine(line, arguments) }

package func runShellLine(_ line: String, _ arguments: [String]) -> Bool {
    var child: pid_t = 0
    let words: [UnsafeMutablePointer<CChar>?] = (["/bin/sh", "-c", line, "sh"] + arguments).map { strdup($0) } + [nil]
    defer { for word in words { free(word) } }
    guard posix_spawn(&child, "/bin/sh", nil, nil, words, environ) == 0 else { return false }
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return status == 0
}

/// A text as one word for a shell.
package func shellWord(_ text: String) -> String { "'" + text.replacing("'", with: "'\\''") + "'" }
