internal import AgentRunner
internal import Agents
internal import ClusterStore
internal import ClusterTypes
internal import EventLoop
internal import ResourceManager
internal import Synchronization

/// Runs the agents of a node, and keeps their secrets, on a thread of its own.
///
/// Whoever starts a program stands still until the kernel has loaded it. Meanwhile the resource manager can record results and order
/// the next operations. A secret is two files: only the thread that reads it can replace it without being seen halfway.
final class AgentDriver {
    /// What reaches the driver from other threads.
    enum Message: Sendable {
        /// Answered exactly once, unless the node ends first.
        case run(AgentRun, AgentInvocation)
        /// Ends a run before its time; its outcome still comes.
        case terminate(AgentRun)
        /// The request, if there is one, is answered when the secret is on disk or cannot be.
        case storeSecret(Secret, isCopy: Bool, RequestID?)
        /// Answered when there are any.
        case readSecrets
        /// Somebody wants to know whether this thread answers.
        case called(@Sendable () -> Void)
        /// Kills the agents that still run; what they started stays as it is.
        case killAll
    }

    /// What the driver tells other threads.
    struct Outlets: Sendable {
        var finished: @Sendable (AgentRun, AgentOutcome) -> Void
        var secretsRead: @Sendable ([Secret]) -> Void
        var respond: @Sendable (RequestID, ClientResponse) -> Void
    }

    /// Says that the node ends. A message would wait behind the runs that it is to prevent: a fenced node must not begin them.
    final class Ending: Sendable {
        private let flag = Atomic(false)

        var hasBegun: Bool { flag.load(ordering: .relaxed) }
        func begin() { flag.store(true, ordering: .relaxed) }
    }

    let ending = Ending()
    private let secrets: SecretFolder
    private let loop: EventLoop
    private let log: Log
    private let outlets: Outlets
    private lazy var runner = AgentRunner<AgentRun>(loop: loop) { [unowned self] in finish($0, $1) }
    /// The values of the secrets that running agents were given.
    private var revealed: [AgentRun: [String]] = [:]

    init(secrets: SecretFolder, loop: EventLoop, log: Log, outlets: Outlets) {
        self.secrets = secrets
        self.loop = loop
        self.log = log
        self.outlets = outlets
    }

    func receive(_ message: Message) {
        switch message {
        case .run(let run, let invocation): if !ending.hasBegun { start(run, invocation) }
        case .terminate(let run): runner.terminate(run)
        case .storeSecret(let secret, let isCopy, let request): store(secret, isCopy: isCopy, for: request)
        case .readSecrets:
            let known = secrets.all()
            if !known.isEmpty { outlets.secretsRead(known) }
        case .called(let answer): answer()
        case .killAll: runner.killAll()
        }
    }

    private func start(_ run: AgentRun, _ invocation: AgentInvocation) {
        guard let owner = invocation.secretsOwner else { return runner.run(run, invocation) }
        var invocation = invocation
        var values: [String] = []
        let missing = invocation.reveal { parameter in
            let value = secrets.value(of: parameter, ofResource: owner)
            if let value { values.append(value) }
            return value
        }
        if let missing { return outlets.finished(run, AgentOutcome(.notStarted(.secretMissing(missing)))) }
        revealed[run] = values
        // Without these, shell agents log to standard error, where secrets are taken out, and not past it.
        invocation.environment.removeAll { ["HA_LOGFILE", "HA_LOGFACILITY"].contains($0.name) }
        runner.run(run, invocation)
    }

    private func finish(_ run: AgentRun, _ outcome: AgentOutcome) {
        var outcome = outcome
        if let values = revealed.removeValue(forKey: run) {
            let isDevice = if case .fencer = run { true } else { false }
            outcome.conceal(values, keepsOutput: isDevice && outcome.ending == .exited(0))
        }
        outlets.finished(run, outcome)
    }

    private func store(_ secret: Secret, isCopy: Bool, for request: RequestID?) {
        do {
            try secrets.store(secret, isCopy: isCopy)
            if let request { outlets.respond(request, .done) }
        } catch {
            log.error("\(secret) could not be stored: \(error)")
            if let request { outlets.respond(request, .refused(ClientFailure(.failed, error.description))) }
        }
    }
}
