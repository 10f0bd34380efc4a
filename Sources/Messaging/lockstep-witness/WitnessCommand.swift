internal import ArgumentParser
internal import Basics
internal import CLinux
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import WitnessAccess

/// The command line of `lockstep-witness`.
///
/// The commands are words and not subcommands, so that options may come before them and one help page covers them all.
struct WitnessCommand: ParsableCommand {
    private struct Failure: Error, CustomStringConvertible { let description: String }

    private static let defaultState = "/var/lib/lockstep-witness"

    static let configuration = CommandConfiguration(
        commandName: "lockstep-witness",
        abstract: "Decides which node of a pair continues when they lose contact.",
        usage: """
            lockstep-witness [serve] [--state <dir>] [--port <n>] [--bind <address>]
            lockstep-witness add <id> [--state <dir>]
            lockstep-witness remove <id> [--state <dir>]
            lockstep-witness list [--state <dir>]
            """,
        discussion: """
            One witness serves any number of Lockstep clusters.

            Commands:
              serve        Answer the clusters' requests (the default).
              add <id>     Register a cluster. Its key is read from standard input, as 64
                           hexadecimal digits.
              remove <id>  Delete a cluster's key and record.
              list         Show each cluster, the owner of its record, and the time of
                           the last write.
            """, version: "lockstep-witness \(lockstepVersion)")

    @Option(
        name: .customLong("state"), parsing: .unconditional,
        help: ArgumentHelp(
            "The state directory. The default is $LOCKSTEP_WITNESS_STATE, or \(defaultState).", valueName: "dir"))
    private var statePath: String?

    @Option(
        help: ArgumentHelp(
            "The UDP port. The default is \(WitnessSettings.defaultPort), and 0 picks a free port.", valueName: "n"))
    private var port: UInt16?

    @Option(
        help: ArgumentHelp(
            "Listen only on this IP address. The default is all IPv4 and IPv6 addresses.", valueName: "address"))
    private var bind: String?

    /// The command and its cluster ID, which may begin with a hyphen.
    @Argument(parsing: .allUnrecognized, help: .private)
    private var words: [String] = []

    private var state: StateDirectory {
        let inherited = getenv("LOCKSTEP_WITNESS_STATE").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
        return StateDirectory(path: statePath ?? inherited ?? Self.defaultState)
    }

    /// Runs the program and returns its exit status: 64 for a usage error, and 1 for any other failure.
    static func run(arguments: [String]) -> Int32 {
        do {
            // ArgumentParser would take the next argument as the value of `--state=`.
            if let empty = arguments.first(where: ["--state=", "--port=", "--bind="].contains) {
                throw ValidationError("\(empty.dropLast()) needs a value")
            }
            try parse(arguments).run()
            return 0
        } catch {
            let status = exitCode(for: error)
            if status.isSuccess {
                print(fullMessage(for: error))
                return 0
            }
            var advice = (error as? SystemCallFailure)?.code == EACCES && getuid() != 0 ? ". Run this as root." : ""
            if status == .validationFailure { advice = "\nFor help, run: lockstep-witness --help" }
            writeAll(STDERR_FILENO, Array("lockstep-witness: \(message(for: error))\(advice)\n".utf8))
            return status.rawValue
        }
    }

    func run() throws {
        if let word = words.first(where: { $0.hasPrefix("--") }) { throw ValidationError("unknown option \(word)") }
        if statePath == "" || bind == "" { throw ValidationError("\(bind == "" ? "--bind" : "--state") needs a value") }
        let command = words.first ?? "serve"
        if command != "serve", bind != nil || port != nil {
            throw ValidationError("\(bind != nil ? "--bind" : "--port") applies only to serve")
        }
        switch command {
        case "serve" where words.count <= 1: try serve()
        case "list" where words.count == 1: try list()
        case "add": try add(try cluster())
        case "remove": try remove(try cluster())
        case "serve", "list": throw ValidationError("unexpected argument '\(words[1])'")
        default: throw ValidationError("unknown command '\(command)'")
        }
    }

    private func cluster() throws(ValidationError) -> String {
        guard words.count == 2, WitnessSettings.isValid(id: words[1]) else {
            throw .init("\(words[0]) needs one cluster ID of 1 to 64 letters, digits, hyphens and underscores")
        }
        return words[1]
    }

    private func serve() throws {
        try Directory.create(state.path, mode: 0o700, isDurable: true)
        // Two servers could each grant the same record.
        let lock = try File(state.path, flags: O_RDONLY | O_DIRECTORY)
        guard flock(lock.descriptor, LOCK_EX | LOCK_NB) == 0 else {
            guard errno == EWOULDBLOCK else { throw SystemCallFailure.latest("cannot lock \(state.path)") }
            throw Failure(description: "another witness is already serving \(state.path)")
        }
        let listener = try WitnessServer.listen(on: bind, port: port ?? WitnessSettings.defaultPort)
        try state.becomeOwner()
        // There is nothing to save. The first process of a container would ignore these signals without a handler.
        for number in [SIGTERM, SIGINT] { signal(number) { _ in _exit(0) } }
        lockstep_report_crashes("lockstep-witness \(lockstepVersion)", nil)
        let server = try WitnessServer(state: state, socket: listener.socket)
        InvariantViolations.continueRunning { server.log($0) }
        server.log("lockstep-witness \(lockstepVersion) is serving \(state.path) on UDP port \(listener.port)")
        defer { extendLifetime(lock) }
        try server.run()
    }

    private func add(_ cluster: String) throws {
        let input = try File.input("-").read(upTo: WitnessKey.fileLimit)
        guard let key = WitnessKey(text: try UserText.decode(input)) else {
            throw ValidationError("standard input must contain the cluster's key, as 64 hexadecimal digits")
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
                owner = "unreadable (\((error as? SystemCallFailure)?.reason ?? "written by a newer release"))"
            }
            rows.append([cluster, owner, written.map { CivilTime(epoch: $0).description } ?? "never"])
        }
        for line in alignedColumns(rows) { print(line) }
    }
}
