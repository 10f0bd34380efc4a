internal import Agents

/// The starts, stops, promotions and demotions that are in progress on a host, and the daemon's journal of them. Both
/// outlive the daemon, but not the boot.
struct RunningActions {
    /// What becomes of an action's command when the next daemon tries to end it.
    enum Fate {
        case killed
        /// Another service, such as systemd, does the work. It continues until the resource is stopped.
        case delegated
        /// Its process cannot be killed.
        case survives
    }

    struct Action {
        let id: Int
        let subject: AgentInvocation.ResourceAction
        /// Whether this is a start or promotion that no monitor can see until it is complete.
        let isDeferred: Bool
        /// `nil` until the next daemon has started.
        fileprivate var fate: Fate?
    }

    private var actions: [Action] = []
    private var journal: [AgentInvocation.ResourceAction] = []
    private var lastID = 0

    /// The resources that are on their way up, but not yet visible.
    var pending: [String] { actions.filter(\.isDeferred).map(\.subject.resource) }

    var isEmpty: Bool { actions.isEmpty }

    /// Returns the new action's ID.
    mutating func begin(_ subject: AgentInvocation.ResourceAction, isDeferred: Bool) -> Int {
        lastID += 1
        actions.append(Action(id: lastID, subject: subject, isDeferred: isDeferred))
        journal = journal.filter { $0.resource != subject.resource } + [subject]
        return lastID
    }

    /// Ends an action. Returns `nil` if it has been killed or cancelled.
    ///
    /// - Parameter isOrphan: whether its daemon has gone, so that it stays in the journal.
    mutating func end(_ id: Int, isOrphan: Bool) -> Action? {
        guard let index = actions.firstIndex(where: { $0.id == id }) else { return nil }
        let action = actions.remove(at: index)
        if !isOrphan { journal.removeAll { $0.resource == action.subject.resource } }
        return action
    }

    /// Records a successful stop, which cancels what other services still do for the resource.
    mutating func stopped(_ resource: String) {
        actions.removeAll { $0.subject.resource == resource && $0.fate == .delegated }
    }

    /// Does what `ActionJournal.endInterruptedActions` does when a daemon starts.
    mutating func endInterrupted(_ fate: () -> Fate) -> [InterruptedAction] {
        for index in actions.indices where actions[index].fate == nil { actions[index].fate = fate() }
        actions.removeAll { $0.fate == .killed }
        let interrupted = journal.map { entry in
            let hasSurvivors = actions.contains { $0.subject.resource == entry.resource && $0.fate == .survives }
            return InterruptedAction(entry, hasSurvivors: hasSurvivors)
        }
        journal = interrupted.filter(\.hasSurvivors).map(\.action)
        return interrupted
    }
}
