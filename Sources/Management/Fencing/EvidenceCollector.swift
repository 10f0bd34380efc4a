internal import Agents
internal import Basics

/// Asks fence devices whether one node is down, so that the cluster need not wait for the token timeout, a fencing delay
/// or a fencing level that does not answer.
///
/// A device's "off" counts only if the device has recently reported "on" while the node was running. Otherwise a device
/// that controls the wrong outlet, or the hypervisor that a virtual machine has left, would turn every short delay into
/// a node failure.
///
/// Queries are rate-limited and never occupy a device's queue. One whose answer no longer matters may still finish,
/// because a killed agent leaves its session open. It is killed only if fencing fails on its device meanwhile.
struct EvidenceCollector: Sendable {
    typealias Effect = Fencer.Effect

    /// Why the node is of interest.
    enum Subject {
        /// It is the member that this node watches, and is asked about while it is suspected.
        case member
        /// It was that member, and is asked about while it is being fenced.
        case lost
        /// It has not joined yet. Its devices need no verification, because they would be trusted to fence it anyway.
        case late
    }

    /// What else the fencer is doing.
    struct Activity {
        /// The nodes that are being fenced or unfenced.
        var fenced: [String]
        /// The nodes whose fencing could be shortened.
        var targets: [String]
        var busyDevices: [String]
        var failingDevices: [String]

        var isFencing: Bool { !fenced.isEmpty }
    }

    private struct Query {
        enum Purpose { case verification, powerStatus, crashMessage }

        let run: AgentRunID
        let source: PowerSource
        let purpose: Purpose
        var isWanted = true
    }

    /// The result of asking a device about the watched node while it was known to be running.
    private struct Verification {
        let reportedOn: Bool
        let repeatAt: Instant
    }

    /// The delay before verifying a device, which keeps clear of the device starts that follow a membership change. It
    /// is random because all nodes may use the same device, and some devices allow only one session.
    private static let verificationDelay: ClosedRange<Duration> = .seconds(2)...(.seconds(5))
    private static let verificationInterval: Duration = .seconds(600)
    /// The wait before a suspected node's power status is queried again. It doubles each time.
    private static let firstRepeat: Duration = .milliseconds(50)
    /// A crash kernel needs longer than this to boot, so shorter suspicions start no listener.
    private static let crashMessageDelay: Duration = .milliseconds(500)
    /// How long a finding may shorten fencing. The node may be powered on again later.
    private static let findingLifetime: Duration = .seconds(30)
    private static let fullBudget = TokenBucket(capacity: 6, refill: .seconds(15))

    private let settings: FencerSettings
    private var generator: SeededGenerator
    private(set) var subject = Subject.member
    private(set) var node: String?
    private var suspicion: Suspicion?
    private var verifications: [PowerSource: Verification] = [:]
    private var queries: [Query] = []
    /// The sources whose latest query has answered "off".
    private var reportedOff: Set<PowerSource> = []
    private var found: (evidence: FailureEvidence, at: Instant)?
    private var nextQueryAt = Instant.origin
    private var repeatDelay = Self.firstRepeat
    /// When to start listening for a crash kernel; `nil` if that has been done for this suspicion.
    private var listenAt: Instant?
    private var budget = Self.fullBudget
    private var armedFor: Instant?

    init(settings: FencerSettings, generator: SeededGenerator) {
        self.settings = settings
        self.generator = generator
    }

    /// Creates a collector that asks about a late node, every few seconds until its power is off.
    init(lateNode: String, settings: FencerSettings) {
        self.init(settings: settings, generator: SeededGenerator(seed: 0))
        (subject, node, repeatDelay) = (.late, lateNode, .seconds(1))
    }

    var timer: Fencer.Timer { subject == .member ? .evidence : .absentNode(node ?? "") }

    var statusQueries: [(AgentRunID, DeviceAnswers.Subject)] {
        queries.filter { $0.purpose != .crashMessage }.map {
            ($0.run, .init(device: $0.source.device, target: node ?? ""))
        }
    }

    /// Returns what has recently shown that the node is down.
    func finding(at now: Instant) -> FailureEvidence? {
        found.flatMap { now - $0.at < Self.findingLifetime ? $0.evidence : nil }
    }

    // MARK: - Events. The caller must call `advance` after each of them.

    /// Sets the member that this node watches, or `nil` for none.
    ///
    /// - Returns: Also a collector for the previous one, which may have been lost, if anything is known about it.
    mutating func watch(_ name: String?, at now: Instant) -> (effects: [Effect], previous: EvidenceCollector?) {
        guard name != node else { return ([], nil) }
        let effects = suspect(nil, at: now)
        var previous = self
        (previous.subject, previous.armedFor, previous.budget) = (.lost, nil, Self.fullBudget)
        (previous.nextQueryAt, previous.repeatDelay) = (now, .milliseconds(500))
        (node, verifications, queries, found) = (name, [:], [], nil)
        return (effects, previous.verifications.isEmpty && previous.found == nil ? nil : previous)
    }

    mutating func suspect(_ new: Suspicion?, at now: Instant) -> [Effect] {
        (suspicion, repeatDelay, reportedOff) = (new, Self.firstRepeat, [])
        if new != nil { found = nil }
        listenAt = new == nil ? nil : now + Self.crashMessageDelay
        nextQueryAt = new == nil ? now + generator.duration(in: Self.verificationDelay) : now
        for index in queries.indices { queries[index].isWanted = false }
        return kill { $0.purpose == .crashMessage }
    }

    /// Distrusts the devices that have changed.
    mutating func devicesChanged(_ changed: [String], at now: Instant) -> [Effect] {
        verifications = verifications.filter { !changed.contains($0.key.device) }
        found = nil
        return suspect(nil, at: now)
    }

    mutating func timerFired() { armedFor = nil }

    /// Handles the end of an agent run. Returns `nil` if the run is not one of this collector's queries.
    mutating func agentFinished(_ run: AgentRunID, _ outcome: AgentOutcome, _ context: FencerContext) -> [Effect]? {
        guard let index = queries.firstIndex(where: { $0.run == run }) else { return nil }
        let (query, now) = (queries.remove(at: index), context.now)
        guard query.isWanted, let node else { return [] }
        // The Fence Agent API defines the exit status of `status` as 0 for "on" and 2 for "off".
        switch (query.purpose, outcome.ending) {
        case (.verification, let ending):
            let new = Verification(reportedOn: ending == .exited(0), repeatAt: now + Self.verificationInterval)
            let previous = verifications.updateValue(new, forKey: query.source)
            return new.reportedOn && previous?.reportedOn == true ? [] : [query.source.report(outcome, about: node)]
        case (.powerStatus, .exited(2)):
            reportedOff.insert(query.source)
            let levels = trustedLevels(EvidenceSources(target: node, context))
            guard let level = levels.first(where: reportedOff.isSuperset) else { return [] }
            return conclude(.poweredOff(devices: PowerSource.devices(of: level)), at: now)
        case (.crashMessage, .exited(0)): return conclude(.kernelPanic(device: query.source.device), at: now)
        case (.powerStatus, _):
            nextQueryAt = now + repeatDelay
            return []
        case (.crashMessage, _):
            let reason = outcome.fencingFailure
            return [
                .log(.warning, "fence device \(query.source.device) cannot listen for a crash of \(node) (\(reason))")
            ]
        }
    }

    private mutating func conclude(_ evidence: FailureEvidence, at now: Instant) -> [Effect] {
        found = (evidence, now)
        let proved = suspicion.map { [Effect.failureProved($0, evidence)] } ?? []
        return (subject == .late ? [.lateNodeIsOff(node ?? "")] : proved) + suspect(nil, at: now)
    }

    // MARK: - Queries

    /// Kills the queries that are in the way, starts those that are due, and sets the timer for the next one.
    mutating func advance(_ activity: Activity, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        // Two listeners cannot share their port.
        var effects = kill {
            $0.purpose == .crashMessage ? activity.isFencing : activity.failingDevices.contains($0.source.device)
        }
        guard let node, context.configuration.seeksEvidence, mayAsk(about: node, activity, context) else {
            return effects
        }
        let sources = EvidenceSources(target: node, context)
        let busy = activity.busyDevices + queries.map(\.source.device)
        let (purpose, due, earliest) = nextQuery(sources, busy: busy)
        var wakeUps = !due.isEmpty && context.now < earliest ? [earliest] : []
        if !due.isEmpty, context.now >= earliest {
            if purpose == .powerStatus { beginRound(due, at: context.now) }
            for source in due { effects += start(purpose, source, node, context, &runIDs) }
        }
        if let time = listenAt, let device = sources.crashListener, !activity.isFencing {
            if context.now < time {
                wakeUps.append(time)
            } else if !busy.contains(device) {
                listenAt = nil
                effects += start(.crashMessage, PowerSource(device: device), node, context, &runIDs)
            }
        }
        guard let wakeUp = wakeUps.min(), wakeUp != armedFor else { return effects }
        armedFor = wakeUp
        return effects + [.arm(timer, after: wakeUp - context.now)]
    }

    private func mayAsk(about node: String, _ activity: Activity, _ context: FencerContext) -> Bool {
        switch subject {
        // When a member has been powered off, the ring need not wait for the token timeout either.
        case .member:
            context.incarnation(of: node) != nil
                && (!activity.isFencing || suspicion != nil && activity.fenced.contains(node))
        case .lost: activity.targets.contains(node) && finding(at: context.now) == nil
        case .late: !activity.isFencing && found == nil
        }
    }

    private func trustedLevels(_ sources: EvidenceSources) -> [[PowerSource]] {
        if subject == .late { return Array(sources.powerLevels.prefix(1)) }
        return sources.powerLevels.filter { $0.allSatisfy { verifications[$0]?.reportedOn == true } }
    }

    /// Returns the sources to query next, which may be none, and the earliest time for doing so. All levels are asked
    /// at once, because a BMC is silent if its host has lost all power.
    private func nextQuery(_ sources: EvidenceSources, busy: [String]) -> (
        Query.Purpose, [PowerSource], earliest: Instant
    ) {
        if subject != .member || suspicion != nil {
            var due: [PowerSource] = []
            for level in trustedLevels(sources) where !level.contains(where: { busy.contains($0.device) }) {
                due += level.filter { !due.contains($0) }
            }
            return (.powerStatus, due, max(nextQueryAt, budget.availableAt))
        }
        let candidates = sources.powerLevels.joined().filter { !busy.contains($0.device) }.map {
            (source: $0, at: verifications[$0]?.repeatAt ?? .origin)
        }
        // One outlet of each device is asked at a time.
        guard let time = candidates.map(\.at).min() else { return (.verification, [], .origin) }
        var due: [PowerSource] = []
        for (source, at) in candidates where at == time && !due.contains(where: { $0.device == source.device }) {
            due.append(source)
        }
        return (.verification, due, max(nextQueryAt, time))
    }

    private mutating func beginRound(_ sources: [PowerSource], at now: Instant) {
        budget.take(at: now)
        reportedOff.subtract(sources)
        repeatDelay = min(repeatDelay * 2, .seconds(5))
    }

    private mutating func start(
        _ purpose: Query.Purpose, _ source: PowerSource, _ node: String, _ context: FencerContext,
        _ runIDs: inout RunIDSource
    ) -> [Effect] {
        // The `off` action of fence_kdump only waits for a message. It does nothing to the node.
        let (action, timeout) = purpose == .crashMessage ? ("off", Duration.seconds(60)) : ("status", .seconds(20))
        guard let options = context.options(source.device),
            let call = FenceAgentCall(settings: settings).invocation(
                options, .init(command: options.command(action), outlet: source.outlet), target: node,
                timeout: options.timeout(action) ?? timeout, context)
        else { return [] }
        let run = runIDs.next()
        queries.append(Query(run: run, source: source, purpose: purpose))
        return [.run(run, call)]
    }

    private mutating func kill(where isInTheWay: (Query) -> Bool) -> [Effect] {
        defer { queries.removeAll(where: isInTheWay) }
        return queries.filter(isInTheWay).map { .terminate($0.run) }
    }
}
