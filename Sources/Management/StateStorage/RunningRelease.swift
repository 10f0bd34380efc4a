internal import Agents
internal import Basics
internal import Linux

/// Tells whether a running cluster can be upgraded to this release one node at a time.
///
/// - Source: docs/how-to/upgrade.md, "Upgrading from an older release".
package enum RunningRelease {
    /// The oldest version of the resource managers' protocol that this release speaks.
    package static let oldestProtocol = 4

    package static let problem =
        "a running lockstepd is older than release 1.1.0, so Lockstep \(lockstepVersion) cannot form a cluster with it"

    /// How to upgrade such a cluster while its services keep running.
    package static let steps = [
        "crm --wait maintenance on", "crm cluster stop --all", "(install the new release on every node)",
        "crm cluster start --all", "crm --wait maintenance off",
    ]

    /// Returns whether the resource manager that is running on this host is too old.
    ///
    /// Builds from before release 1.1.0 also call themselves 1.1.0, and give their other messages the same protocol
    /// version. But they neither note their process ID in the journal, nor state the format of the run directory.
    package static func isTooOld(lock: String, runDirectory: String, journal: String) -> Bool {
        let holder = (try? File.readText(lock, limit: 64)).flatMap { Int32($0.prefix(while: \.isNumber)) }
        guard let daemon = holder.flatMap(ProcessStatus.init), daemon.name == "lockstepd", !daemon.hasExited else {
            return false
        }
        return !FormatFile(.runDirectory, in: runDirectory).exists
            && !File.isRegular("\(journal)/\(JournalNote.Memory.daemon.rawValue).memory")
    }
}
