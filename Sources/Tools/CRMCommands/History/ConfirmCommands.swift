internal import CIB
package import CommandSession
internal import Glibc
internal import ToolSupport

let confirmCommand = Command(
    "confirm", "Confirm changes made with --confirm-within",
    details: """
          configure property no-quorum-policy=freeze --confirm-within 5m
          history confirm
        Without the second command, the change is rolled back after five minutes, even if you are disconnected.
        """
) { session, _ in
    let count = PendingRollbacks(root: session.root).confirmAll()
    guard count > 0 else { throw CommandFailure.noSuchObject("no change is waiting for confirmation on this node") }
    session.console.note(count == 1 ? "confirmed the change" : "confirmed \(count) changes")
}

/// The hidden command that implements `--confirm-within`: it waits in the background, then rolls back an unconfirmed
/// change.
package let rollbackCommand = Command(
    PendingRollbacks.revertCommandName, "Roll a change back after a delay", usage: ["ADMIN-EPOCH EPOCH SECONDS"]
) {
    session, arguments in
    let numbers = arguments.words.compactMap { UInt32($0) }
    guard numbers.count == 3 else { throw CommandFailure.usage("__take-back: expected ADMIN-EPOCH EPOCH SECONDS") }
    let version = CIBVersion(adminEpoch: numbers[0], epoch: numbers[1], updates: 0)
    let trials = PendingRollbacks(root: session.root)
    for _ in 0..<numbers[2] {
        session.facilities.pause(.seconds(1))
        guard trials.isOpen(version) else { return }
    }
    session.options.forces = true
    var (attempts, reported) = (0, "")
    while let change = trials.change(version) {
        let awaitsLaterRollback = trials.hasPendingChange(after: version)
        do throws(CommandFailure) {
            try change.revert("the change", session)
            trials.end(version)
            return logToSystem("rolled back configuration change \(version) because it was not confirmed in time")
        } catch {
            if error.message != reported {
                reported = error.message
                logToSystem("could not roll back configuration change \(version): \(reported)")
                try trials.recordFailure(of: version, reported)
            }
            // The rollback of a later change may resolve a conflict. Other errors, such as a restart of the daemon,
            // may be temporary.
            if !awaitsLaterRollback { attempts += 1 }
            guard attempts < (error.code == .outdated ? 3 : 60) else { return }
            session.facilities.pause(.seconds(2))
        }
    }
}

private func logToSystem(_ text: String) {
    // openlog keeps the pointer to the name until closelog.
    "lockstep".withCString { name in
        openlog(name, LOG_PID, LOG_DAEMON)
        text.withCString { text in withVaList([text]) { vsyslog(LOG_WARNING, "%s", $0) } }
        closelog()
    }
}
