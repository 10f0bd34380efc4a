internal import ClusterConfiguration
internal import ClusterTypes
internal import Glibc
internal import SystemAccess
internal import WitnessAccess

/// A mistake on the command line.
struct UsageFailure: Error, CustomStringConvertible {
    let description: String
    init(_ problem: String) { description = "\(problem). For help, run: lockstep-witness --help" }
}

/// The command line of `lockstep-witness`.
struct WitnessCommand {
    private struct Failure: Error, CustomStringConvertible { let description: String }

    private static let defaultState = "/var/lib/lockstep-witness"
    private static let help = """
        Usage: lockstep-witness [serve] [--state DIR] [--port N] [--bind ADDR]
               lockstep-witness add ID [--state DIR]
               lockstep-witness remove ID [--state DIR]
               lockstep-witness list [--state DIR]

        Decides which node of a Lockstep pair continues when the nodes lose contact.
        One witness serves any number of clusters.

        Commands:
          serve          Answer the clusters' requests (the default)
          add ID         Register a cluster; its key is read from standard input, as 64 hexadecimal digits
          remove ID      Delete a cluster's key and record
          list           Show each cluster, the owner of its record, and the time of the last write

        Options:
          --state DIR    The state directory (default: $LOCKSTEP_WITNESS_STATE, or \(defaultState))
          --port N       The UDP port (default: \(WitnessSettings.defaultPort); 0 picks a free port)
          --bind ADDR    Listen only on this IP address (default: all IPv4 and IPv6 addresses)
          -h, --help     Show this help
          --version      Show the version
        """

    private var words: [String] = []
    private var options: [String: String] = [:]
    private let state: StateDirectory

    /// Runs the program and returns its exit status.
    static func main(_ arguments: [String]) -> Int32 {
        do {
            if arguments.contains("--help") || arguments.contains("-h") {
                print(help)
            } else if arguments.contains("--version") {
                print("lockstep-witness \(lockstepVersion)")
            } else {
                try WitnessCommand(arguments).run()
            }
            return 0
        } catch {
            let advice = (error as? SystemCallFailure)?.code == EACCES && getuid() != 0 ? ". Run this as root." : ""
            writeAll(STDERR_FILENO, Array("lockstep-witness: \(error)\(advice)\n".utf8))
            return error is UsageFailure ? EX_USAGE : 1
        }
    }

    private init(_ arguments: [String]) throws(UsageFailure) {
        var rest = arguments[...]
        while let word = rest.popFirst() {
            guard word.hasPrefix("--") else {
                words.append(word)
                continue
            }
            let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard ["--state", "--port", "--bind"].contains(parts[0]) else { throw .init("unknown option \(parts[0])") }
            guard let value = parts.count == 2 ? parts[1] : rest.popFirst(), !value.isEmpty else {
                throw .init("\(parts[0]) needs a value")
            }
            options[parts[0]] = value
        }
        let inherited = getenv("LOCKSTEP_WITNESS_STATE").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
        state = StateDirectory(path: options["--state"] ?? inherited ?? Self.defaultState)
    }

    private func run() throws {
        let command = words.first ?? "serve"
        if command != "serve", let option = options.keys.sorted().first(where: { $0 != "--state" }) {
            throw UsageFailure("\(option) applies only to serve")
        }
        switch command {
        case "serve" where words.count <= 1: try serve()
        case "list" where words.count == 1: try list()
        case "add": try add(try cluster())
        case "remove": try remove(try cluster())
        case "serve", "list": throw UsageFailure("unexpected argument '\(words[1])'")
        default: throw UsageFailure("unknown command '\(command)'")
        }
    }

    private func cluster() throws(UsageFailure) -> String {
        guard words.count == 2, WitnessSettings.isValid(id: words[1]) else {
            throw .init("\(words[0]) needs one cluster ID of 1 to 64 letters, digits, hyphens and underscores")
        }
        return words[1]
    }

    private func serve() throws {
        guard let port = options["--port"].map({ UInt16($0) }) ?? WitnessSettings.defaultPort else {
            throw UsageFailure("--port needs a number from 0 to 65535")
        }
        try Directory.create(state.path, mode: 0o700, isDurable: true)
        // Two servers could each grant the same record.
        let lock = try File(state.path, flags: O_RDONLY | O_DIRECTORY)
        guard flock(lock.descriptor, LOCK_EX | LOCK_NB) == 0 else {
            guard errno == EWOULDBLOCK else { throw SystemCallFailure.latest("cannot lock \(state.path)") }
            throw Failure(description: "another witness is already serving \(state.path)")
        }
        let listener = try WitnessServer.listen(on: options["--bind"], port: port)
        try state.becomeOwner()
        // There is nothing to save. The first process of a container would ignore these signals without a handler.
        for number in [SIGTERM, SIGINT] { signal(number) { _ in _exit(0) } }
        let server = try WitnessServer(state: state, socket: listener.socket)
        server.log("lockstep-witness \(lockstepVersion) is serving \(state.path) on UDP port \(listener.port)")
        defer { extendLifetime(lock) }
        try server.run()
    }

    private func add(_ cluster: String) throws {
        let input = try File.input("-").read(upTo: WitnessKey.fileLimit)
        guard let key = WitnessKey(text: String(decoding: input, as: UTF8.self)) else {
            throw UsageFailure("standard input must contain the cluster's key, as 64 hexadecimal digits")
        }
        try Directory.create(state.path, mode: 0o700, isDurable: true)
        try state.becomeOwner()
        guard try state.add(cluster, key: key) else {
            throw Failure(
                description: "cluster \(cluster) is already registered with a different key. If that cluster no "
                    + "longer uses this witness, run: lockstep-witness remove \(cluster)")
        }
        print("Cluster \(cluster) is registered.")
    }

    private func remove(_ cluster: String) throws {
        try state.becomeOwner()
        print(try state.remove(cluster) ? "Removed cluster \(cluster)." : "Cluster \(cluster) was not registered.")
    }

    private func list() throws {
        try state.becomeOwner()
        var rows = [["ID", "OWNER", "LAST WRITE"]]
        for cluster in state.clusters {
            let written = File.modificationTime(of: state.recordFile(cluster)).flatMap {
                Int64(exactly: $0.rounded(.down))
            }
            let owner: String
            do { owner = try state.record(of: cluster)?.summary ?? (written == nil ? "no record" : "damaged") } catch {
                owner = "unreadable (\(error.reason))"
            }
            rows.append([cluster, owner, written.map { CivilTime(epoch: $0).description } ?? "never"])
        }
        let widths = (0..<2).map { column in rows.map { $0[column].count }.max() ?? 0 }
        for row in rows {
            print(zip(row, widths).map { $0.padded(to: $1 + 2) }.joined() + row[2])
        }
    }
}
