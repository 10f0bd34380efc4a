package import Agents
internal import CLinux
package import EventLoop
internal import Glibc

/// Runs agents as child processes, watched on an event loop.
///
/// Each run answers exactly once, never from within `run`. Confined to the loop's thread.
package final class AgentRunner<Key: Hashable> {
    private let loop: EventLoop
    private let completion: (Key, AgentOutcome) -> Void
    private let spawner: Spawner?
    private var processes: [Key: AgentProcess] = [:]

    /// - Parameters:
    ///   - startsInBackground: whether programs are started on other threads, so that a hung file system cannot block the loop.
    ///     `processIDs` then lacks a program until the loop has heard of its start.
    ///   - completion: called on the loop's thread with the outcome of each run.
    package init(
        loop: EventLoop, startsInBackground: Bool = false, completion: @escaping (Key, AgentOutcome) -> Void
    ) {
        spawner = startsInBackground ? Spawner(loop: loop) : nil
        self.loop = loop
        self.completion = completion
    }

    /// How many runs have not answered yet.
    package var runningCount: Int { processes.count }

    /// The processes of the runs that have not answered yet: children that nobody else may reap.
    package var processIDs: [Int32] { processes.values.compactMap(\.processID) }

    /// Starts a run. `key` must not name one that has not answered yet.
    package func run(_ key: Key, _ invocation: AgentInvocation, prepare: AgentPreparation? = nil) {
        precondition(processes[key] == nil, "a run with this key is still in progress")
        let process = AgentProcess(SpawnJob(invocation, prepare: prepare), loop: loop) { [weak self] outcome in
            self?.finish(key, outcome)
        }
        processes[key] = process
        process.start(with: spawner)
    }

    /// Ends a run before its time: SIGTERM to its process group, SIGKILL after its grace. The outcome still comes.
    package func terminate(_ key: Key) { processes[key]?.terminate(as: .terminated) }

    /// Kills every process group at once, without answers: the daemon is ending.
    package func killAll() {
        for process in processes.values { process.abandon() }
        processes.removeAll()
    }

    private func finish(_ key: Key, _ outcome: AgentOutcome) {
        guard processes.removeValue(forKey: key) != nil else { return }
        completion(key, outcome)
    }
}
