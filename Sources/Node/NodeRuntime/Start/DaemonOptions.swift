/// The command line of `lockstepd`.
package struct DaemonOptions: Sendable, Equatable {
    package enum Mode: Sendable, Equatable {
        case run
        /// `--check`: validate the configuration and report the result.
        case check
        case version
        case help
        /// Run as the scheduler worker. Only the daemon itself uses this mode.
        case schedulerWorker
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
    /// The directory in which the scheduler worker saves its inputs, or `nil` to save none.
    package var inputDirectory: String?

    package init() {}

    /// Parses the arguments, which exclude the program name.
    package init(_ arguments: [String]) throws(DaemonFailure) {
        if arguments.first == Self.schedulerWorkerArgument, arguments.dropFirst().allSatisfy({ $0.hasPrefix("/") }),
            arguments.count <= 2
        {
            mode = .schedulerWorker
            inputDirectory = arguments.dropFirst().first
            return
        }
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let inlineValue = parts.count == 2 && argument.hasPrefix("--") ? String(parts[1]) : nil
            func value() throws(DaemonFailure) -> String {
                guard let value = inlineValue ?? rest.popFirst(), !value.isEmpty else {
                    throw DaemonFailure(.usage, "option \(parts[0]) needs a value; see lockstepd --help")
                }
                return value
            }
            // Options that take a value are matched as `--name=`, so that `--flag=value` is rejected.
            switch inlineValue == nil ? argument : parts[0] + "=" {
            case "--root", "--root=", "-r": root = try value()
            case "--node", "--node=", "-n": node = try value()
            case "--config", "--config=", "-c": configuration = try value()
            case "--corosync-ipc": servesClients = true
            case "--no-corosync-ipc": servesClients = false
            case "--foreground", "-f": break
            case "--check", "-t": mode = .check
            case "--version", "-v": mode = .version
            case "--help", "-h": mode = .help
            default: throw DaemonFailure(.usage, "unknown argument '\(argument)'; see lockstepd --help")
            }
        }
    }

    /// The argument that makes the program a scheduler worker.
    package static let schedulerWorkerArgument = "scheduler-worker"

    package static let helpText = """
        Usage: lockstepd [--root DIR] [--node NAME] [--config FILE] [--corosync-ipc]
                         [--check]

        Runs one cluster node: messaging, membership, resource management and fencing.

          -r, --root DIR     Keep this node's files under DIR: etc/corosync.conf,
                             etc/authkey, var/lib/lockstep, var/log/lockstep.log and
                             run/lockstep.sock. The default is the system directories
                             (/etc/corosync, /var/lib/lockstep, /var/log/lockstep,
                             /run/lockstep).
          -n, --node NAME    Run as this node of the configuration. By default, the
                             node is identified by the host's addresses or name.
          -c, --config FILE  Read this corosync.conf(5) instead of the default.
          --corosync-ipc     Serve Corosync clients (libcpg, libquorum, libcmap) and
                             Pacemaker clients (crm_mon, cibadmin, libcib). Disable
                             this with --no-corosync-ipc. The sockets belong to the
                             network namespace, not to DIR, so --root turns this off
                             by default. Lockstep's own corosync-* tools can still
                             reach the node if you set LOCKSTEP_ROOT=DIR.
          -f, --foreground   Ignored: lockstepd always runs in the foreground.
          -t, --check        Check the configuration, key and node name, report any
                             problems, and exit.
          -v, --version      Show the version and exit.
          -h, --help         Show this help and exit.

        Signals: TERM or INT stops or moves all resources and then leaves the cluster.
        A second signal exits immediately; the other nodes then fence this node if it
        was running resources. HUP reloads the configuration and reopens the log file.

        Exit status: 0 after a clean shutdown, 64 for a usage error, 66 or 78 for a
        missing or invalid configuration, 69 if an address is in use or another
        lockstepd is running for this node, 71 for an operating system error, 100 if
        this node was fenced (a service manager should not restart it), 1 for any other
        failure.
        """
}
