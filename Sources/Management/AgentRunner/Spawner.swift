package import Agents
internal import EventLoop
internal import Glibc
internal import Synchronization

/// Completes an invocation just before its program starts. It may block, and may run on another thread.
///
/// Returns why the program must not start; `nil` when it may.
package typealias AgentPreparation = @Sendable (inout AgentInvocation) -> AgentOutcome.StartFailure?

/// One start of a program, which can be cancelled from another thread.
final class SpawnJob: Sendable {
    let invocation: AgentInvocation
    private let prepare: AgentPreparation?
    private let isCancelled = Atomic(false)

    init(_ invocation: AgentInvocation, prepare: AgentPreparation?) {
        self.invocation = invocation
        self.prepare = prepare
    }

    func cancel() { isCancelled.store(true, ordering: .sequentiallyConsistent) }

    /// Blocks while the kernel looks for the program and loads it.
    func perform() -> Result<SpawnedProcess, SpawnFailure> {
        var invocation = invocation
        if let failure = prepare?(&invocation) { return .failure(SpawnFailure(failure)) }
        guard let path = invocation.executables.first(where: { access($0, F_OK) == 0 }) else {
            return .failure(SpawnFailure(.missing(invocation.executables.last ?? "")))
        }
        // A start that was given up must not happen when the file system answers at last.
        if isCancelled.load(ordering: .sequentiallyConsistent) { return .failure(SpawnFailure(.refused("cancelled"))) }
        let result = spawn(path, invocation)
        if case .success(let child) = result, isCancelled.load(ordering: .sequentiallyConsistent) {
            kill(-child.process, SIGKILL)
        }
        return result
    }
}

/// Starts programs on threads of its own, so that an agent on a hung file system delays only the runs of that agent.
///
/// Confined to one loop. The threads live as long as it does, because a program is killed when the thread that started it ends.
final class Spawner {
    /// Each stuck agent occupies one thread; beyond this many, agents share them.
    private static let threadLimit = 32

    /// What a start reads from disk.
    private struct Files: Equatable {
        var executables: [String]
        var readsSecrets: Bool
    }

    private let loop: EventLoop
    private var lanes: [(files: Files, queue: WorkQueue)] = []

    init(loop: EventLoop) { self.loop = loop }

    /// - Parameter completion: called on the loop; from within this call only when no thread can be created.
    func start(_ job: SpawnJob, completion: @escaping (Result<SpawnedProcess, SpawnFailure>) -> Void) {
        let files = Files(executables: job.invocation.executables, readsSecrets: job.invocation.secretsOwner != nil)
        guard let queue = queue(for: files) else { return completion(job.perform()) }
        let mailbox = loop.makeMailbox(completion)
        queue.submit { mailbox.post(job.perform()) }
    }

    private func queue(for files: Files) -> WorkQueue? {
        if let lane = lanes.first(where: { $0.files == files }) { return lane.queue }
        if let idle = lanes.firstIndex(where: { $0.queue.backlog == 0 }) {
            lanes[idle].files = files
            return lanes[idle].queue
        }
        guard lanes.count < Self.threadLimit, let queue = try? WorkQueue(name: "agent start") else {
            return lanes.map(\.queue).min { $0.backlog < $1.backlog }
        }
        lanes.append((files, queue))
        return queue
    }
}
