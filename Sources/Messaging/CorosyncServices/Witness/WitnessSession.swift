internal import Basics
internal import CorosyncConf
internal import Messaging
internal import Totem
internal import WitnessProtocol

/// Runs a `WitnessArbiter` with one set of witness settings: it derives the arbiter's situation from the clock and the
/// ring, and carries out its decisions.
struct WitnessSession: Sendable {
    /// How often the version of an open record is raised. A backup of the witness is recognized by its version if it is
    /// at least this much older than the last moment at which both nodes were running.
    private static let refreshInterval: Duration = .seconds(60)

    let configuration: WitnessConfiguration
    // Stored because they are needed for every token.
    private let timeouts: WitnessTimeouts
    private let digest: UInt32
    private let takeover: Duration
    private let isRefresher: Bool
    private let startedAt: Instant
    private var arbiter: WitnessArbiter
    private var watchdog: LeasedWatchdog
    private var records = RecordComparison()
    private var leaseStart: Instant?
    private var refreshAt: Instant
    /// The last ring whose CIB this node has had on disk, and the same for its peer.
    private var storedRing: (own: UInt64?, peer: UInt64?)
    private var handoverRing: UInt64?
    private var isPreferred = false
    /// Whether both nodes are in one ring and have announced the same settings; `nil` if this node is alone.
    private var agrees: Bool?
    private var announcedDigest: UInt32 = 0
    private var announcedStanding: WitnessStanding?
    private var loggedStanding: WitnessStanding?
    private var isWithdrawing = false

    init(_ configuration: WitnessConfiguration, node: NodeID, _ start: WitnessStart, at now: Instant) {
        self.configuration = configuration
        (timeouts, digest, takeover) = (configuration.timeouts, configuration.digest, configuration.timeouts.takeover)
        isRefresher = node < configuration.peer
        startedAt = now
        refreshAt = now + Self.refreshInterval
        var memory = start.memory
        // Release 1.0.0 did not tie its memory to the host.
        if memory.settings == digest { memory.settings ^= start.machine }
        arbiter = WitnessArbiter(
            node: node, peer: configuration.peer, author: start.author,
            memory: memory.forSettings(configuration.digest ^ start.machine),
            mayRunResources: start.wasLeftArmed)
        watchdog = LeasedWatchdog(configuration, wasLeftArmed: start.wasLeftArmed, at: now)
    }

    var memory: WitnessMemory { arbiter.memory }
    var tickInterval: Duration { watchdog.interval }
    var hasWithdrawn: Bool { watchdog.isDisarmed }
    var isHandoverAtWitness: Bool { arbiter.isHandoverAtWitness }

    /// Whether the peer is down and no longer part of the cluster, so that nothing relies on this node's watchdog.
    func isPeerRemoved(_ node: borrowing MessagingNode) -> Bool {
        announcedStanding?.isPeerDown == true && node.isQuorateAsOnlyNode && node.pairing.aloneIn != nil
    }

    /// Why this node cannot rely on the witness, apart from the witness being unreachable.
    func problem(at now: Instant) -> String? {
        if let problem = watchdog.problem { return problem }
        if records.isBehind { return "it sees another copy of the witness than the other node does" }
        if agrees == false {
            return
                "the other node has different witness settings or another copy of the witness, or its watchdog does not work"
        }
        if arbiter.distrustsWitness {
            return
                "the witness has lost its record or was restored from a backup, and is not trusted until both nodes reach it"
        }
        // Without a lease, a claim is the normal beginning of a failover.
        guard agrees == true, let leaseStart, now - leaseStart < timeouts.lease else { return nil }
        if arbiter.hasWon || arbiter.isOpen && memory.mayClaim { return nil }
        return "only one node may take over until both nodes have reached the witness and have the same CIB on disk"
    }

    // MARK: - Following the ring

    /// Brings everything up to date after any event.
    mutating func advance(
        _ node: borrowing MessagingNode, _ exchange: inout WitnessExchange, at now: Instant,
        into effects: inout [ServiceEffect]
    ) {
        let pairing = node.pairing
        observe(pairing, node)
        if isWithdrawing, announcedDigest == 0,
            (agrees != nil && node.witnessVote.isWithdrawalSeen) || isPeerRemoved(node)
        {
            watchdog.disarm(into: &effects)
        }
        watchdog.advance(leaseStart: leaseStart, needsNoLease: arbiter.needsNoLease, at: now, into: &effects)
        let digest = watchdog.isReliable && !isWithdrawing && !records.isBehind ? self.digest : 0
        if digest != announcedDigest { effects.append(.messaging(.witnessUpdated(.digest(digest)))) }
        announcedDigest = digest
        if agrees != nil, let version = records.announcement(inRing: arbiter.sharedRing) {
            effects.append(.messaging(.witnessUpdated(.recordVersion(version))))
        }
        let standing = standing(pairing, node, at: now)
        if standing != announcedStanding { effects.append(.messaging(.witnessUpdated(.standing(standing)))) }
        announcedStanding = standing
        log(pairing.aloneIn == nil ? nil : standing, into: &effects)
        let situation = situation(pairing, at: now)
        exchange.send(
            arbiter.nextRequest(situation), to: configuration.settings,
            expectsChange: situation.isAlone ? standing == .won : situation.isSynchronized && !arbiter.isOpen, at: now,
            into: &effects)
    }

    private mutating func observe(_ pairing: RingPairing, _ node: borrowing MessagingNode) {
        if let ring = pairing.lastShared?.ring {
            arbiter.tokenArrived(inRing: ring)
            if node.witnessVote.hasPeerHandedOver(in: ring) { arbiter.peerIsGone(afterRing: ring) }
        }
        if let confirmed = pairing.confirmedAt, confirmed != leaseStart {
            leaseStart = confirmed
            arbiter.leaseRenewed()
        }
        agrees = node.peerWitnessDigest.map { $0 != 0 && $0 == announcedDigest }
        if agrees == false { arbiter.disagreed() }
        if isCurrent(storedRing.own, pairing) { arbiter.synchronized() }
    }

    private func standing(_ pairing: RingPairing, _ node: borrowing MessagingNode, at now: Instant) -> WitnessStanding {
        let waitBegan = max(pairing.lastShared?.at ?? startedAt, startedAt)
        let standing = arbiter.standing(hasWaited: now - waitBegan >= takeover)
        guard standing == .peerDown, !arbiter.hasWon else { return standing }
        return node.witnessVote.hasPeerHandedOver(in: arbiter.sharedRing) ? .peerDown : .peerAssumedDown
    }

    /// Returns whether both nodes are still in `ring`, and have the same settings.
    private func isCurrent(_ ring: UInt64?, _ pairing: RingPairing) -> Bool {
        agrees == true && pairing.confirmedAt != nil && ring == arbiter.sharedRing
    }

    private func situation(_ pairing: RingPairing, at now: Instant) -> WitnessArbiter.Situation {
        let (age, isAlone) = (now - (leaseStart ?? startedAt), pairing.aloneIn != nil)
        // A daemon that has just started lets a peer that has kept running claim first.
        let isLate = age >= timeouts.lease + (isPreferred ? .zero : timeouts.headStart)
        // A ring that splits well before the token timeout does so because the peer is known to be down.
        let isUrgent = isAlone && leaseStart != nil && (isPreferred || age < configuration.token * 3 / 4)
        return WitnessArbiter.Situation(
            isAlone: isAlone, isSynchronized: isCurrent(storedRing.peer, pairing) && age < timeouts.lease,
            leaseCoversPings: leaseStart.map { $0 >= watchdog.lastPingWithoutLease } ?? false,
            isClaimDue: isLate || isUrgent, isRefreshDue: isRefresher && now >= refreshAt)
    }

    private mutating func log(_ standing: WitnessStanding?, into effects: inout [ServiceEffect]) {
        defer { loggedStanding = standing }
        guard let standing, standing != loggedStanding else { return }
        let text =
            switch standing {
            case .paired, .undecided: "asking the witness whether this node may continue alone"
            case .won: "the witness has chosen this node. Waiting until the other node has stopped or been reset"
            case .peerDown: "the other node has stopped its resources or been reset, so this node continues alone"
            case .peerAssumedDown: "an administrator has confirmed that the other node is down, so this node continues"
            case .lost: "this node may not run resources alone, because the witness has not chosen it"
            }
        effects.append(.report(.init(standing == .lost ? .warning : .notice, text)))
    }

    // MARK: - Events. The caller must call `advance` after each of them.

    mutating func received(
        _ record: WitnessRecord?, for request: WitnessRequest, _ node: borrowing MessagingNode, at now: Instant
    ) {
        let version = arbiter.memory.version
        arbiter.received(record, for: request, situation(node.pairing, at: now))
        records.received(
            version: arbiter.distrustsWitness ? nil : record?.version, peerVersion: node.witnessVote.peerRecordVersion)
        if arbiter.memory.version != version { refreshAt = now + Self.refreshInterval }
    }

    mutating func received(_ outcome: WatchdogOutcome, at now: Instant, into effects: inout [ServiceEffect]) {
        watchdog.received(outcome, at: now, into: &effects)
    }

    mutating func received(_ hint: WitnessHint, _ pairing: RingPairing) {
        switch hint {
        case .storedHere(let ring): storedRing.own = ring.sequence
        case .storedByPeer(let ring): storedRing.peer = ring.sequence
        case .readyToHandOver(let ring): handoverRing = ring.sequence
        case .preferred(let isPreferred): self.isPreferred = isPreferred
        case .resourcesStopped(let ring): if ring == pairing.aloneIn { arbiter.resourcesStopped() }
        case .peerConfirmedDown(let ring):
            if ring == pairing.aloneIn { arbiter.peerIsGone(afterRing: arbiter.sharedRing) }
        case .applicationsConnected: break
        }
    }

    /// Tells the peer to stop relying on this node's watchdog, and disarms the watchdog once the peer has confirmed
    /// or has been removed.
    mutating func withdraw() { isWithdrawing = true }

    /// Gives up this node's claim if the peer can take over. Returns the ring to announce, or `nil` if it cannot.
    ///
    /// The peer needs nothing but the CIB. A broken watchdog, disk or witness, or different settings, are the very
    /// reasons for which a node is taken down.
    mutating func handOver(_ pairing: RingPairing) -> UInt64? {
        let isReady = pairing.confirmedAt != nil && handoverRing == arbiter.sharedRing
        guard isReady || isCurrent(storedRing.peer, pairing), arbiter.mayHandOver else { return nil }
        arbiter.handOver()
        return arbiter.sharedRing
    }

    mutating func diskFailed() { arbiter.diskFailed() }
}
