internal import CommandLineSupport
internal import SystemAccess
internal import ToolReports

/// A host on which a setup command runs shell scripts as root: this host, or another one over SSH.
struct ManagedHost {
    /// The host's name, for use in messages.
    let name: String
    /// The SSH destination, or `nil` for this host.
    let login: String?

    /// The scripts share one connection per host, so that SSH asks for a password at most once.
    private static let sshOptions = [
        "ConnectTimeout=10", "ServerAliveInterval=5", "ControlMaster=auto", "ControlPath=/run/lockstep-ssh-%C",
        "ControlPersist=60",
    ].flatMap { ["-o", $0] }

    /// Runs a script that stops at its first failing command, and returns its output, including error output.
    ///
    /// - Parameters:
    ///   - purpose: What the script does, to complete the error message "could not …".
    ///   - input: The script's standard input.
    ///   - advice: What the user can do if the script fails.
    /// - Throws: if the login or the script fails. The message ends with the script's last line of output.
    @discardableResult func run(
        _ script: String, to purpose: String, input: String = "", advice: String? = nil
    ) throws(CommandFailure) -> String {
        let command = "exec 2>&1; set -e; export LC_ALL=C; " + script
        var child = Subprocess("/bin/sh", ["-c", command])
        if let login { child = try sshProcess(to: login, options: Self.sshOptions, command) }
        child.input = input.isEmpty ? .null : .bytes(Array(input.utf8))
        let result: (termination: Subprocess.Termination, output: [UInt8])
        do { result = try child.capture() } catch { throw CommandFailure(.failure, "cannot run \(error)") }
        let output = String(decoding: result.output, as: UTF8.self)
        if result.termination == .exited(0) { return output }
        if let login, result.termination == .exited(255) {
            throw CommandFailure(
                .unavailable, "could not log in to \(name) over SSH",
                advice: "Check the address, and that this works: ssh \(sshDestination(login)) true")
        }
        let reason = output.split(whereSeparator: \.isNewline).last.map { ": \($0)" } ?? ""
        throw CommandFailure(.failure, "could not \(purpose) on \(name)\(reason)", advice: advice)
    }

    /// Throws unless `program`, which is part of the Debian package `package`, is installed.
    func require(_ program: String, from package: String) throws(CommandFailure) {
        guard try run("command -v \(program) || true", to: "look for \(program)").isEmpty else { return }
        throw CommandFailure(
            .notInstalled, "\(package) is not installed on \(name)", advice: "On \(name), run: apt install \(package)")
    }

    /// Replaces a file atomically, keeping its owner and permissions.
    func replaceFile(_ path: String, with text: String) throws(CommandFailure) {
        let (file, new) = (shellWord(path), shellWord(path + ".new"))
        // The size shows whether the connection was lost before all of the text had arrived.
        try run(
            "cp -p \(file) \(new); cat >\(new); [ $(wc -c <\(new)) = \(text.utf8.count) ]; sync \(new); mv \(new) \(file)",
            to: "write \(path)", input: text)
    }
}
