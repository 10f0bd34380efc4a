internal import APIMessages
internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import JSONText
internal import Linux
internal import ToolSupport

/// Registers a cluster with a witness and configures both nodes. If that fails, it reverts its changes.
struct WitnessSetup {
    private let session: Session
    private let local: LocalCorosyncConfiguration
    private var witness: WitnessSettings
    /// The key in hexadecimal. Empty for a directory.
    private var key = ""
    /// Whether the ID and key are from an earlier run, so that the witness may already know them.
    private var isResumed: Bool

    private var pendingFile: String { local.directory.pendingWitnessSetup }
    private var isNew: Bool { local.settings.witness == nil }

    init(
        _ session: Session, _ local: LocalCorosyncConfiguration, at location: WitnessSettings.Location,
        watchdog: String?
    ) throws(CommandFailure) {
        (self.session, self.local) = (session, local)
        witness = local.settings.witness ?? WitnessSettings(location: location, id: HexText.text(randomBytes(8)))
        witness.watchdogDevice = watchdog ?? witness.watchdogDevice
        isResumed = local.settings.witness != nil
        guard case .server = location else { return }
        guard isNew else {
            key = String(trimmed(try readTextFile(local.directory.witnessKey)).prefix(64))
            return
        }
        key = HexText.text(randomBytes(32))
        let pending = ((try? File.readText(pendingFile)) ?? "").split(separator: "\n").map(String.init)
        if pending.count == 3, pending[0] == location.description, WitnessSettings.isValid(id: pending[1]) {
            (witness.id, key, isResumed) = (pending[1], pending[2], true)
        }
    }

    /// Does the whole setup, apart from the cluster options.
    ///
    /// - Parameter login: The SSH destination, or `nil` if the user sets up the witness host.
    mutating func run(login: String?) throws(CommandFailure) {
        guard case .server(let name, _) = witness.location else { return try runWithDirectory() }
        if isNew {
            try writeFile(pendingFile, Array("\(witness.location)\n\(witness.id)\n\(key)\n".utf8), mode: 0o600)
        }
        guard let login else { return try runManually(on: name) }
        let host = WitnessHost(login: login)
        let restoration: String
        do { restoration = try host.inspect() } catch {
            guard error.code == .unavailable else {
                if !isResumed { unlink(pendingFile) }
                throw error
            }
            session.console.warning("\(error.message). Check the address")
            return try runManually(on: name)
        }
        defer { unlink(pendingFile) }
        do {
            try host.register(id: witness.id, key: key)
            try configureNodes()
        } catch {
            if mayUnregister { WitnessSteps(session).unregister(witness, login: login, restoration: restoration) }
            throw error
        }
    }

    /// A record that a node may still use must not be deleted.
    private var mayUnregister: Bool { isNew && (try? LocalCorosyncConfiguration(session))?.settings.witness == nil }

    private mutating func runWithDirectory() throws(CommandFailure) {
        let path = witness.location.description
        guard Directory.exists(path) else {
            throw .noSuchObject(
                "the directory \(path) does not exist", advice: "Mount it on both nodes from a third machine.")
        }
        do { try Directory.create("\(path)/\(witness.id)", mode: 0o700, isDurable: true) } catch {
            throw CommandFailure(.cannotCreate, error.description)
        }
        do { try configureNodes() } catch {
            if mayUnregister { WitnessSteps(session).unregister(witness, login: nil) }
            throw error
        }
    }

    private mutating func runManually(on host: String) throws(CommandFailure) {
        let console = session.console
        if isResumed {
            do {
                try configureNodes()
                unlink(pendingFile)
                return
            } catch {
                guard WitnessRefusal(answers: error.message) == .unreachable else { throw error }
                console.warning(error.message)
            }
        }
        console.note("on \(host), install the package lockstep-witness, and run this as root. It contains a secret key")
        console.print(WitnessHost.command(id: witness.id, key: key))
        guard console.isTerminal, console.confirms("Have you run it?") else {
            throw CommandFailure(
                .unavailable, "the witness \(witness.location) is not set up yet",
                advice: "Nothing was changed. Run the command above on \(host), and then repeat this command.")
        }
        try configureNodes()
        unlink(pendingFile)
    }

    private mutating func configureNodes() throws(CommandFailure) {
        session.console.note("testing the witness and the watchdog from both nodes …")
        do {
            try changeFiles()
            // A node reports a problem only after it has lasted for a second, and a request can take another.
            try WitnessSteps(session).waitForWitness(stableFor: 25) { status in
                guard let status, status.standing == .paired else {
                    return "the nodes have not begun to use the witness"
                }
                return status.problems.min { $0.key < $1.key }.map {
                    "\($0.key) cannot rely on the witness, because \($0.value)"
                }
            }
        } catch {
            guard isNew else { throw error }
            var advice = "The cluster was not changed."
            if !mayUnregister, (try? send(nil)) == nil {
                advice =
                    "The witness is partly configured. To remove it, run: \(session.programName) fencing remove witness"
            }
            throw CommandFailure(error.code, error.message, advice: advice)
        }
    }

    /// Changes the nodes' files. While a watchdog refuses the timeout, it tries again with the one that it asks for.
    private mutating func changeFiles() throws(CommandFailure) {
        while true {
            do { return try send(.init(lines: witness.lines, key: HexText.bytes(key) ?? [])) } catch {
                guard case .needsWatchdogTimeout(let needed) = WitnessRefusal(answers: error.message),
                    .seconds(needed) > witness.watchdogTimeout ?? .zero
                else { throw error }
                witness.watchdogTimeout = .seconds(needed)
                session.console.note("a watchdog needs a longer timeout, so trying watchdog_timeout: \(needed)")
            }
        }
    }

    private func send(_ change: ClusterFileChange.Witness?) throws(CommandFailure) {
        try session.connection().perform(.changeFiles(.init(.setWitness(change), basis: local.settings.nodeListDigest)))
    }
}
