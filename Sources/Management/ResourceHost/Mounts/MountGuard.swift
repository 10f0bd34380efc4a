package import Agents
internal import Linux
internal import Synchronization

/// Checks the stops of `Filesystem` agents against the kernel's mount table. `MountLedger` has the rules.
///
/// Any thread may use it. Only `willRun` accesses a file system, and may block.
package final class MountGuard: Sendable {
    /// A start, stop or monitor of a `Filesystem` resource.
    package struct Call: Sendable {
        fileprivate let resource: String
        fileprivate let action: String
        fileprivate let directory: String

        /// Returns `nil` for any other agent run.
        package init?(_ invocation: AgentInvocation) {
            guard let subject = invocation.containment, subject.agent.type == "Filesystem",
                let action = invocation.arguments.first, ["start", "stop", "monitor"].contains(action)
            else { return nil }
            (resource, self.action) = (subject.resource, action)
            directory = invocation.environment.first { $0.name == "OCF_RESKEY_directory" }?.value ?? ""
        }
    }

    private struct State {
        var ledger: MountLedger
        /// For each running call that may make or adopt a mount, its real directory and the mounts that were on it.
        var preparations: [String: (directory: String, mounts: [MountLedger.Entry])] = [:]
    }

    private let journal: ActionJournal?
    private let state: Mutex<State>

    /// - Parameter journal: Keeps the ledger for the next daemon.
    package init(journal: ActionJournal?) {
        self.journal = journal
        state = Mutex(State(ledger: MountLedger(text: journal?.memory(.mounts) ?? "")))
    }

    /// Call this just before the agent runs.
    package func willRun(_ call: Call) {
        guard call.action != "stop", call.directory.hasPrefix("/") else { return }
        // Resolving the path of a mount whose server is gone would block, so that is done only while no mount is known.
        // One that an administrator has made again by hand has another ID.
        var ledger = state.withLock { $0.ledger }
        if call.action == "monitor", ledger.hasMount(of: call.resource),
            !ledger.leftovers(of: call.resource, in: Self.table()).isEmpty
        {
            return
        }
        let directory = resolvedPath(call.directory)
        let mounts = Self.table().filter { $0.directory == directory }
        state.withLock { $0.preparations[call.resource] = (directory, mounts) }
    }

    /// Returns the agent's outcome, or a failure if it is a successful stop that has left the resource's mount.
    package func check(_ outcome: AgentOutcome, of call: Call) -> AgentOutcome {
        state.withLock { state in
            var (outcome, previous) = (outcome, state.ledger)
            let isSuccess = outcome.ending == .exited(ResultCode.ok.rawValue)
            if let (directory, before) = state.preparations.removeValue(forKey: call.resource) {
                let present = Self.table().filter { $0.directory == directory }
                state.ledger.note(
                    call.resource, present: present, before: call.action == "start" ? before : nil, isRunning: isSuccess
                )
            }
            if call.action == "stop", isSuccess,
                let left = state.ledger.leftovers(of: call.resource, in: Self.table()).last
            {
                outcome.ending = .exited(ResultCode.genericError.rawValue)
                outcome.errorOutput +=
                    "\nocf-exit-reason:the agent reports a stop, but \(left.source) is still mounted on \(left.directory)\n"
            }
            if state.ledger != previous { journal?.note(.remember(.mounts, state.ledger.text)) }
            return outcome
        }
    }

    private static func table() -> [MountLedger.Entry] {
        Mount.all().map { MountLedger.Entry(id: $0.id, directory: $0.directory, source: $0.source) }
    }
}
