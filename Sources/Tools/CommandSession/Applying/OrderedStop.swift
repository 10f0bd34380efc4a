internal import Agents
internal import Basics
internal import CIB
internal import CRMSyntax
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Stops the running resources that a change deletes, while their groups and constraints still exist. Once they are
/// deleted, the scheduler stops them all at once, and would unmount a file system under the service that is writing to it.
struct OrderedStop {
    let resources: [String]
    private let old: CIBDocument
    /// The old CIB, with `target-role=Stopped` for those resources.
    private let stopped: CIBDocument
    /// The resources that the change itself leaves running, but that depend on these and are therefore restarted.
    let bystanders: [String]

    /// Returns `nil` if there is no order to keep.
    init?(before impact: ChangeImpact, of old: CIBDocument, _ session: Session) throws(CommandFailure) {
        let original = ConfigurationDraft(old)
        func stopping(_ ids: [String]) throws(CommandFailure) -> (document: CIBDocument, affected: Set<String>) {
            var draft = original
            for id in ids { try draft.setValue("target-role", "Stopped", in: "meta_attributes", ofResource: id) }
            let document: CIBDocument
            do { document = try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
            return (document, try session.impact.consequences(of: document, insteadOf: old).affected)
        }
        let devices = original.fenceDevices
        var ids = impact.abandoned.map { baseName($0) }.uniqued.filter {
            impact.stops[$0] != nil && !devices.contains($0) && original.resource($0) != nil
        }
        if ids.isEmpty { return nil }
        var result = try stopping(ids)
        if !result.affected.isSubset(of: impact.affected) {
            // A resource needs to go first only if the change also stops one that depends on it.
            for id in ids where try stopping([id]).affected.intersection(impact.affected).count < 2 {
                ids.removeAll { $0 == id }
            }
            result = try stopping(ids)
        }
        guard result.affected.count > 1 else { return nil }
        (resources, self.old, stopped) = (ids, old, result.document)
        bystanders = result.affected.subtracting(impact.affected).sorted()
    }

    /// Stops the resources, and calls `delete` with the CIB in which they are stopped. If the wait or `delete` fails, they
    /// are started again.
    func run(_ session: Session, then delete: (CIBDocument) throws(CommandFailure) -> Void) throws(CommandFailure) {
        let (names, limit) = (list(resources, last: "and"), session.options.waitLimit)
        session.facilities.interruptions.hold()
        session.options.waitLimit = max(limit, 600)
        defer {
            session.options.waitLimit = limit
            session.facilities.interruptions.release()
        }
        try commitChange(from: old, to: stopped, session)
        session.console.note("stopping \(names) first, so that their order is kept")
        do {
            try session.wait.untilIdle(
                advice: "The file was not applied. To see why, run: \(session.programName) status")
            try requireStopped(session)
            try delete(stopped)
        } catch {
            guard (try? commitChange(from: stopped, to: old, session)) != nil else {
                let command = "\(session.programName) resource start \(resources.joined(separator: " "))"
                throw CommandFailure(
                    error.code, error.message,
                    advice: "\(names) may remain stopped. Apply the file again, or to go back, run: \(command)")
            }
            session.console.note("nothing was deleted, and \(names) may run again")
            throw error
        }
    }

    /// The cluster is also idle after a stop has failed, or when maintenance mode has begun meanwhile.
    private func requireStopped(_ session: Session) throws(CommandFailure) {
        session.editor.invalidateCachedCIB()
        let active = try session.cluster.status().instances.filter { $0.isPartlyActive }.map(\.configuredID)
        guard let id = resources.first(where: active.contains) else { return }
        throw CommandFailure(
            .unsafe, "the file was not applied, because \(id) did not stop",
            advice: "To find out why, run: \(session.programName) status")
    }
}

/// Commits the differences between two configurations, and keeps what others have changed meanwhile.
func commitChange(from old: CIBDocument, to new: CIBDocument, _ session: Session) throws(CommandFailure) {
    var draft = ConfigurationDraft(old)
    (draft.configuration, draft.replaysSavedState) = (new.configuration, true)
    try session.editor.commit(draft, checks: false)
}
