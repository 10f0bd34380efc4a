internal import Agents
internal import CLinux
internal import ClusterTypes
internal import EventLoop
internal import Glibc
internal import SystemAccess

/// One run of an agent's program: from its start to its end, its timeout and its output.
///
/// The run is over when the program itself ends, even when children of it still hold its output open: a service that an
/// agent started and left running is no part of the run. A run that is cut short takes its whole process group with it.
final class AgentProcess {
    private enum State {
        case starting
        /// Given up before the program was started; the answer follows.
        case cancelled
        case running(pid_t, descriptor: Int32)
        /// SIGTERM or SIGKILL was sent, for this reason.
        case ending(pid_t, descriptor: Int32, as: AgentOutcome.Ending)
        /// Answered, though not even SIGKILL has ended it yet: still to be reaped.
        case lingering(pid_t, descriptor: Int32)
        case over
    }

    /// How long a killed process may take to vanish before the run is answered without it (uninterruptible sleep).
    private static let vanishGrace = Duration.seconds(1)

    private let job: SpawnJob
    private var invocation: AgentInvocation { job.invocation }
    private let loop: EventLoop
    private let completion: (AgentOutcome) -> Void
    private let output: OutputCapture
    private let errorOutput: OutputCapture
    private var state = State.starting
    private var timer: TimerID?

    init(_ job: SpawnJob, loop: EventLoop, completion: @escaping (AgentOutcome) -> Void) {
        self.job = job
        self.loop = loop
        self.completion = completion
        output = OutputCapture(limit: job.invocation.outputLimit)
        errorOutput = OutputCapture(limit: job.invocation.outputLimit)
    }

    /// The process, until it is reaped.
    var processID: pid_t? {
        switch state {
        case .starting, .cancelled, .over: nil
        case .running(let process, _), .ending(let process, _, as: _), .lingering(let process, _): process
        }
    }

    /// - Parameter spawner: `nil` to start the program on this thread.
    func start(with spawner: Spawner?) {
        guard let spawner else { return started(job.perform()) }
        arm(invocation.timeout) { $0.terminate(as: .timedOut) }
        spawner.start(job) { self.started($0) }
    }

    private func started(_ result: Result<SpawnedProcess, SpawnFailure>) {
        switch (result, state) {
        case (.failure(let failure), _):
            answerSoon(AgentOutcome(.notStarted(failure.reason)))
        case (.success(let child), .cancelled), (.success(let child), .over):
            kill(-child.process, SIGKILL)
            close(child.output)
            close(child.errorOutput)
            loop.reapLater(child.process)
        case (.success(let child), _):
            output.open(child.output, on: loop)
            errorOutput.open(child.errorOutput, on: loop)
            watch(child.process)
        }
    }

    /// Ends the process group, politely first; `ending` is what the outcome will say.
    func terminate(as ending: AgentOutcome.Ending) {
        if case .starting = state {
            job.cancel()
            state = .cancelled
            return answerSoon(AgentOutcome(ending))
        }
        guard case .running(let process, let descriptor) = state else { return }
        state = .ending(process, descriptor: descriptor, as: ending)
        kill(-process, SIGTERM)
        arm(invocation.killGrace) { $0.killHard() }
    }

    /// Kills the process group without an answer.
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

    // MARK: - From start to end

    private func watch(_ process: pid_t) {
        let descriptor = lockstep_pidfd_open(process)
        guard descriptor >= 0 else { return giveUpWatching(process, "pidfd_open: \(String(cString: strerror(errno)))") }
        do {
            // Strong on purpose: the loop keeps the run alive until its process is reaped.
            try loop.watch(descriptor, for: .readable) { _ in self.processEnded() }
        } catch {
            close(descriptor)
            return giveUpWatching(process, "\(error)")
        }
        state = .running(process, descriptor: descriptor)
        arm(invocation.timeout) { $0.terminate(as: .timedOut) }
    }

    /// A process that cannot be watched cannot be let run.
    private func giveUpWatching(_ process: pid_t, _ reason: String) {
        kill(-process, SIGKILL)
        loop.reapLater(process)
        answerSoon(AgentOutcome(.notStarted(.refused(reason))))
    }

    private func killHard() {
        guard case .ending(let pid, let descriptor, as: let ending) = state else { return }
        kill(-pid, SIGKILL)
        arm(Self.vanishGrace) { $0.answer(ending, leaving: .lingering(pid, descriptor: descriptor)) }
    }

    private func processEnded() {
        switch state {
        case .starting, .cancelled, .over: break
        case .running(let process, let descriptor):
            answer(reap(process, descriptor), leaving: .over)
        case .ending(let process, let descriptor, as: let ending):
            // While its leader is not reaped the group's number cannot belong to somebody else.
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
        switch (try? Subprocess.wait(for: process)) ?? .signalled(0) {
        case .exited(let code): return .exited(code)
        case .signalled(let signal): return .signalled(signal)
        }
    }

    // MARK: - The answer

    private func answer(_ ending: AgentOutcome.Ending, leaving next: State) {
        output.drain()
        errorOutput.drain()
        let outcome = AgentOutcome(
            ending, output: output.text, errorOutput: errorOutput.text,
            isTruncated: output.isTruncated || errorOutput.isTruncated)
        settle(next)
        completion(outcome)
    }

    private func answerSoon(_ outcome: AgentOutcome) {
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
        timer = loop.schedule(after: delay) { [weak self] in
            guard let self else { return }
            timer = nil
            action(self)
        }
    }
}
