internal import ArgumentParser

/// The command line of `lockstepd`.
package struct DaemonOptions: Sendable, Equatable {
    package enum Mode: Sendable, Equatable {
        case run
        /// `--check`: validate the configuration and report the result.
        case check
        case version
        /// Print this text, which is the help or a shell completion script.
        case help(String)
        /// Run as the scheduler worker. Only the daemon itself uses this mode.
        case schedulerWorker
        /// Run health checks. Only the daemon itself uses this mode.
        case checkWorker
    }

    package var mode = Mode.run
    /// The directory that contains all of the node's files (`--root`), or `nil` for the system directories.
    package var root: String?
    /// The name of the configured node to run as (`--node`), or `nil` to identify it by the host's addresses or name.
    package var node: String?
    /// The path of corosync.conf (`--config`), or `nil` for the default.
    package var configuration: String?
    /// Whether to serve Corosync and Pacemaker clients (`--corosync-ipc`, `--no-corosync-ipc`). With `nil`, they are
    /// served unless `--root` is given.
    package var servesClients: Bool?
    var worker = WorkerFiles()

    package init() {}

    /// Parses the arguments, which exclude the program name.
    ///
    /// - Throws: `DaemonFailure` with the status `usage` if they are invalid.
    package init(_ arguments: [String]) throws(DaemonFailure) {
        // The worker is not a subcommand, because the help would then offer subcommands to administrators.
        if arguments.first == Self.schedulerWorkerArgument, arguments.dropFirst().allSatisfy({ $0.hasPrefix("/") }),
            arguments.count <= 4
        {
            mode = .schedulerWorker
            worker = WorkerFiles(arguments: arguments.dropFirst())
            return
        }
        if arguments == [Self.checkWorkerArgument] {
            mode = .checkWorker
            return
        }
        do {
            // ArgumentParser would take the next argument as the value of `--root=`.
            if let empty = arguments.first(where: ["--root=", "--node=", "--config="].contains) {
                throw ValidationError("option \(empty.dropLast()) needs a value")
            }
            let command = try DaemonCommand.parse(arguments)
            (root, node, configuration) = (command.root, command.node, command.config)
            servesClients = command.corosyncIPC
            mode = command.query.map { $0 == .check ? .check : .version } ?? .run
        } catch {
            guard DaemonCommand.exitCode(for: error).isSuccess else {
                throw DaemonFailure(.usage, "\(DaemonCommand.message(for: error))\nFor help, run: lockstepd --help")
            }
            mode = .help(DaemonCommand.fullMessage(for: error))
        }
    }

    /// The argument that makes the program a scheduler worker.
    package static let schedulerWorkerArgument = "scheduler-worker"
    /// The argument that makes the program a check worker.
    static let checkWorkerArgument = "check-worker"
}

/// The options and the help of `lockstepd`. The manual page and the reference are generated from this help.
private struct DaemonCommand: ParsableCommand {
    enum Query: EnumerableFlag {
        case check, version

        static func name(for value: Query) -> NameSpecification { [.customShort(value == .check ? "t" : "v"), .long] }

        static func help(for value: Query) -> ArgumentHelp? {
            switch value {
            case .check: "Check the configuration, key and node name, report any problems, and exit."
            case .version: "Show the version and exit."
            }
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "lockstepd",
        abstract: "Runs one cluster node: messaging, resource management and fencing.",
        usage: "lockstepd [options]",
        discussion: """
            Signals: TERM or INT stops or moves all resources and then leaves the cluster. A second signal exits \
            immediately; the other nodes then fence this node if it was running resources. HUP reloads the \
            configuration and reopens the log file.

            Exit status: 0 after a clean shutdown, 64 for a usage error, 66 or 78 for a missing or invalid \
            configuration (78 also if another host is running as this node), \
            69 if an address is in use or another lockstepd is running for this node, 71 for an \
            operating system error, 100 if this node was fenced (a service manager should not restart it), 1 for \
            any other failure.
            """)

    @Option(
        name: .shortAndLong, parsing: .unconditional,
        help: ArgumentHelp(
            """
            Keep this node's files under this directory: etc/corosync.conf, etc/authkey, var/lib/lockstep, \
            var/log/lockstep.log and run/lockstep.sock. The default is the system directories (/etc/corosync, \
            /var/lib/lockstep, /var/log/lockstep, /run/lockstep).
            """, valueName: "dir"))
    var root: String?

    @Option(
        name: .shortAndLong, parsing: .unconditional,
        help: ArgumentHelp(
            "Run as this node of the configuration. By default, the node is identified by the host's addresses or name.",
            valueName: "name"))
    var node: String?

    @Option(
        name: .shortAndLong, parsing: .unconditional,
        help: ArgumentHelp("Read this corosync.conf(5) instead of the default.", valueName: "file"))
    var config: String?

    @Flag(
        name: .customLong("corosync-ipc"), inversion: .prefixedNo, exclusivity: .chooseLast,
        help: """
            Serve Corosync clients (libcpg, libquorum, libcmap) and Pacemaker clients (crm_mon, cibadmin, libcib). \
            The sockets belong to the network namespace, so this is off by default if a root directory is given. \
            Lockstep's own corosync-* tools can still reach the node if you set LOCKSTEP_ROOT to that directory.
            """)
    var corosyncIPC: Bool?

    @Flag(name: .shortAndLong, help: "Ignored: lockstepd always runs in the foreground.")
    var foreground = false

    @Flag(exclusivity: .chooseLast)
    var query: Query?

    func validate() throws {
        for (name, value) in [("--root", root), ("--node", node), ("--config", config)] where value == "" {
            throw ValidationError("option \(name) needs a value")
        }
    }
}
