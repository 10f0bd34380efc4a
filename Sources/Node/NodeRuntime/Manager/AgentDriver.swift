internal import APIMessages
internal import AgentRunner
internal import Agents
internal import ClusterStore
internal import ClusterTypes
internal import EventLoop
internal import ResourceManager
internal import Synchronization

/// Runs the agents of a node, and keeps their secrets, on a thread of its own.
///
/// The thread runs the fence agents, so it never accesses a disk: programs are started, and secrets read and written, on others.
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

    /// The values of the secrets that a run was given, as found on the thread that starts it.
    private final class RevealedValues: Sendable { let all = Mutex<[String]>([]) }

    /// How long after a failed write of a secret it is tried again.
    private static let retryInterval = Duration.seconds(5)

    let ending = Ending()
    private let secrets: SecretCache
    private let secretsDisk: WorkQueue
    private let loop: EventLoop
    private let log: Log
    private let outlets: Outlets
    private lazy var runner = AgentRunner<AgentRun>(loop: loop, startsInBackground: true) { [unowned self] in
        finish($0, $1)
    }
    private var revealed: [AgentRun: RevealedValues] = [:]
    /// Secrets that are in effect but could not be written, by their descriptions.
    private var unwritten: [String: Secret] = [:]

    init(secrets: SecretFolder, loop: EventLoop, log: Log, outlets: Outlets) throws(SystemCallFailure) {
        self.secrets = SecretCache(secrets)
        secretsDisk = try WorkQueue(name: "secrets disk")
        self.loop = loop
        self.log = log
        self.outlets = outlets
    }

    func receive(_ message: Message) {
        switch message {
        case .run(let run, let invocation): if !ending.hasBegun { start(run, invocation) }
        case .terminate(let run): runner.terminate(run)
        case .storeSecret(let secret, let isCopy, let request):
            secrets.stage(secret, isCopy: isCopy)
            write(secret, for: request)
        case .readSecrets:
            secretsDisk.submit { [secrets, outlets] in
                let known = secrets.all()
                if !known.isEmpty { outlets.secretsRead(known) }
            }
        case .called(let answer): answer()
        case .killAll: runner.killAll()
        }
    }

    private func start(_ run: AgentRun, _ invocation: AgentInvocation) {
        let values = invocation.secretsOwner.map { _ in RevealedValues() }
        revealed[run] = values
        runner.run(run, invocation) { [secrets, ending] invocation in
            if let owner = invocation.secretsOwner {
                let missing = invocation.reveal { parameter in
                    let value = secrets.value(of: parameter, ofResource: owner)
                    if let value { values?.all.withLock { $0.append(value) } }
                    return value
                }
                if let missing { return .secretMissing(missing) }
                // Without these, shell agents log to standard error, where secrets are taken out, and not past it.
                invocation.environment.removeAll { ["HA_LOGFILE", "HA_LOGFACILITY"].contains($0.name) }
            }
            return ending.hasBegun ? .refused("the daemon is shutting down") : nil
        }
    }

    private func finish(_ run: AgentRun, _ outcome: AgentOutcome) {
        var outcome = outcome
        if let values = revealed.removeValue(forKey: run) {
            let isDevice = if case .fencer = run { true } else { false }
            outcome.conceal(values.all.withLock { $0 }, keepsOutput: isDevice && outcome.ending == .exited(0))
        }
        outlets.finished(run, outcome)
    }

    private func write(_ secret: Secret, for request: RequestID?, isRetry: Bool = false) {
        let failed = loop.makeMailbox { [weak self] (secret: Secret) in self?.retryLater(secret) }
        secretsDisk.submit { [secrets, outlets, log] in
            do throws(StoreFailure) {
                try secrets.flush(secret.parameter, ofResource: secret.resource)
                if let request { outlets.respond(request, .done) }
            } catch {
                let text = "\(secret) is in effect, but could not be written to disk; this is retried: \(error)"
                if !isRetry { log.error(text) }
                if let request { outlets.respond(request, .refused(ClientFailure(.failed, text))) }
                failed.post(secret)
            }
        }
    }

    private func retryLater(_ secret: Secret) {
        guard unwritten.updateValue(secret, forKey: secret.description) == nil else { return }
        loop.schedule(after: Self.retryInterval) { [weak self] in
            guard let self, let secret = unwritten.removeValue(forKey: secret.description) else { return }
            write(secret, for: nil, isRetry: true)
        }
    }
}
