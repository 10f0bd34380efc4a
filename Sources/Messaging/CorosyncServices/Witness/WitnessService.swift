internal import Basics
internal import CorosyncConf
internal import Messaging
internal import Totem
internal import WitnessProtocol

/// Lets one node of a pair continue without the other, with the help of a witness and both nodes' watchdogs. See
/// docs/how-to/witness.md.
///
/// This type starts, replaces and ends the `WitnessSession` as the configuration changes, keeps its memory on disk, and
/// reports its problems. Without a witness it does nothing.
struct WitnessService: Sendable {
    /// The progress of a clean shutdown.
    private enum Departure: Equatable { case storing(ring: UInt64, since: Instant), announcing, done }

    /// Shorter problems, such as one lost packet or a reload that reaches one node first, are not reported.
    private static let problemDelay: Duration = .seconds(1)

    /// How long a handover waits for this node's disk before it also turns to the witness.
    private static let diskPatience: Duration = .milliseconds(500)

    private let localNode: NodeID
    /// The configuration that should be in effect, and the memory that was last sent to the disk.
    private var wanted: WitnessStart
    private var lastStore: UInt64 = 0
    private var lastStored: UInt64 = 0
    private var session: WitnessSession?
    private var exchange = WitnessExchange()
    private var hasApplications = false
    private var departure: Departure?
    private var problemSince: Instant?
    private var reportedProblem: String?

    init(localNode: NodeID, _ start: WitnessStart) {
        self.localNode = localNode
        wanted = start
    }

    var isConfigured: Bool { session != nil || wanted.configuration != nil }

    /// Starts using the configured witness, if any.
    mutating func start(at now: Instant, into effects: inout [ServiceEffect]) {
        session = wanted.configuration.map { WitnessSession($0, node: localNode, wanted, at: now) }
        wanted.wasLeftArmed = false
        // Without a witness, the CIB can change on one node only, so an earlier right to claim must not survive.
        if session == nil { remember(WitnessMemory(version: wanted.memory.version), into: &effects) }
        tick(into: &effects)
    }

    func tick(into effects: inout [ServiceEffect]) {
        if let session { effects.append(.arm(.witness, after: session.tickInterval)) }
    }

    /// Brings everything up to date. Call it after every event of the messaging layer or of this service.
    mutating func advance(_ node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]) {
        if session?.configuration != wanted.configuration || session?.hasWithdrawn == true {
            reconfigure(node, at: now, into: &effects)
        }
        session?.advance(node, &exchange, at: now, into: &effects)
        if let session { remember(session.memory, into: &effects) }
        if case .storing(let ring, let since) = departure {
            if lastStored == lastStore || session?.isHandoverAtWitness == true {
                departure = .announcing
                effects.append(.messaging(.witnessUpdated(.handOver(ring: ring))))
            } else if now - since >= Self.diskPatience {
                session?.diskFailed()
            }
        }
        if departure == .announcing, node.witnessVote.hasHandedOver { leave(into: &effects) }
        reportProblem(at: now, into: &effects)
    }

    /// Changes the settings, but only while the peer is there or once it has been removed from the cluster. Any other
    /// node that is alone must keep its promise to be reset.
    private mutating func reconfigure(
        _ node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        let isPaired = node.peerWitnessDigest != nil && node.pairing.confirmedAt != nil
        if let session, !session.hasWithdrawn {
            if isPaired || session.isPeerRemoved(node) { self.session?.withdraw() }
        } else if session != nil || isPaired {
            exchange.abandon()
            start(at: now, into: &effects)
            // This also makes the resource manager repeat its hints, which a new session does not have.
            effects.append(.messaging(.witnessUpdated(.standing(nil))))
            let text = session.map { "using the witness \($0.configuration.settings.location)" }
            effects.append(.report(.init(.notice, text ?? "the witness is no longer used")))
        }
    }

    private mutating func remember(_ memory: WitnessMemory, into effects: inout [ServiceEffect]) {
        guard memory != wanted.memory else { return }
        wanted.memory = memory
        lastStore += 1
        effects.append(.witness(.store(lastStore, memory)))
    }

    private func problem(at now: Instant) -> String? {
        guard let session else { return nil }
        if session.configuration != wanted.configuration {
            return "its changed witness settings take effect only when both nodes are running, or when it restarts"
        }
        let location = session.configuration.settings.location
        return exchange.problem(at: now).map { "it \(WitnessRefusal.unreachable) \(location): \($0)" }
            ?? session.problem(at: now)
    }

    private mutating func reportProblem(at now: Instant, into effects: inout [ServiceEffect]) {
        let problem = problem(at: now)
        problemSince = problem == nil ? nil : problemSince ?? now
        guard problem != reportedProblem, problemSince.map({ now - $0 >= Self.problemDelay }) ?? true else { return }
        reportedProblem = problem
        let text = problem.map { "this node cannot rely on the witness, because \($0)" }
        effects += [
            .witness(.problemChanged(problem)),
            .report(.init(text == nil ? .notice : .warning, text ?? "the problem with the witness is resolved")),
        ]
    }

    // MARK: - Events. The caller must call `advance` after each of them.

    mutating func received(
        _ event: WitnessEvent, _ node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        switch event {
        case .configured(let configuration): wanted.configuration = configuration
        case .replied(let number, let record):
            guard let request = exchange.finish(number, failure: nil, at: now) else { return }
            session?.received(record, for: request, node, at: now)
        case .failed(let number, let reason): _ = exchange.finish(number, failure: reason, at: now)
        case .shutdownRequested:
            guard let ring = session?.handOver(node.pairing) else { return leave(into: &effects) }
            departure = .storing(ring: ring, since: now)
        case .memoryStored(let number): lastStored = max(lastStored, number)
        }
    }

    private mutating func leave(into effects: inout [ServiceEffect]) {
        departure = .done
        effects.append(.witness(.leave))
    }

    mutating func received(_ outcome: WatchdogOutcome, at now: Instant, into effects: inout [ServiceEffect]) {
        session?.received(outcome, at: now, into: &effects)
    }

    mutating func received(_ hint: WitnessHint, _ node: borrowing MessagingNode) {
        if hint == .applicationsConnected { hasApplications = true }
        // Applications may hold locks or state of their own, so only a reset is certain to stop them.
        if case .resourcesStopped = hint,
            hasApplications || node.groupNames.contains(where: { $0 != .resourceManager && $0 != .ais })
        {
            return
        }
        session?.received(hint, node.pairing)
    }
}
