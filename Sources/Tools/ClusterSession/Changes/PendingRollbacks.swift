package import CIB
internal import ClusterConfiguration
internal import ClusterTypes
package import CommandLineSupport
internal import Glibc
internal import ToolReports

/// The configuration changes made with `--confirm-within` that will be rolled back unless they are confirmed.
///
/// Each change has a marker file in this directory and a waiting process on this node. Removing the file confirms the
/// change. The rollback does not survive a reboot, so a change that could get a node fenced should be made from another
/// node.
package struct PendingRollbacks {
    /// The name of the internal command that waits in the background and then rolls back an unconfirmed change.
    package static let revertCommandName = "__take-back"

    package let directory: String

    package init(root: String?) { directory = NodeDirectory(root: root).run + "/trials" }

    private func file(of version: CIBVersion) -> String { "\(directory)/\(version.adminEpoch).\(version.epoch)" }

    /// Checks that this user can schedule a rollback, before anything is changed.
    package func prepare(root: String?) throws(CommandFailure) {
        try makeDirectory(directory)
        guard access(directory, W_OK) == 0 else {
            throw CommandFailure(
                .insufficientPrivileges, "--confirm-within requires root privileges; nothing was changed")
        }
        _ = try ConfigurationChange.all(root: root)
    }

    /// Records that the change which produced `version` will be rolled back at `end`, in seconds since the epoch.
    package func begin(_ version: CIBVersion, until end: Int64) throws(CommandFailure) {
        try writeFile(file(of: version), Array("\(end)".utf8), mode: 0o600)
    }

    /// The time of the next rollback in seconds since the epoch, or `nil` if none is pending.
    var nextRollbackTime: Int64? {
        directoryEntries(directory).compactMap { name in
            (try? readFile("\(directory)/\(name)")).flatMap { Int64(String(decoding: $0, as: UTF8.self)) }
        }.min()
    }

    package func isOpen(_ version: CIBVersion) -> Bool { fileExists(file(of: version)) }

    package func end(_ version: CIBVersion) { unlink(file(of: version)) }

    /// Confirms all changes made with `--confirm-within`, so that they are not rolled back. Returns how many there
    /// were.
    package func confirmAll() -> Int { directoryEntries(directory).count { unlink("\(directory)/\($0)") == 0 } }
}

extension Session {
    /// Changes the configuration. With `--confirm-within`, also starts a background process that rolls the change back.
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

    /// Throws if `--confirm-within` was given. Commands call it before a change outside the CIB, which cannot be rolled
    /// back.
    ///
    /// - Parameter what: The change as named in the error message, such as `changes to secrets`.
    package func refuseConfirmWithin(of what: String) throws(CommandFailure) {
        guard options.confirmTimeout != nil else { return }
        throw .usage("--confirm-within cannot roll back \(what); nothing was changed")
    }

    /// A reminder that a change on this node is waiting for confirmation, or `nil` if none is.
    package var rollbackReminder: String? {
        PendingRollbacks(root: root).nextRollbackTime.map { end in
            "A configuration change will be rolled back at \(TimeText.local.local(end)) unless you run on this node: "
                + "\(programName) history confirm"
        }
    }
}
