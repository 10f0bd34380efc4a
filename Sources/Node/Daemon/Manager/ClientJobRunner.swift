internal import Agents
internal import Basics
internal import Executor
internal import Linux
internal import PacemakerServices
internal import ResourceHost
internal import ResourceManager

/// Runs agents and the scheduler on behalf of Pacemaker clients.
///
/// Confined to the Pacemaker client thread. It starts its own scheduler process on first use, so the cluster never
/// waits for this work.
final class ClientJobRunner {
    private let loop: EventLoop
    private let log: Log
    private let answer: (ClientJob.Outcome) -> Void
    private var timers: [OperationExecutor.Timer: TimerID] = [:]
    private lazy var agents = AgentRunner<ClientJob.Run>(loop: loop, startsInBackground: true) { [unowned self] in
        answer(.agentFinished($0, $1))
    }
    private lazy var scheduler = SchedulerWorker(.init(files: WorkerFiles()), loop: loop, log: log) { [unowned self] in
        if case .failed(let reason) = $1 { log.warning("the scheduler failed on a CIB from a client: \(reason)") }
        answer(.scheduleComputed($1))
    }

    /// Creates a runner.
    ///
    /// - Parameter answer: receives the outcome of each job. It is called on the loop, possibly from within `perform`.
    init(loop: EventLoop, log: Log, answer: @escaping (ClientJob.Outcome) -> Void) {
        self.loop = loop
        self.log = log
        self.answer = answer
    }

    func perform(_ work: ClientJob) {
        switch work {
        case .run(let run, var invocation):
            // Secrets are only for the cluster's own resources.
            if invocation.secretsResource != nil, let missing = invocation.reveal({ _ in nil }) {
                return answer(.agentFinished(run, AgentOutcome(.notStarted(.secretMissing(missing)))))
            }
            agents.run(run, invocation)
        case .terminate(let run): agents.terminate(run)
        case .arm(let timer, let delay):
            timers[timer].map(loop.cancel)
            timers[timer] = loop.schedule(after: delay) { [unowned self] in
                timers[timer] = nil
                answer(.timerFired(timer))
            }
        case .cancel(let timer): timers.removeValue(forKey: timer).map(loop.cancel)
        case .computeSchedule(let id, let document): scheduler.compute(id, document: document, now: .now())
        }
    }

    /// Kills all running agents, but not the services that they started.
    func close() {
        for timer in timers.values { loop.cancel(timer) }
        timers = [:]
        agents.killAll()
        scheduler.close()
    }
}
