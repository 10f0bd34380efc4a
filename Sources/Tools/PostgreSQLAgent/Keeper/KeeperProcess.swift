internal import Basics
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport
internal import XMLTree

/// The keeper's process, and the files through which the agent's actions share its state. A reboot removes them.
struct KeeperProcess {
    /// What a monitor should expect.
    enum Phase: Equatable {
        /// The server may be down, because the keeper has yet to start it, or is repairing its data.
        case preparing
        /// The server should be running. If it is not, the cluster recovers it, and the keeper does not.
        case serving
        case failed(reason: String)
    }

    private let prefix: String
    private let environment: [String: String]

    init(resource: String, _ session: Session) {
        environment = session.environment
        prefix = "\(environment["HA_RSCTMP"] ?? "/run/resource-agents")/PostgreSQL-\(resource)"
    }

    /// `nil` if the resource is stopped.
    var phase: Phase? {
        get {
            switch read("phase") {
            case nil: nil
            case "preparing": .preparing
            case "serving": .serving
            case let reason?: .failed(reason: reason)
            }
        }
        nonmutating set {
            if case .failed(let reason) = newValue {
                write("phase", reason)
            } else {
                write("phase", newValue.map { "\($0)" })
            }
        }
    }

    /// Whether an administrator has asked for a new copy of the data.
    var isRebuildRequested: Bool {
        get { read("rebuild") != nil }
        nonmutating set { write("rebuild", newValue ? "" : nil) }
    }

    /// Whether the last attempt to start the server as a primary has failed, so that any standby should come first.
    var hasFailedToResume: Bool {
        get { read("resumption") != nil }
        nonmutating set { write("resumption", newValue ? "" : nil) }
    }

    /// Since when every monitor has found the server refusing all clients.
    var refusingSince: Instant? {
        get { read("refusal").flatMap { Int64($0) }.map(Instant.init(nanoseconds:)) }
        nonmutating set { write("refusal", newValue?.nanoseconds.description) }
    }

    /// The data directory that the last keeper was given. The parameter may have changed since.
    var dataDirectory: String? { phase == nil ? nil : read("directory") }

    private var id: Int32? {
        let words = read("keeper")?.split(separator: " ") ?? []
        guard words.count == 2, let process = Int32(words[0]).flatMap(ProcessStatus.init) else { return nil }
        return !process.hasExited && process.startTime == UInt64(words[1]) ? process.id : nil
    }

    var isRunning: Bool { id != nil }

    /// Whether it has other parameters than the caller. The cluster does not reload an instance after a demotion, a
    /// refresh or the change of a secret.
    var hasOtherParameters: Bool { read("parameters") != parameters }

    /// Whether its program has been replaced by an upgrade.
    var isOutdated: Bool { id.flatMap { linkTarget("/proc/\($0)/exe") }?.hasSuffix(" (deleted)") == true }

    private var parameters: String {
        md5Digest(
            of: Array(DatabaseSettings.names.map { environment["OCF_RESKEY_" + $0] ?? "" }.joined(separator: "\n").utf8)
        )
    }

    /// Starts a keeper in place of any that is running.
    func launch(_ phase: Phase) throws {
        kill()
        self.phase = phase
        write("directory", environment["OCF_RESKEY_data_directory"])
        write("parameters", parameters)
        var process = Subprocess(
            linkTarget("/proc/self/exe") ?? "lockstep", ["__postgresql", "keeper"],
            environment: environment.map { "\($0.key)=\($0.value)" }, mode: .detached)
        (process.input, process.output, process.errorOutput) = (.null, .null, .null)
        let id = try process.start()
        guard write("keeper", "\(id) \(ProcessStatus(id)?.startTime ?? 0)") else {
            Glibc.kill(-id, SIGKILL)
            throw databaseFailure("cannot write \(prefix).keeper")
        }
    }

    /// Kills the keeper with its programs, but not the server. Everything that it does may be cut off at any point.
    func kill() {
        guard let id else { return }
        Glibc.kill(-id, SIGKILL)
        _ = waitUntil(within: .seconds(60)) { !isRunning }
    }

    private func read(_ name: String) -> String? { try? File.readText("\(prefix).\(name)") }

    @discardableResult private func write(_ name: String, _ text: String?) -> Bool {
        guard let text else { return unlink("\(prefix).\(name)") == 0 }
        return (try? File.replace("\(prefix).\(name)", with: Array(text.utf8), via: .perProcess, isDurable: false))
            != nil
    }
}
