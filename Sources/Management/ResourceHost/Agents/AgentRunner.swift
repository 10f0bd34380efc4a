package import Agents
internal import CLinux
package import Linux

/// A last step of a run, after the agent's process has ended. It must call `finish` once, on the loop's thread, with the
/// outcome to report. `session` is the ID of the agent's session, or `nil` if the agent never started.
package typealias AgentConclusion = (
    _ outcome: AgentOutcome, _ session: Int32?, _ finish: @escaping (AgentOutcome) -> Void
) -> Void

/// Runs agents as child processes and monitors them on an event loop. Operations on systemd units need no process.
///
/// The completion handler is called exactly once for each agent run, and never before `run` has returned. Use a runner
/// only on the thread of its event loop.
package final class AgentRunner<Key: Hashable> {
    private let loop: EventLoop
    private let completion: (Key, AgentOutcome) -> Void
    private let spawner: Spawner?
    private let journal: ActionJournal?
    private var processes: [Key: AgentProcess] = [:]
    private let units: UnitRunner<Key>

    /// Creates a runner that monitors its agents on `loop`.
    ///
    /// - Parameters:
    ///   - startsInBackground: Whether processes are started on worker threads, so that a hung file system cannot block
    ///     the loop. A new process then appears in `processIDs` only after its worker thread has reported the start.
    ///   - journal: Where to note the running resource actions. Those that `killAll` ends stay in it.
    ///   - completion: Called on the loop's thread with the outcome of each run.
    package init(
        loop: EventLoop, startsInBackground: Bool = false, journal: ActionJournal? = nil,
        completion: @escaping (Key, AgentOutcome) -> Void
    ) {
        spawner = startsInBackground ? Spawner(loop: loop) : nil
        units = UnitRunner(loop: loop)
        self.loop = loop
        self.journal = journal
        self.completion = completion
    }

    /// The number of runs that have not completed yet.
    package var runningCount: Int { processes.count + units.runningCount }

    /// The process IDs of the runs that have not completed yet. No other code may reap these children.
    package var processIDs: [Int32] { processes.values.compactMap(\.processID) }

    /// Starts a run. `key` must not belong to a run that is still in progress.
    package func run(
        _ key: Key, _ invocation: AgentInvocation, prepare: AgentPreparation? = nil, conclude: AgentConclusion? = nil
    ) {
        precondition(processes[key] == nil, "a run with this key is still in progress")
        if let operation = invocation.unitOperation {
            journal?.began(invocation)
            return units.run(key, operation, timeout: invocation.timeout) { [weak self] outcome in
                self?.journal?.finished(invocation)
                self?.completion(key, outcome)
            }
        }
        let process = AgentProcess(SpawnJob(invocation, prepare: prepare, journal: journal), loop: loop) {
            [weak self] outcome in
            guard let self else { return }
            guard let conclude else { return finish(key, invocation, outcome) }
            conclude(outcome, processes[key]?.session) { [weak self] in self?.finish(key, invocation, $0) }
        }
        processes[key] = process
        process.start(with: spawner)
    }

    /// Aborts a run: sends SIGTERM to its process group, and SIGKILL after the grace period. The outcome is still
    /// delivered.
    package func terminate(_ key: Key) {
        processes[key]?.terminate(as: .terminated)
        units.terminate(key)
    }

    /// Kills every process group at once, without delivering outcomes. Used when the daemon exits.
    package func killAll() {
        for process in processes.values { process.abandon() }
        processes.removeAll()
        units.abandonAll()
    }

    private func finish(_ key: Key, _ invocation: AgentInvocation, _ outcome: AgentOutcome) {
        guard processes.removeValue(forKey: key) != nil else { return }
        journal?.finished(invocation)
        completion(key, outcome)
    }
}
