internal import Agents
internal import Basics
internal import CorosyncConf
internal import Linux
internal import ResourceHost
internal import ResourceManager
internal import WitnessAccess
internal import WitnessProtocol

/// Runs the `AddressLease` of each leased address: packets, timers and deadlines.
///
/// It shares the messaging thread, which a busy node serves first, and never blocks it. Until an address is leased, it
/// has no thread, timer or socket.
final class LeaseDriver {
    enum Message: Sendable {
        case plan(LeasePlan)
        /// Carries out a start, stop or monitor of `ocf:lockstep:VirtualIP`.
        case run(AgentRun, AgentInvocation)
    }

    /// What the driver needs of other threads.
    struct Surroundings: Sendable {
        let filter: FilterKeeper
        let addresses: AddressGuard
        let witnessKeyFile: String
        let finished: @Sendable (AgentRun, AgentOutcome) -> Void
        /// Gets each report that differs from the one before.
        let report: @Sendable (LeaseReport) -> Void
    }

    /// How often the filter is checked, in case a network manager has removed it or an interface has appeared.
    private static let upkeepInterval = Duration.seconds(10)

    let loop: EventLoop
    let log: Log
    let surroundings: Surroundings
    /// By address.
    var leases: [String: LeasedAddress] = [:]
    lazy var operations = AddressOperations(loop: loop, addresses: surroundings.addresses, log: log)
    private let node: NodeID
    private let start = Instant.sinceBoot()
    private let send: ([UInt8], NodeID) -> Void
    private var settings: ClusterSettings
    /// Those of `settings`. Every packet needs them.
    private var voters: LeaseVoters
    private var witness: WitnessLeaseLink?
    private var harmless: Set<NodeID> = []
    private var filterProblem: String? = "its filter is being installed"
    private var upkeep: TimerID?
    /// One for all addresses, so that their requests share packets.
    private var timer: (id: TimerID, due: Instant)?
    private var outbox: [LeaseVoter: [LeasePacket.Item]] = [:]
    private var isFlushDue = false
    private var reported = LeaseReport()
    private var isClosed = false
    private lazy var installations = loop.makeMailbox { [unowned self] (problem: String?) in
        guard problem != filterProblem else { return }
        if let problem { log.warning("leased addresses wait for fencing, because \(problem)") }
        filterProblem = problem
        updateTerms()
    }

    /// - Parameter send: Sends a packet to another node.
    init(
        _ settings: ClusterSettings, node: NodeID, _ surroundings: Surroundings, loop: EventLoop, log: Log,
        send: @escaping ([UInt8], NodeID) -> Void
    ) {
        (self.settings, self.node, self.surroundings) = (settings, node, surroundings)
        (self.loop, self.log, self.send) = (loop, log, send)
        voters = Self.voters(in: settings)
    }

    /// Continues the leases of the previous daemon. Call it before the first packet arrives.
    func resume() {
        for (address, deadline) in surroundings.filter.deadlines {
            update(address) {
                $0.lease.adopt(deadline: deadline)
                $0.assignment = .resource
                $0.enforced = ($0.lease.permission, .init(deadline: deadline, isStandIn: false))
            }
        }
    }

    func receive(_ message: Message) {
        guard !isClosed else { return }
        switch message {
        case .plan(let plan): follow(plan)
        case .run(let run, let invocation): carryOut(invocation, as: run)
        }
    }

    func reconfigure(_ changed: ClusterSettings) {
        let (former, formerVoters) = (settings, voters)
        (settings, voters) = (changed, Self.voters(in: changed))
        if former.witness != changed.witness { witness.take()?.close() }
        guard voters != formerVoters else { return }
        for address in leases.keys { update(address) { $0.lease.update(voters) } }
        keepUp()
    }

    func close() {
        isClosed = true
        witness.take()?.close()
        if !leases.isEmpty { operations.abandonAll() }
    }

    // MARK: - Plans

    private static func voters(in settings: ClusterSettings) -> LeaseVoters {
        let server = settings.witness.flatMap {
            if case .server = $0.location { "\($0.location) \($0.id)" } else { nil }
        }
        return LeaseVoters(nodes: Set(settings.nodes.map(\.id)), witness: server)
    }

    private var obstacle: String? {
        voters.canSpareOne ? filterProblem : "a lease needs a witness server or a third node"
    }

    private func follow(_ plan: LeasePlan) {
        harmless = plan.harmless
        var planned: [String: LeasePlan.Address] = [:]
        for entry in plan.addresses {
            if let valid = try? VirtualAddress(parameters: entry.parameters) { planned[valid.address] = entry }
        }
        let new = planned.keys.filter { leases[$0]?.plan == nil }
        let hasOthers = !new.isEmpty || leases.contains { $1.plan != nil && planned[$0] == nil }
        for address in new { update(address) { _ in } }
        for address in leases.keys { leases[address]?.plan = planned[address] }
        updateTerms()
        if hasOthers { keepUp() }
        new.forEach(adoptIfPresent)
    }

    func updateTerms() {
        let hasFilter = obstacle == nil
        for address in leases.keys {
            update(address) {
                var terms = $0.plan?.terms ?? LeaseTerms()
                if $0.hasFailed { terms.isWilling = false }
                $0.lease.update(terms, harmless: harmless, hasFilter: hasFilter)
            }
        }
    }

    /// Installs or removes the filter, and forgets the addresses that no longer matter.
    private func keepUp() {
        upkeep.take().map(loop.cancel)
        guard !isClosed, !leases.isEmpty else { return }
        let now = Instant.sinceBoot()
        leases = leases.filter {
            $1.plan != nil || !$1.lease.isAtRest(at: now) || $1.enforced.entry != nil || $1.operationCount > 0
                || $1.waitingStart != nil
        }
        for address in leases.keys { leases[address]?.tryAgain() }
        let planned = leases.values.compactMap { try? VirtualAddress(parameters: $0.plan?.parameters ?? [:]) }
        if !planned.isEmpty, voters.canSpareOne {
            operations.submit { [installations, filter = surroundings.filter] in
                installations.post(filter.install(for: planned))
            }
        } else {
            filterProblem = "its filter is being installed"
        }
        updateTerms()
        if planned.isEmpty || !voters.canSpareOne {
            operations.submit { [filter = surroundings.filter] in filter.removeIfUnused() }
        }
        scheduleUpkeep(after: planned.isEmpty ? .seconds(1) : Self.upkeepInterval)
    }

    private func scheduleUpkeep(after delay: Duration) {
        guard upkeep == nil, !leases.isEmpty else { return }
        upkeep = loop.schedule(after: delay) { [unowned self] in keepUp() }
    }

    // MARK: - Packets

    func received(fromNode bytes: [UInt8]) {
        guard let packet = try? LeasePacket(bytes: bytes[...]), packet.sender != node,
            settings.node(packet.sender) != nil
        else { return }
        received(packet, from: .node(packet.sender))
    }

    private func received(_ packet: LeasePacket, from voter: LeaseVoter) {
        for item in packet.items {
            switch item.message {
            case .reply(let reply) where leases[item.address] != nil:
                update(item.address) { $0.lease.received(reply, from: voter) }
            case .request(let request) where leases[item.address] != nil || leases.count < 2 * LeasePlan.addressLimit:
                update(item.address) {
                    let reply = $0.lease.answer(request, from: packet.sender, at: .sinceBoot())
                    outbox[voter, default: []].append(.init(.reply(reply), about: item.address))
                }
            case .reply, .request: break
            }
        }
        flush()
    }

    private func flush() {
        isFlushDue = false
        guard !isClosed else { return }
        for (voter, items) in outbox {
            switch voter {
            case .node(let peer): for packet in LeasePacket.all(for: items, sender: node) { send(packet.bytes, peer) }
            case .witness: witnessLink()?.send(items, from: node)
            }
        }
        outbox = [:]
        let (now, obstacle) = (Instant.sinceBoot(), obstacle)
        arm(at: now)
        var states: [String: LeaseState] = [:]
        // Without enough voters, all nodes give the same reason, so that a move changes no attribute.
        let lasting = voters.canSpareOne ? nil : obstacle.map(LeaseState.unprotected)
        for entry in leases.values {
            guard let resource = entry.plan?.resource else { continue }
            states[resource] = entry.state(at: now, obstacle: obstacle) ?? lasting
        }
        let report = LeaseReport(states: states, hasEnoughVoters: voters.canSpareOne)
        guard report != reported else { return }
        for (resource, state) in states where (state == .silent) != (reported.states[resource] == .silent) {
            log.warning("the lease of \(resource) " + (state == .silent ? "has run out" : "has been renewed"))
        }
        surroundings.report(report)
        reported = report
    }

    private func witnessLink() -> WitnessLeaseLink? {
        guard witness == nil, let server = settings.witness, case .server(let host, let port) = server.location else {
            return witness
        }
        witness = try? WitnessLeaseLink(
            host: host, port: port, cluster: server.id, keyFile: surroundings.witnessKeyFile, loop: loop
        ) { [unowned self] in received($0, from: .witness) }
        return witness
    }

    // MARK: - Deadlines

    /// Changes an address's state, and brings the kernel in line with it. Its messages leave after that.
    func update(_ address: String, _ change: (inout LeasedAddress) -> Void) {
        guard !isClosed else { return }
        var entry = leases[address] ?? newEntry()
        change(&entry)
        let now = Instant.sinceBoot()
        if let (request, recipients) = entry.lease.requests(at: now) {
            for voter in recipients { outbox[voter, default: []].append(.init(.request(request), about: address)) }
        }
        let (wasAnswering, isAnswering) = (
            entry.enforced.permission.holds(at: now), entry.lease.permission.holds(at: now)
        )
        let standsIn =
            isAnswering && entry.lease.role == .successor && (entry.assignment != .standIn || entry.isLeaving)
        if standsIn {
            (entry.assignment, entry.isLeaving, entry.silence) = (.standIn, false, now - entry.lease.lastRenewal)
        }
        let resigns = !isAnswering && entry.assignment == .standIn && !entry.isLeaving
        let waitingStart = isAnswering ? entry.waitingStart.take() : nil
        if entry.filterEntry != entry.enforced.entry { surroundings.filter.set(entry.filterEntry, for: address) }
        entry.enforced = (entry.lease.permission, entry.filterEntry)
        entry.due = entry.lease.nextDue(after: now)
        leases[address] = entry
        if standsIn { standIn(on: address) }
        if resigns { resign(from: address) }
        if let waitingStart {
            loop.cancel(waitingStart.timeout)
            waitingStart.proceed()
        } else if isAnswering, !wasAnswering, entry.assignment == .resource {
            announce(address)
        }
        scheduleUpkeep(after: Self.upkeepInterval)
        if !isFlushDue { loop.schedule(at: .origin) { [unowned self] in if isFlushDue { flush() } } }
        isFlushDue = true
    }

    private func newEntry() -> LeasedAddress {
        let vote = LeaseVote(programStart: start)
        return LeasedAddress(lease: AddressLease(node: node, voters: voters, vote: vote, seed: .random(in: 1 ... .max)))
    }

    private func arm(at now: Instant) {
        let due = leases.values.lazy.compactMap(\.due).min()
        guard due != timer?.due else { return }
        timer.map { loop.cancel($0.id) }
        timer = due.map { due in
            (loop.schedule(after: max(due - now, .zero)) { [unowned self] in attendToDueLeases() }, due)
        }
    }

    private func attendToDueLeases() {
        timer = nil
        let now = Instant.sinceBoot()
        for address in leases.filter({ $1.due.map { $0 <= now } == true }).map(\.key) { update(address) { _ in } }
        flush()
    }

    func tellOwnerOfResignation(from address: String) {
        for peer in settings.nodes.map(\.id) where peer != node && !harmless.contains(peer) {
            outbox[.node(peer), default: []].append(.init(.reply(.resignation), about: address))
        }
    }
}
