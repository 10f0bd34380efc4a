internal import Agents

/// The resources that were last seen running on this host since it booted, by this daemon or an earlier one.
///
/// The operation history says the same, except for a resource that was deleted while it was running: its history is
/// lost when the daemon restarts, and nothing probes it.
struct ActiveResources: Sendable {
    private(set) var names: Set<String>

    init(_ names: [String]) { self.names = Set(names) }

    /// Takes note of a result. Returns what the journal must remember, if the result is news.
    mutating func learn(from result: OperationResult) -> JournalNote? {
        let request = result.request
        // Fence devices and connections to remote nodes end with the daemon.
        guard request.interval == .zero, request.agent.standard != .stonith, !request.agent.isConnection else {
            return nil
        }
        let state = result.status == .done ? result.code.withoutDegradation : .genericError
        switch (request.operation, state) {
        case ("stop", _), ("monitor", .notRunning), ("monitor", .notInstalled):
            // After a failed stop, the node is fenced or the resource is blocked.
            return names.remove(request.resource).map(JournalNote.stopped)
        case ("start", .ok), ("migrate_from", .ok), ("monitor", .ok), ("monitor", .runningPromoted):
            return names.insert(request.resource).inserted ? .active(request.resource) : nil
        default: return nil
        }
    }
}
