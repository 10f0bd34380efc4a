internal import CIB
internal import ClusterConfiguration
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Glibc
internal import ToolReports

let confirmCommand = Command(
    "confirm", "Keep what was changed with --confirm-within",
    details: """
          configure property no-quorum-policy=freeze --confirm-within 5m
          history confirm
        Without the second line the first is taken back after five minutes, also when your connection is gone.
        """
) { session, _ in
    let count = Trials(root: session.root).confirmAll()
    guard count > 0 else { throw CommandFailure.noSuchObject("no change waits for a confirmation on this node") }
    session.console.note(count == 1 ? "the change stays" : "\(count) changes stay")
}

/// What the waiting process does.
package let takeBackCommand = Command(
    Trials.revertCommandName, "Take a change back after some seconds", usage: ["ADMIN-EPOCH EPOCH SECONDS"]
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
    // Later changes may build on this one and be on trial themselves; and the cluster may be without quorum for a while.
    for attempt in 1... {
        do throws(CommandFailure) {
            let changes = try ConfigurationChange.all(root: session.root)
            guard let change = changes.last(where: { $0.new.version.sameConfiguration(as: version) }) else {
                throw CommandFailure(.noSuchObject, "this node does not know the change any more")
            }
            try takeBack(change, session)
            return logToSystem("the change of the configuration to \(version) was taken back: nobody confirmed it")
        } catch {
            guard attempt < 60, trials.isOpen(version) else {
                return logToSystem("the change to \(version) could not be taken back: \(error.message)")
            }
            session.facilities.pause(.seconds(2))
        }
    }
}

private func logToSystem(_ text: String) {
    openlog("lockstep", LOG_PID, LOG_DAEMON)
    text.withCString { text in withVaList([text]) { vsyslog(LOG_WARNING, "%s", $0) } }
}
