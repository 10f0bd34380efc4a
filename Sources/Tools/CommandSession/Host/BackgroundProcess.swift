package import Glibc
internal import Linux
package import ToolSupport

/// Runs this program as a background process, detached from the terminal.
package enum BackgroundProcess {
    /// The environment variable that marks a process as the background process.
    private static let mark = "LOCKSTEP_IN_BACKGROUND"

    package static func isThisOne(_ environment: [String: String]) -> Bool { environment[mark] != nil }

    /// Returns the secret that the parent process passed to this background process. It is passed in the environment
    /// because other users cannot read it there.
    package static func secret(_ environment: [String: String]) -> String? { environment[mark] }

    /// Runs the command line again as a detached process, and writes its PID to a file.
    ///
    /// - Throws: `.cannotCreate` if the process cannot be started or the file cannot be written; `.failure` if the
    ///   process is already running.
    package static func start(_ commandLine: [String], pidFile: String) throws(CommandFailure) {
        if let text = try? readFile(pidFile), let known = number(in: text), kill(known, 0) == 0 {
            throw CommandFailure(.failure, "already running as process \(known), according to \(pidFile)")
        }
        let child = try start(commandLine, secret: "1")
        do throws(CommandFailure) { try writeFile(pidFile, Array("\(child)\n".utf8), mode: 0o644) } catch {
            kill(child, SIGTERM)
            throw error
        }
    }

    /// Starts a program as a detached process, in a new session.
    ///
    /// - Parameters:
    ///   - program: The path of the executable; by default, this program.
    ///   - input: The file descriptor to use as its standard input.
    ///   - secret: The value that `secret(_:)` returns in the new process.
    package static func start(
        _ commandLine: [String], program: String = "/proc/self/exe", input: Int32? = nil, secret: String? = nil
    ) throws(CommandFailure) -> pid_t {
        var child = Subprocess(program, mode: .detached)
        child.commandLine = commandLine
        (child.input, child.output, child.errorOutput) = (input.map { .descriptor($0) } ?? .null, .null, .null)
        if let secret { setenv(mark, secret, 1) }
        defer { unsetenv(mark) }
        do { return try child.start() } catch {
            throw CommandFailure(.cannotCreate, "cannot start a background process: \(error)")
        }
    }

    /// Parses the contents of a PID file.
    package static func number(in text: [UInt8]) -> pid_t? {
        pid_t(String(decoding: text.filter { $0 > UInt8(ascii: " ") }, as: UTF8.self)).flatMap { $0 > 0 ? $0 : nil }
    }
}
