internal import Basics
package import CIB
internal import CorosyncConf
internal import Glibc
package import ToolSupport
internal import XMLTree

/// The configuration changes made with `--confirm-within` that will be rolled back unless they are confirmed.
///
/// Each change has a file in this directory, with the configuration before and after it, and a waiting process on this
/// node. Removing the file confirms the change. The rollback does not survive a reboot, so a change that could get a
/// node fenced should be made from another node.
package struct PendingRollbacks {
    /// The name of the internal command that waits in the background and then rolls back an unconfirmed change.
    package static let revertCommandName = "__take-back"

    private let root: String?
    private var directory: String { NodeDirectory(root: root).pendingRollbacks }

    package init(root: String?) { self.root = root }

    private func file(of version: CIBVersion) -> String { "\(directory)/\(version.adminEpoch).\(version.epoch)" }

    /// Checks that this user can schedule a rollback, before anything is changed.
    package func prepare() throws(CommandFailure) {
        try makeDirectory(directory)
        guard access(directory, W_OK) == 0 else {
            throw CommandFailure(
                .insufficientPrivileges, "--confirm-within requires root privileges; nothing was changed")
        }
    }

    /// Saves the change from `old` to `new`, and starts the process that rolls it back. The node's history cannot serve
    /// this purpose, because it may save several users' changes as one.
    ///
    /// - Parameters:
    ///   - end: The time of the rollback, in seconds since the epoch.
    ///   - seconds: The time until then.
    func begin(from old: CIBDocument, to new: CIBDocument, until end: Int64, in seconds: Int) throws(CommandFailure) {
        let versions = [old, new].map(\.withoutStatus.root)
        try write(XMLElement("rollback", ["due": String(end)], children: versions), for: new.version)
        let place = root.map { ["--root", $0] } ?? []
        let words = [Self.revertCommandName, "\(new.version.adminEpoch)", "\(new.version.epoch)", "\(seconds)"]
        _ = try BackgroundProcess.start(["lockstep"] + place + words)
    }

    /// Returns the change that produced `version`, or `nil` if it has been confirmed.
    package func change(_ version: CIBVersion) -> ConfigurationChange? {
        guard let versions = try? record(file(of: version))?.children.map({ try CIBDocument($0) }), versions.count == 2
        else { return nil }
        return ConfigurationChange(number: 0, old: versions[0], new: versions[1], times: (0, 0))
    }

    /// Records why a change has not been rolled back. `crm status` reports this until the change is confirmed.
    package func recordFailure(of version: CIBVersion, _ reason: String) throws(CommandFailure) {
        guard var record = record(file(of: version)) else { return }
        record["failure"] = reason
        try write(record, for: version)
    }

    /// Whether a change that was made after `version` is still to be rolled back.
    package func hasPendingChange(after version: CIBVersion) -> Bool {
        records.contains { record in
            let later = record.children.last.flatMap { try? CIBDocument($0).version } ?? .initial
            return record["failure"] == nil && later > version
        }
    }

    /// Returns messages about the changes that could not be rolled back, or that are waiting for confirmation.
    package func reminders(programName: String) -> [String] {
        var messages: [String] = []
        var next: Int64?
        for record in records {
            guard let due = Int64(record["due"] ?? "") else { continue }
            guard let reason = record["failure"] else {
                next = min(next ?? due, due)
                continue
            }
            messages.append(
                "An unconfirmed configuration change was not rolled back at \(TimeText.local.local(due)): \(reason). "
                    + "To review it, run: \(programName) history changes. To keep it and dismiss this message, run on "
                    + "this node: \(programName) history confirm")
        }
        guard let next else { return messages }
        return messages + [
            "A configuration change will be rolled back at \(TimeText.local.local(next)) unless you run on this node: "
                + "\(programName) history confirm"
        ]
    }

    private var records: [XMLElement] { directoryEntries(directory).compactMap { record("\(directory)/\($0)") } }

    private func record(_ path: String) -> XMLElement? { try? XMLElement(parsing: readFile(path)) }

    private func write(_ record: XMLElement, for version: CIBVersion) throws(CommandFailure) {
        try writeFile(file(of: version), Array(record.compact().utf8), mode: 0o600)
    }

    package func isOpen(_ version: CIBVersion) -> Bool { fileExists(file(of: version)) }

    package func end(_ version: CIBVersion) { unlink(file(of: version)) }

    /// Confirms all changes made with `--confirm-within`, so that they are not rolled back. Returns how many there
    /// were.
    package func confirmAll() -> Int { directoryEntries(directory).count { unlink("\(directory)/\($0)") == 0 } }
}

extension ClusterConnection {
    /// Changes the configuration, and returns the CIB just before and just after, without any other user's change.
    func changeWithKnownResult(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) -> (old: CIBDocument, new: CIBDocument) {
        let change = CIBChange(
            operations, isFromClient: true, origin: CIBOrigin(node: "", client: "", user: "", seconds: 0))
        var attempts = 0
        while true {
            let old = try document()
            if let version, !version.sameConfiguration(as: old.version) {
                throw CommandFailure(.outdated, "nothing was changed, because the configuration has just changed")
            }
            var new = old
            do { try new.apply(change) } catch { throw CommandFailure(error) }
            do {
                _ = try self.change(operations, ifConfigurationIs: old.version)
                return (old, new)
            } catch {
                attempts += 1
                guard error.code == .outdated, attempts < 20 else { throw error }
            }
        }
    }
}
