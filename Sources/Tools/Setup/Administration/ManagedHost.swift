internal import CommandSession
internal import CorosyncConf
internal import Linux
internal import ToolSupport

/// A host on which a setup command runs shell scripts as root: this host, or another one over SSH.
struct ManagedHost {
    /// The host's name, for use in messages.
    let name: String
    /// The SSH destination, or `nil` for this host.
    let login: String?
    /// Whether to hide SSH's own messages, while the host is expected to be down.
    var isQuiet = false

    /// The scripts share one connection per host, so that SSH asks for a password at most once.
    private static let sshOptions = [
        "ControlMaster=auto", "ControlPath=/run/lockstep-ssh-%C",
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
        let ssh = login.map { SSHLogin($0, name: name) }
        if let ssh { child = try ssh.process(command, options: Self.sshOptions) }
        child.input = input.isEmpty ? .null : .bytes(Array(input.utf8))
        if isQuiet { child.errorOutput = .null }
        let result: (termination: Subprocess.Termination, output: [UInt8])
        do { result = try child.capture() } catch { throw CommandFailure(.failure, "cannot run \(error)") }
        let output = String(decoding: result.output, as: UTF8.self)
        if result.termination == .exited(0) { return output }
        if let ssh, result.termination == .exited(255) { throw ssh.failure }
        let reason = output.split(whereSeparator: \.isNewline).last.map { ": \($0)" } ?? ""
        throw CommandFailure(.failure, "could not \(purpose) on \(name)\(reason)", advice: advice)
    }

    /// Throws unless `program`, which is part of the Debian package `package`, is installed.
    func require(_ program: String, from package: String) throws(CommandFailure) {
        guard try run("command -v \(program) || true", to: "look for \(program)").isEmpty else { return }
        throw CommandFailure(
            .notInstalled, "\(package) is not installed on \(name)",
            advice: "On \(name), run: \(PackageManager.current.command(installing: package))")
    }

    /// Replaces a file atomically, keeping its owner and permissions.
    func replaceFile(_ path: String, with text: String) throws(CommandFailure) {
        try run(Self.replacement(of: path, with: text), to: "write \(path)", input: text)
    }

    /// Returns the script behind `replaceFile`, which expects `text` on its standard input. A new file is private.
    static func replacement(of path: String, with text: String) -> String {
        let (file, new) = (shellWord(path), shellWord(path + ".new"))
        // The size shows whether the connection was lost before all of the text had arrived.
        return "[ ! -e \(file) ] || cp -p \(file) \(new); (umask 077; cat >\(new)); "
            + "[ $(wc -c <\(new)) = \(text.utf8.count) ]; sync \(new); mv \(new) \(file); sync \"$(dirname \(file))\""
    }
}

extension ManagedHost {
    /// Creates the host of a cluster node.
    init(_ node: ConfiguredNode, isLocal: Bool) {
        self.init(name: node.name, login: isLocal ? nil : SSHLogin(node).destination)
    }

    /// Returns the text of the node's corosync.conf.
    ///
    /// - Throws: if a setting that all nodes must share differs from `local`.
    func corosyncConfiguration(
        matching local: LocalCorosyncConfiguration, _ session: Session
    ) throws(CommandFailure) -> String {
        let file = local.directory.configuration
        let text = try run("cat \(shellWord(file))", to: "read \(file)")
        let shared = SharedConfiguration(local.text, file: file)
        guard let difference = shared.differences(from: SharedConfiguration(text, file: file)).first else {
            return text
        }
        throw CommandFailure(
            .configuration, "\(file) differs on \(name): \(difference)",
            advice: "To copy this node's file to the others, run: \(session.programName) corosync push")
    }
}
