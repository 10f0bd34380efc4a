package import CommandLineSupport
package import Glibc
internal import SystemAccess
internal import ToolReports

/// This program, going on without a terminal.
package enum BackgroundProcess {
    /// Tells the new process that it is the one in the background.
    private static let mark = "LOCKSTEP_IN_BACKGROUND"

    package static func isThisOne(_ environment: [String: String]) -> Bool { environment[mark] != nil }

    /// What the process that started this one has told it, where nobody else can read it.
    package static func secret(_ environment: [String: String]) -> String? { environment[mark] }

    /// Starts the same command line again in a session of its own, and leaves the process's number in a file.
    ///
    /// - Throws: `.cannotCreate` when it cannot be started or the file cannot be written, `.failure` when one runs already.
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

    /// Starts a program in a session of its own.
    ///
    /// - Parameters:
    ///   - program: its path; by default this program.
    ///   - input: what it gets as standard input.
    ///   - secret: what `secret(_:)` says there, when it is this program.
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

    /// What a file with the number of a process says.
    package static func number(in text: [UInt8]) -> pid_t? {
        pid_t(String(decoding: text.filter { $0 > UInt8(ascii: " ") }, as: UTF8.self)).flatMap { $0 > 0 ? $0 : nil }
    }
}
