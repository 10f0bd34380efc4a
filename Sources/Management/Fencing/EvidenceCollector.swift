internal import Agents
internal import ClusterTypes

/// Asks fence devices whether a suspected node is down, so that the cluster need not wait for the token timeout.
///
/// A device's "off" counts only if the device has recently reported "on" while the node was running. Otherwise a device
/// that controls the wrong outlet, or the hypervisor that a virtual machine has left, would turn every short delay into
/// a node failure.
///
/// A collector can instead ask about a node that is late in joining, which ends the wait for that node. Its devices need
/// no verification, because they would be trusted to fence the node after that wait anyway.
///
/// Queries have the lowest priority. They are rate-limited, never occupy a device's queue, and are killed as soon as
/// their device is needed for anything else or any node is being fenced.
struct EvidenceCollector: Sendable {
    typealias Effect = Fencer.Effect

    /// What else the fencer is doing.
    struct Activity {
        var isFencing: Bool
        var busyDevices: [String]
    }

    private struct Query {
        enum Purpose { case verification, powerStatus, crashMessage }

        let run: AgentRunID
        let device: String
        let purpose: Purpose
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

    private let settings: FencerSettings
    private var generator: SeededGenerator
    private var node: String?
    private var suspicion: Suspicion?
    /// The latest verification of each device.
    private var verifications: [String: Verification] = [:]
    private var queries: [Query] = []
    /// The devices that have yet to report "off" in the current round of queries, and all devices of that round.
    private var round: (awaited: [String], devices: [String]) = ([], [])
    private var nextQueryAt = Instant.origin
    private var repeatDelay = Self.firstRepeat
    /// When to start listening for a crash kernel; `nil` if that has been done for this suspicion.
    private var listenAt: Instant?
    private var budget = TokenBucket(capacity: 6, refill: .seconds(15))
    private var armedFor: Instant?
    /// The node that has not joined, if this collector asks about one instead of a member.
    private(set) var lateNode: String?

    init(settings: FencerSettings, generator: SeededGenerator) {
        self.settings = settings
        self.generator = generator
    }

    /// Creates a collector that asks about a late node, every few seconds until its power is off.
    init(lateNode: String, settings: FencerSettings) {
        self.init(settings: settings, generator: SeededGenerator(seed: 0))
        (self.lateNode, node, repeatDelay) = (lateNode, lateNode, .seconds(1))
    }

    // MARK: - Events. The caller must call `advance` after each of them.

    /// Sets the member that this node watches, or `nil` for none.
    mutating func watch(_ name: String?, at now: Instant) -> [Effect] {
        guard name != node else { return [] }
        node = name
        verifications = [:]
        return suspect(nil, at: now)
    }

    mutating func suspect(_ new: Suspicion?, at now: Instant) -> [Effect] {
        suspicion = new
        repeatDelay = Self.firstRepeat
        listenAt = new == nil ? nil : now + Self.crashMessageDelay
        nextQueryAt = new == nil ? now + generator.duration(in: Self.verificationDelay) : now
        return cancel { _ in true }
    }

    mutating func devicesChanged(at now: Instant) -> [Effect] {
        verifications = [:]
        return suspect(nil, at: now)
    }

    mutating func timerFired() { armedFor = nil }

    /// Handles the end of an agent run. Returns `nil` if the run is not one of this collector's queries.
    mutating func agentFinished(_ run: AgentRunID, _ outcome: AgentOutcome, at now: Instant) -> [Effect]? {
        guard let index = queries.firstIndex(where: { $0.run == run }), let node else { return nil }
        let query = queries.remove(at: index)
        // The Fence Agent API defines the exit status of `status` as 0 for "on" and 2 for "off".
        switch (query.purpose, outcome.ending) {
        case (.verification, let ending):
            let new = Verification(reportedOn: ending == .exited(0), repeatAt: now + Self.verificationInterval)
            let previous = verifications.updateValue(new, forKey: query.device)
            if new.reportedOn, previous?.reportedOn == true { return [] }
            guard ending == .exited(2) else {
                let text =
                    new.reportedOn
                    ? "reports that \(node) is on, and will be asked again if that node stops responding"
                    : "cannot report the power status of \(node) (\(outcome.fencingFailure)), so it will not speed up failure detection"
                return [.log(.info, "fence device \(query.device) \(text)")]
            }
            let text =
                "fence device \(query.device) reports that \(node) is off, but the node is running. The device may "
                + "control the wrong host. To check it, run: crm fencing test \(node)"
            return [.log(.warning, text)]
        case (.powerStatus, .exited(2)):
            round.awaited.removeAll { $0 == query.device }
            return round.awaited.isEmpty ? conclude(.poweredOff(devices: round.devices), at: now) : []
        case (.crashMessage, .exited(0)): return conclude(.kernelPanic(device: query.device), at: now)
        case (.powerStatus, _):
            nextQueryAt = now + repeatDelay
            return []
        case (.crashMessage, _):
            let reason = outcome.fencingFailure
            return [.log(.warning, "fence device \(query.device) cannot listen for a crash of \(node) (\(reason))")]
        }
    }

    private mutating func conclude(_ evidence: FailureEvidence, at now: Instant) -> [Effect] {
        if let lateNode, node.take() != nil { return [.lateNodeIsOff(lateNode)] }
        guard let suspicion else { return [] }
        return [.failureProved(suspicion, evidence)] + suspect(nil, at: now)
    }

    // MARK: - Queries

    /// Kills the queries that are in the way, starts those that are due, and sets the timer for the next one.
    mutating func advance(_ activity: Activity, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        guard let node, context.configuration.seeksEvidence, !activity.isFencing,
            lateNode != nil || context.incarnation(of: node) != nil
        else { return cancel { _ in true } }
        var effects = cancel { activity.busyDevices.contains($0.device) }
        let sources = EvidenceSources(target: node, localNode: settings.nodeName, context)
        let (purpose, devices, earliest) = nextQuery(sources)
        var wakeUps: [Instant] = []
        if !devices.isEmpty, queries.allSatisfy({ $0.purpose == .crashMessage }) {
            if context.now < earliest {
                wakeUps.append(earliest)
            } else if !devices.contains(where: activity.busyDevices.contains) {
                if purpose == .powerStatus { beginRound(devices, at: context.now) }
                for device in devices { effects += start(purpose, device, node, context, &runIDs) }
            }
        }
        if let time = listenAt, let device = sources.crashListener {
            if context.now < time {
                wakeUps.append(time)
            } else if !activity.busyDevices.contains(device) {
                listenAt = nil
                effects += start(.crashMessage, device, node, context, &runIDs)
            }
        }
        guard let wakeUp = wakeUps.min(), wakeUp != armedFor else { return effects }
        armedFor = wakeUp
        return effects + [.arm(lateNode.map { .lateNode($0) } ?? .evidence, after: wakeUp - context.now)]
    }

    /// Returns the devices to query next, which may be none, and the earliest time for doing so.
    private func nextQuery(_ sources: EvidenceSources) -> (Query.Purpose, [String], earliest: Instant) {
        if lateNode != nil {
            return (.powerStatus, sources.powerLevels.first ?? [], max(nextQueryAt, budget.availableAt))
        }
        let verified = sources.powerLevels.first { $0.allSatisfy { verifications[$0]?.reportedOn == true } }
        if suspicion != nil { return (.powerStatus, verified ?? [], max(nextQueryAt, budget.availableAt)) }
        let candidates = (verified ?? Array(sources.powerLevels.joined())).map {
            (device: $0, at: verifications[$0]?.repeatAt ?? .origin)
        }
        guard let next = candidates.min(by: { $0.at < $1.at }) else { return (.verification, [], .origin) }
        return (.verification, [next.device], max(nextQueryAt, next.at))
    }

    private mutating func beginRound(_ devices: [String], at now: Instant) {
        budget.take(at: now)
        round = (devices, devices)
        repeatDelay = min(repeatDelay * 2, .seconds(5))
    }

    private mutating func start(
        _ purpose: Query.Purpose, _ device: String, _ node: String, _ context: FencerContext,
        _ runIDs: inout RunIDSource
    ) -> [Effect] {
        // The `off` action of fence_kdump only waits for a message. It does nothing to the node.
        let (action, timeout) = purpose == .crashMessage ? ("off", Duration.seconds(60)) : ("status", .seconds(20))
        guard let options = context.options(device),
            let call = FenceAgentCall(settings: settings).invocation(
                options, action: action, target: node,
                number: context.configuration.nodes.first { $0.name == node }?.number,
                timeout: options.timeout(action) ?? timeout)
        else { return [] }
        let run = runIDs.next()
        queries.append(Query(run: run, device: device, purpose: purpose))
        return [.run(run, call)]
    }

    private mutating func cancel(where isCancelled: (Query) -> Bool) -> [Effect] {
        defer { queries.removeAll(where: isCancelled) }
        return queries.filter(isCancelled).map { .terminate($0.run) }
    }
}

/// The fence devices that can tell this node whether a target is down.
private struct EvidenceSources {
    /// The groups of devices that control the target's power, in the order of the fencing topology. A node with several
    /// power supplies is off only if all devices of a group say so.
    let powerLevels: [[String]]
    /// A fence_kdump device for the target, if there is one.
    let crashListener: String?

    init(target: String, localNode: String, _ context: FencerContext) {
        let usable = context.configuration.devices.filter {
            context.mayFence($0.id, target) && !$0.bannedNodes.contains(localNode)
        }
        let ways = FencingTopologyPlan(
            context.configuration, target: target, action: .off, candidates: usable.map(\.id)
        )
        .ways.map { $0.map(\.device) }
        let reportsPower = usable.filter { device in
            // For a device that cuts a node off from storage, "off" does not mean that the node is down.
            guard !device.unfences, let options = context.options(device.id) else { return false }
            return options.metadata?.supports("status") == true && !options.isForTargetOnly("on")
        }.map(\.id)
        powerLevels = ways.filter { !$0.isEmpty && $0.allSatisfy(reportsPower.contains) }
        crashListener = usable.first { $0.agent == "fence_kdump" && ways.joined().contains($0.id) }?.id
    }
}
