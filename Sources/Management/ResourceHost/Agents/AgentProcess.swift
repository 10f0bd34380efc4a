internal import Agents
internal import CLinux
internal import Glibc
internal import Linux
internal import Synchronization

/// One execution of an agent, including its timeout and its output.
///
/// The run ends when the agent's own process exits, even if its children still hold the output pipes open: a service
/// that the agent started is not part of the run. If a run is aborted, its whole process group is killed.
final class AgentProcess {
    private enum State {
        case starting
        /// The run was aborted before the process started. The outcome has yet to be delivered.
        case cancelled
        case running(pid_t, descriptor: Int32)
        /// The process has been sent SIGTERM or SIGKILL and has not exited yet. `as` is the reason that will be
        /// reported for the run, such as `.timedOut`.
        case ending(pid_t, descriptor: Int32, as: AgentOutcome.Ending)
        /// The outcome was delivered, but the process has survived SIGKILL so far and must still be reaped.
        case lingering(pid_t, descriptor: Int32)
        case over
    }

    /// How long to wait for a process to exit after SIGKILL before its outcome is delivered anyway. A process in
    /// uninterruptible sleep does not exit at once.
    private static let killWait = Duration.seconds(1)

    private let job: SpawnJob
    private var invocation: AgentInvocation { job.invocation }
    private let loop: EventLoop
    private let completion: (AgentOutcome) -> Void
    private let output: OutputCapture
    private let errorOutput: OutputCapture
    private var state = State.starting
    private var timer: TimerID?
    /// The session that the agent leads or has led, or `nil` if it never started.
    private(set) var session: pid_t?

    init(_ job: SpawnJob, loop: EventLoop, completion: @escaping (AgentOutcome) -> Void) {
        self.job = job
        self.loop = loop
        self.completion = completion
        output = OutputCapture(limit: job.invocation.outputLimit)
        errorOutput = OutputCapture(limit: job.invocation.outputLimit)
    }

    /// The agent's process ID, or `nil` before the process has started and after it has been reaped.
    var processID: pid_t? {
        switch state {
        case .starting, .cancelled, .over: nil
        case .running(let process, _), .ending(let process, _, as: _), .lingering(let process, _): process
        }
    }

    /// Starts the agent's process.
    ///
    /// - Parameter spawner: Starts the process on a worker thread. Pass `nil` to start it on the current thread.
    func start(with spawner: Spawner?) {
        guard let spawner else { return started(job.perform()) }
        arm(invocation.timeout) { $0.terminate(as: .timedOut) }
        spawner.start(job) { self.started($0) }
    }

    private func started(_ result: Result<SpawnedProcess, SpawnFailure>) {
        switch (result, state) {
        case (.failure(let failure), _):
            deliverLater(AgentOutcome(.notStarted(failure.reason)))
        case (.success(let child), .cancelled), (.success(let child), .over):
            kill(-child.process, SIGKILL)
            close(child.output)
            close(child.errorOutput)
            loop.reapLater(child.process)
        case (.success(let child), _):
            session = child.process
            output.open(child.output, on: loop)
            errorOutput.open(child.errorOutput, on: loop)
            watch(child.process)
        }
    }

    /// Sends SIGTERM to the process group, and SIGKILL after the grace period.
    ///
    /// - Parameter ending: The reason to report for the run, such as `.timedOut`.
    func terminate(as ending: AgentOutcome.Ending) {
        if case .starting = state {
            job.cancel()
            state = .cancelled
            return deliverLater(AgentOutcome(ending))
        }
        guard case .running(let process, let descriptor) = state else { return }
        state = .ending(process, descriptor: descriptor, as: ending)
        kill(-process, SIGTERM)
        arm(invocation.killGrace) { $0.sendSIGKILL() }
    }

    /// Kills the process group without delivering an outcome.
    func abandon() {
        switch state {
        case .starting, .cancelled, .over: job.cancel()
        case .running(let process, let descriptor), .ending(let process, let descriptor, as: _),
            .lingering(let process, let descriptor):
            kill(-process, SIGKILL)
            loop.unwatch(descriptor)
            close(descriptor)
        }
        settle(.over)
    }

    // MARK: - Watching the process

    private func watch(_ process: pid_t) {
        let descriptor = lockstep_pidfd_open(process)
        guard descriptor >= 0 else { return giveUpWatching(process, "pidfd_open: \(String(cString: strerror(errno)))") }
        do {
            // The strong reference is intentional: the loop keeps the run alive until its process is reaped.
            try loop.watch(descriptor, for: .readable) { _ in self.processEnded() }
        } catch {
            close(descriptor)
            return giveUpWatching(process, "\(error)")
        }
        state = .running(process, descriptor: descriptor)
        arm(invocation.timeout) { run in
            // If the daemon was paused, the agent may have exited long before this timer is handled.
            var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
            if poll(&request, 1, 0) > 0 { run.processEnded() } else { run.terminate(as: .timedOut) }
        }
    }

    /// Kills a process whose exit cannot be monitored on the event loop, and reports the run as not started.
    private func giveUpWatching(_ process: pid_t, _ reason: String) {
        kill(-process, SIGKILL)
        loop.reapLater(process)
        deliverLater(AgentOutcome(.notStarted(.refused(reason))))
    }

    private func sendSIGKILL() {
        guard case .ending(let pid, let descriptor, as: let ending) = state else { return }
        kill(-pid, SIGKILL)
        arm(Self.killWait) { $0.answer(ending, leaving: .lingering(pid, descriptor: descriptor)) }
    }

    private func processEnded() {
        switch state {
        case .starting, .cancelled, .over: break
        case .running(let process, let descriptor):
            answer(reap(process, descriptor), leaving: .over)
        case .ending(let process, let descriptor, as: let ending):
            // Kill the group before reaping its leader, while the process group ID cannot be reused.
            kill(-process, SIGKILL)
            _ = reap(process, descriptor)
            answer(ending, leaving: .over)
        case .lingering(let process, let descriptor):
            _ = reap(process, descriptor)
            state = .over
        }
    }

    private func reap(_ process: pid_t, _ descriptor: Int32) -> AgentOutcome.Ending {
        loop.unwatch(descriptor)
        close(descriptor)
        switch (try? Subprocess.wait(for: process)) ?? .signaled(0) {
        case .exited(let code): return .exited(code)
        case .signaled(let signal): return .signaled(signal)
        }
    }

    // MARK: - Delivering the outcome

    private func answer(_ ending: AgentOutcome.Ending, leaving next: State) {
        output.drain()
        errorOutput.drain()
        var outcome = AgentOutcome(
            ending, output: output.text, errorOutput: errorOutput.text,
            isTruncated: output.isTruncated || errorOutput.isTruncated)
        outcome.program = job.program.withLock { $0 }
        settle(next)
        completion(outcome)
    }

    private func deliverLater(_ outcome: AgentOutcome) {
        loop.schedule(after: .zero) { [self] in
            if case .over = state { return }
            settle(.over)
            completion(outcome)
        }
    }

    private func settle(_ next: State) {
        state = next
        if let timer { loop.cancel(timer) }
        timer = nil
        output.close(on: loop)
        errorOutput.close(on: loop)
    }

    private func arm(_ delay: Duration, _ action: @escaping (AgentProcess) -> Void) {
        if let timer { loop.cancel(timer) }
        let work = { [weak self] in
            guard let self else { return }
            timer = nil
            action(self)
        }
        // A resource agent is paused with its node. The timeout of a fence agent is a promise to the other nodes.
        let isResourceAgent = invocation.containment != nil
        timer = isResourceAgent ? loop.scheduleTimeout(after: delay, work) : loop.schedule(after: delay, work)
    }
}
