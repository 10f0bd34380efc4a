internal import CIB
internal import ClusterConfiguration
internal import ClusterTypes
internal import Glibc
internal import ToolReports

/// The configuration changes made with `--confirm-within` that will be rolled back unless they are confirmed.
///
/// Each change has a marker file in this directory and a waiting process on this node. Removing the file confirms the
/// change. The rollback does not survive a reboot, so a change that could get a node fenced should be made from another
/// node.
private struct Trials {
    let folder: String

    init(root: String?) { folder = NodeDirectory(root: root).run + "/trials" }

    private func file(of version: CIBVersion) -> String { "\(folder)/\(version.adminEpoch).\(version.epoch)" }

    /// Checks that this user can schedule a rollback, before anything is changed.
    func prepare(root: String?) throws(CommandFailure) {
        try makeFolder(folder)
        guard access(folder, W_OK) == 0 else {
            throw CommandFailure(
                .insufficientPrivileges, "--confirm-within requires root privileges; nothing was changed")
        }
        _ = try ConfigurationChange.all(root: root)
    }

    /// - Parameter end: The time of the rollback, in seconds since the epoch.
    func begin(_ version: CIBVersion, until end: Int64) throws(CommandFailure) {
        try writeFile(file(of: version), Array("\(end)".utf8), mode: 0o600)
    }

    /// The time of the next rollback.
    var nextEnd: Int64? {
        folderEntries(folder).compactMap { name in
            (try? readFile("\(folder)/\(name)")).flatMap { Int64(String(decoding: $0, as: UTF8.self)) }
        }.min()
    }

    func isOpen(_ version: CIBVersion) -> Bool { fileExists(file(of: version)) }

    func end(_ version: CIBVersion) { unlink(file(of: version)) }

    /// Confirms all pending changes and returns their number.
    func confirmAll() -> Int { folderEntries(folder).count { unlink("\(folder)/\($0)") == 0 } }
}

extension Session {
    /// Changes the configuration. With `--confirm-within`, also starts a background process that rolls the change back.
    func changeOnTrial(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) {
        guard let limit = options.trialLimit, try connection().isLive else {
            _ = try connection().change(operations, expecting: version)
            return
        }
        let trials = Trials(root: root)
        try trials.prepare(root: root)
        let version = try connection().change(operations, expecting: version)
        let end = facilities.now().seconds + Int64(limit)
        try trials.begin(version, until: end)
        hasTrial = true
        let place = root.map { ["--root", $0] } ?? []
        let words =
            ["lockstep"] + place + [takeBackCommand.name, "\(version.adminEpoch)", "\(version.epoch)", "\(limit)"]
        _ = try BackgroundProcess.start(words)
        console.note(
            "this change will be rolled back at \(TimeText.local.local(end)) unless you run: \(programName) history confirm"
        )
    }

    /// Rejects `--confirm-within` for a change outside the CIB, which cannot be rolled back.
    func refuseTrial(of what: String) throws(CommandFailure) {
        guard options.trialLimit != nil else { return }
        throw .usage("--confirm-within cannot roll back \(what); nothing was changed")
    }

    /// A reminder that a change on this node is waiting for confirmation, or `nil` if none is.
    var trialReminder: String? {
        Trials(root: root).nextEnd.map { end in
            "A configuration change will be rolled back at \(TimeText.local.local(end)) unless you run on this node: "
                + "\(programName) history confirm"
        }
    }
}

let confirmCommand = Command(
    "confirm", "Confirm changes made with --confirm-within",
    details: """
          configure property no-quorum-policy=freeze --confirm-within 5m
          history confirm
        Without the second command, the change is rolled back after five minutes, even if you are disconnected.
        """
) { session, _ in
    let count = Trials(root: session.root).confirmAll()
    guard count > 0 else { throw CommandFailure.noSuchObject("no change is waiting for confirmation on this node") }
    session.console.note(count == 1 ? "confirmed the change" : "confirmed \(count) changes")
}

/// The background process that waits and then rolls a change back.
let takeBackCommand = Command(
    "__take-back", "Roll a change back after a delay", usage: ["ADMIN-EPOCH EPOCH SECONDS"]
) {
    session, arguments in
    let numbers = arguments.words.compactMap { UInt32($0) }
    guard numbers.count == 3 else { throw CommandFailure.usage("__take-back: expected three numbers") }
    let version = CIBVersion(adminEpoch: numbers[0], epoch: numbers[1], updates: 0)
    let trials = Trials(root: session.root)
    for _ in 0..<numbers[2] {
        session.facilities.pause(.seconds(1))
        guard trials.isOpen(version) else { return }
    }
    defer { trials.end(version) }
    session.options.forces = true
    // Retry, because later unconfirmed changes may depend on this one, and the cluster may temporarily lack quorum.
    for attempt in 1... {
        do throws(CommandFailure) {
            let changes = try ConfigurationChange.all(root: session.root)
            guard let change = changes.last(where: { $0.new.version.sameConfiguration(as: version) }) else {
                throw CommandFailure(.noSuchObject, "the change is no longer in this node's history")
            }
            try takeBack(change, session)
            return logToSystem("rolled back configuration change \(version) because it was not confirmed in time")
        } catch {
            guard attempt < 60, trials.isOpen(version) else {
                return logToSystem("could not roll back configuration change \(version): \(error.message)")
            }
            session.facilities.pause(.seconds(2))
        }
    }
}

private func logToSystem(_ text: String) {
    openlog("lockstep", LOG_PID, LOG_DAEMON)
    text.withCString { text in withVaList([text]) { vsyslog(LOG_WARNING, "%s", $0) } }
}
