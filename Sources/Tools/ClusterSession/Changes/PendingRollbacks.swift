package import CIB
internal import ClusterConfiguration
internal import ClusterTypes
package import CommandLineSupport
internal import Glibc
internal import ToolReports

/// Changes of the configuration that take themselves back unless somebody confirms them: `--confirm-within`.
///
/// For each a process on this node waits, and a file in this folder stands for it; removing the file confirms the change. It does not outlive
/// the machine: who wants to try something that may cost the node its life does it from another one.
package struct PendingRollbacks {
    /// The hidden command that the waiting process runs.
    package static let revertCommandName = "__take-back"

    package let directory: String

    package init(root: String?) { directory = NodeDirectory(root: root).run + "/trials" }

    private func file(of version: CIBVersion) -> String { "\(directory)/\(version.adminEpoch).\(version.epoch)" }

    /// Finds out whether this user can begin a trial, before anything is changed.
    package func prepare(root: String?) throws(CommandFailure) {
        try makeDirectory(directory)
        guard access(directory, W_OK) == 0 else {
            throw CommandFailure(
                .insufficientPrivileges, "--confirm-within requires root privileges; nothing was changed")
        }
        _ = try ConfigurationChange.all(root: root)
    }

    /// - Parameter end: when the change is taken back, in seconds since 1970.
    package func begin(_ version: CIBVersion, until end: Int64) throws(CommandFailure) {
        try writeFile(file(of: version), Array("\(end)".utf8), mode: 0o600)
    }

    /// When the next change is taken back.
    var nextEnd: Int64? {
        directoryEntries(directory).compactMap { name in
            (try? readFile("\(directory)/\(name)")).flatMap { Int64(String(decoding: $0, as: UTF8.self)) }
        }.min()
    }

    package func isOpen(_ version: CIBVersion) -> Bool { fileExists(file(of: version)) }

    package func end(_ version: CIBVersion) { unlink(file(of: version)) }

    /// How many there were.
    package func confirmAll() -> Int { directoryEntries(directory).count { unlink("\(directory)/\($0)") == 0 } }
}

extension Session {
    /// Changes the configuration; where that is on trial, somebody has to wait for its confirmation.
    package func changeWithRollback(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) {
        guard let limit = options.confirmTimeout, try connection().isLive else {
            _ = try connection().change(operations, expecting: version)
            return
        }
        let trials = PendingRollbacks(root: root)
        try trials.prepare(root: root)
        let version = try connection().change(operations, expecting: version)
        let end = facilities.now().seconds + Int64(limit)
        try trials.begin(version, until: end)
        hasUnconfirmedChange = true
        let place = root.map { ["--root", $0] } ?? []
        let words =
            ["lockstep"] + place + [
                PendingRollbacks.revertCommandName, "\(version.adminEpoch)", "\(version.epoch)", "\(limit)",
            ]
        _ = try BackgroundProcess.start(words)
        console.note(
            "this change will be rolled back at \(TimeText.local.local(end)) unless you run: \(programName) history confirm"
        )
    }

    /// Refuses `--confirm-within` before something is changed beside the configuration, where nothing takes it back.
    package func refuseConfirmWithin(of what: String) throws(CommandFailure) {
        guard options.confirmTimeout != nil else { return }
        throw .usage("--confirm-within cannot roll back \(what); nothing was changed")
    }

    /// That a change is on trial on this node; `nil` when none is.
    package var rollbackReminder: String? {
        PendingRollbacks(root: root).nextEnd.map { end in
            "A configuration change will be rolled back at \(TimeText.local.local(end)) unless you run on this node: "
                + "\(programName) history confirm"
        }
    }
}
