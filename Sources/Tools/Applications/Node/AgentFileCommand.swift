internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport

/// `__file ACTION PATH`: makes `PinnedPath` available to the agents that are shell scripts.
///
/// - `read` prints a small file, unless another user could have written it.
/// - `write` replaces the file with the standard input, and `remove` removes it.
/// - `append` runs the command that follows the path, with its output appended to the file.
let agentFileCommand = Command("__file", "Use a file for an agent") { session, arguments in
    let path = arguments.word(1) ?? ""
    do {
        switch arguments.word(0) {
        case "read":
            guard let file = try? PinnedPath.lookUp(path), file.isProtected, file.type == S_IFREG else { return }
            session.console.write(String(decoding: try file.open().read(upTo: 4096), as: UTF8.self))
        case "write":
            let content = try File.input("-").readAll()
            try PinnedPath.withEntry(path) {
                try File.replace($0, with: content, permissions: .exactly(0o640), isDurable: false)
            }
        case "remove": try PinnedPath.withEntry(path) { unlink($0) }
        case "append":
            let file = try PinnedPath.lookUp(path, creating: .file).open(flags: O_WRONLY | O_APPEND)
            for stream in [STDOUT_FILENO, STDERR_FILENO] { dup2(file.descriptor, stream) }
            signal(SIGPIPE, SIG_DFL)
            throw Subprocess.execute(arguments.word(2) ?? "", Array(arguments.words.dropFirst(3)))
        default: throw CommandFailure.usage("expected read, write, remove or append")
        }
    } catch { throw failing(session, (error as? CommandFailure)?.message ?? "\(error)") }
}.runningProgram(at: 0)
