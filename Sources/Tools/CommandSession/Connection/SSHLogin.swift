package import CorosyncConf
package import Linux
package import ToolSupport

/// How to reach another host over SSH. Every command that uses SSH does so through this type.
package struct SSHLogin {
    /// Without these, a host that has died would hold up a command for minutes.
    package static let timeouts = ["-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=5"]

    /// The host's name, for use in messages.
    package let name: String
    /// `USER@HOST`.
    package let destination: String

    /// - Parameter host: `HOST`, for the user root, or `USER@HOST`.
    package init(_ host: String, name: String? = nil) {
        (self.name, destination) = (name ?? host, host.contains("@") ? host : "root@\(host)")
    }

    /// Uses the node's first address if its name does not resolve, which is common for a node that joined with a token.
    package init(_ node: ConfiguredNode, user: String = "root") {
        let address = (try? HostAddress.all(of: node.name)) == nil ? node.addresses.first?.address : nil
        self.init("\(user)@\(address ?? node.name)", name: node.name)
    }

    /// Looks the node up in corosync.conf. Any other name is taken for that of a host.
    package init(node name: String, user: String = "root", _ session: Session) {
        let node = (try? LocalCorosyncConfiguration(session))?.settings.nodes.first { $0.name == name }
        self = node.map { Self($0, user: user) } ?? Self(name.contains("@") ? name : "\(user)@\(name)", name: name)
    }

    /// The error for the exit status 255 of SSH.
    package var failure: CommandFailure {
        CommandFailure(
            .unavailable, "could not log in to \(name) over SSH",
            advice: "Check the address, and that this works: ssh \(destination) true")
    }

    /// Returns the process that runs a command there, without starting it. `options` take precedence over the defaults.
    package func process(_ command: String, options: [String] = []) throws(CommandFailure) -> Subprocess {
        try program("ssh", options + Self.timeouts + [destination, command])
    }

    /// Returns the process that copies a file to the same path there.
    package func process(copying file: String) throws(CommandFailure) -> Subprocess {
        let place = destination.contains(":") ? destination.replacing("@", with: "@[") + "]" : destination
        return try program("scp", Self.timeouts + ["-pq", file, "\(place):\(file)"])
    }

    private func program(_ program: String, _ arguments: [String]) throws(CommandFailure) -> Subprocess {
        guard !name.hasPrefix("-"), !destination.hasPrefix("-"),
            !destination.contains(where: { $0.isWhitespace || $0 == "'" })
        else { throw .usage("\"\(name)\" is not a valid host name") }
        var process = Subprocess(program, arguments)
        process.searchesPath = true
        return process
    }

    /// Runs a command there, and returns its output. Its errors and the prompts of SSH go to this terminal.
    ///
    /// - Parameters:
    ///   - mayPrompt: If `false`, the call fails quietly unless the login succeeds at once.
    ///   - input: A line for the command's standard input. It does not appear in any process's arguments.
    @discardableResult package func run(_ command: String, mayPrompt: Bool = true, input: String? = nil)
        throws(CommandFailure) -> String
    {
        var ssh = try process(
            command, options: mayPrompt ? [] : ["-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=3"])
        if let input { ssh.input = .bytes(Array("\(input)\n".utf8)) }
        if !mayPrompt { (ssh.input, ssh.errorOutput) = (.null, .null) }
        let result: (termination: Subprocess.Termination, output: [UInt8])
        do { result = try ssh.capture() } catch { throw CommandFailure(.failure, "cannot run \(error)") }
        if result.termination == .exited(0) { return String(decoding: result.output, as: UTF8.self) }
        throw result.termination == .exited(255)
            ? failure : CommandFailure(.failure, "\"\(command)\" failed on \(name)")
    }

    /// Runs a command on each node, even if it fails on some.
    ///
    /// - Throws: One error that names all failures.
    package static func run(_ command: String, on nodes: [String], _ session: Session) throws(CommandFailure) {
        var failures: [CommandFailure] = []
        for node in nodes {
            do { try Self(node: node, session).run(command) } catch { failures.append(error) }
        }
        guard let first = failures.first else { return }
        throw CommandFailure(
            first.code, failures.map(\.message).joined(separator: "; "), advice: failures.compactMap(\.advice).first)
    }
}
