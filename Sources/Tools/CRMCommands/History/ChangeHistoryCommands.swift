internal import APIClient
internal import CIB
internal import CIBReading
internal import CommandSession
internal import ToolSupport
internal import XMLTree

func showChangesOfConfiguration(_ session: Session, _ arguments: Arguments) throws {
    let changes = try ConfigurationChange.all(root: session.root)
    let wanted = Set(arguments.words.compactMap(Int.init))
    if let word = arguments.words.first(where: { Int($0) == nil }) {
        throw CommandFailure.usage("history changes: \"\(word)\" is not a change number")
    }
    let events = (try? SavedTimeline(root: session.root).events) ?? []
    let adoptions = events.filter { $0.name == "configuration-adopted" }.map(\.seconds)
    for change in changes where wanted.isEmpty || wanted.contains(change.number) {
        let difference = ObjectDifference(from: change.old, to: change.new)
        // An agent's records would bury the administrator's changes.
        let lines = difference.removed + difference.added
        if wanted.isEmpty, !lines.isEmpty, lines.allSatisfy({ $0.contains(ReplicationRecord.prefix) }) { continue }
        if wanted.isEmpty, change.onlyRecordsLastNodes { continue }
        let root = change.new.root
        let program = root["update-client"].map { " using \($0)" } ?? ""
        let node = root["update-origin"].map { " on \($0)" } ?? ""
        let author = "\(root["update-user"] ?? "?")\(program)\(node)"
        // A CIB adopted from another node may combine several authors' changes and discard local ones, so its last
        // author is not responsible for all of them.
        let isAdopted = adoptions.contains { change.times.old < $0 && $0 <= change.times.new }
        session.console.printLines(
            session.console.styled("\(change.number)", .bold) + "  \(root["cib-last-written"] ?? "?")  "
                + (isAdopted ? "synchronized from another node; last changed by \(author)" : author),
            hanging: 4)
        difference.print(on: session.console, indent: "  ")
    }
}

/// Reverts one change, keeping later changes.
func undoChange(_ session: Session, _ arguments: Arguments) throws {
    let word = arguments.word(0)
    let owned = ClusterOwnedSettings(session)
    if word == nil { try waitForCompleteHistory(session) }
    var selected: ConfigurationChange?
    try ConfigurationChange.forEachFromNewest(root: session.root) { change in
        if word.map({ $0 == String(change.number) }) ?? !change.isAutomatic(owned) { selected = change }
        return selected == nil
    }
    guard let change = selected else {
        throw CommandFailure(
            .noSuchObject, "the configuration change to revert is not in this node's history",
            advice: "To list the changes, run: crm history changes")
    }
    try change.undo(allowsCombined: word != nil && session.options.forces, session)
    session.console.note(
        "reverted change \(change.number). To review the result, run: \(session.programName) history changes")
}

/// Waits until this node has saved the latest change. Otherwise, an earlier one would be taken for the latest.
private func waitForCompleteHistory(_ session: Session) throws(CommandFailure) {
    guard try session.connection().isLive else { return }
    let present = try session.connection().document().version
    for _ in 0..<50 {
        guard let saved = ConfigurationChange.newestSavedVersion(root: session.root), saved < present,
            !saved.sameConfiguration(as: present)
        else { return }
        session.facilities.pause(.milliseconds(200))
    }
    throw CommandFailure(
        .unavailable, "nothing was changed: this node has not saved the latest change to its disk",
        advice: "Run the command on another node. To look for the cause, run: \(session.programName) status")
}
