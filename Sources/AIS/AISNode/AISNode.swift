internal import AISServices
package import Basics
internal import JSONText
internal import Replication

/// The AIS services of one node. It is a pure state machine, with no clock, I/O or randomness;
/// docs/development/ais-design.md explains how it works.
///
/// The caller passes in a batch of events with `receive`, and then calls `flush`. It also calls `flush` at `nextWakeUp`.
package struct AISNode: Sendable {
    /// How long requests are held during a membership change before they fail with `AISError.tryAgain`.
    private static let holdTime = Duration.seconds(3)
    /// How many bytes of reports may be sent between two calls of `flush`. A small request can have a large report.
    private static let reportLimit = 32 << 20

    private let member: GroupMember
    private var channel: GroupChannel<AISMessage>
    private var window = SendWindow()
    private var replica: Replica
    private var knowledge: ClusterKnowledge
    private var clients: ClientGateway
    private var localServices: ServiceSet
    private var heartbeatTime: Instant?
    /// When the current membership change began; `nil` if there is none.
    private var changeStart: Instant?
    /// Whether something that this member's standing depends on has changed since it was announced.
    private var isStandingOutdated = true
    private var lastExplanation: String?
    /// The reports of the replicated services since the last `flush`, so that a flood of requests costs only one each.
    private var reports: [ServiceKind: [UInt8]] = [:]
    private var reportBytes = 0
    private var now = Instant.origin
    private var wallTime: Int64 = 0
    private var effects: [Effect] = []

    package init(_ settings: Settings) {
        member = settings.member
        channel = GroupChannel(member: member, settings: settings.replication)
        replica = Replica(
            member: member, incarnation: settings.incarnation,
            services: settings.services.compactMap { $0 as? any ReplicatedService.Type },
            reservation: settings.storedReservation, hasSafeDelivery: settings.hasSafeDelivery)
        knowledge = ClusterKnowledge(
            nodes: NodeList(clusterName: "", configured: []), hasResourceManager: settings.hasResourceManager)
        clients = ClientGateway(node: member.node, incarnation: settings.incarnation)
        localServices = ServiceSet(settings.services.filter { $0 is any LocalService.Type }.map { $0.init() })
    }

    /// Whether any client has been told to give up its locks and has not disconnected yet.
    package var hasRevokedSessions: Bool { clients.sessions.hasRevoked }

    /// After `Event.leaveRequested`, whether all members know that this node is leaving or cannot be told.
    package var hasLeft: Bool {
        availability != .available || !replica.log.state.configuration.members.contains { $0.node == member.node }
    }

    /// Whether the replicated services currently take requests.
    package var isAvailable: Bool { availability == .available }

    /// The number of applied log entries.
    package var appliedCount: UInt64 { replica.log.state.position.index }

    /// The encoded state. It is equal on nodes that have applied the same entries.
    package var snapshot: [UInt8] { replica.log.state.snapshot }

    /// The time at which `flush` must be called even if no event arrives.
    package var nextWakeUp: Instant? {
        if replica.hasBacklog { return now }
        let holdEnd = changeStart.map { $0 + Self.holdTime }.flatMap { $0 > now ? $0 : nil }
        return [heartbeatTime, holdEnd, localServices.nextDeadline, nextTick].compactMap { $0 }.min()
    }

    private var availability: Availability {
        knowledge.nodes.quorum?.isQuorate == false ? .noQuorum : replica.availability
    }

    private var explanation: String? {
        if channel.view == nil, channel.exclusions[member.node] != nil {
            return "this node's AIS protocol is incompatible with that of the other nodes; upgrade all nodes"
        }
        return knowledge.explanation(of: availability, in: replica.log.configurations.last ?? Configuration())
    }

    /// Why a request must be refused now; `nil` if it can be served or held.
    private var refusal: String? {
        let isHolding = availability == .changing && now < (changeStart ?? now) + Self.holdTime
        return isAvailable || isHolding ? nil : explanation
    }

    /// When this member must advance the cluster's clock. Only the first member of a view does that.
    private var nextTick: Instant? {
        guard isAvailable, replica.members.first == member, !clients.hasTick else { return nil }
        return replica.log.state.services.nextDeadline.map(replica.clock.localTime)
    }

    // MARK: - Events

    /// Handles one event. Its effects are returned by the next `flush`.
    ///
    /// - Parameter now: The monotonic clock. It must not decrease from call to call.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime) {
        setTime(now, wallTime)
        switch event {
        case .messaging(let event): handle(event)
        case .deliveriesSafe: replica.deliveriesSafe()
        case .fencingChanged(let state):
            knowledge.fencing = state
            isStandingOutdated = true
        case .nodesConfigured(let clusterName, let nodes):
            knowledge.nodes = NodeList(clusterName: clusterName, configured: nodes, quorum: knowledge.nodes.quorum)
            nodesChanged()
        case .reservationStored(let ceiling): replica.reservationStored(ceiling)
        case .connected(let session): clients.connected(session)
        case .requested(let frame, let session): serve(frame, from: session)
        case .disconnected(let session):
            isStandingOutdated = isStandingOutdated || clients.sessions[session]?.isRevoked == true
            clients.disconnected(session)
            runLocalServices { $0.end([session], in: &$1) }
        case .shutdownRequested: effects += clients.shutDown()
        case .leaveRequested: clients.leave()
        }
    }

    /// Does the work that is due or was deferred to the end of a batch, and returns all effects since the last call.
    /// The caller must perform them in order.
    package mutating func flush(at now: Instant, wallTime: WallTime) -> [Effect] {
        setTime(now, wallTime)
        (reports, reportBytes) = ([:], 0)
        if heartbeatTime.map({ $0 <= now }) == true {
            heartbeatTime = nil
            perform(channel.heartbeatDue())
        }
        if localServices.nextDeadline.map({ $0 <= now }) == true { runLocalServices { $0.expire(in: &$1) } }
        perform(replica.advance())
        if isStandingOutdated || replica.needsStanding { announceStanding() }
        changeStart = availability == .changing ? changeStart ?? now : nil
        if nextTick.map({ $0 <= now }) == true { clients.submitTick() }
        while isAvailable, let entry = clients.nextEntry(time: replica.clock.time(at: now), wallTime: self.wallTime) {
            send(entry)
        }
        if clients.isWaiting, let refusal { effects += clients.refuseWaiting(reason: refusal) }
        while let (payload, isSafe) = window.next() { effects.append(.multicast(payload, isSafe: isSafe)) }
        defer { effects = [] }
        return effects
    }

    private mutating func setTime(_ now: Instant, _ wallTime: WallTime) {
        self.now = now
        self.wallTime = (Duration.seconds(wallTime.seconds) + .nanoseconds(wallTime.nanoseconds)).nanoseconds
    }

    private mutating func handle(_ event: MessagingEvent) {
        switch event {
        case .groupChanged(let configuration):
            knowledge.group = configuration.members
            window.dropWaiting()
            perform(channel.groupChanged(configuration, at: now))
        case .quorumChanged(let view):
            if view.ring != knowledge.nodes.quorum?.ring { replica.ringChanged() }
            knowledge.nodes.quorum = view
            nodesChanged()
            if !view.isQuorate { effects += clients.revoke(reason: "this partition has lost quorum") }
        case .messageDelivered(let message):
            if message.sender == member { window.delivered(message.payload) }
            perform(channel.receive(message.payload, from: message.sender, at: now))
        case .flowControlChanged, .packetsUnreadable, .pacemakerNodesChanged, .failureDetection: break
        }
    }

    private mutating func nodesChanged() {
        isStandingOutdated = true
        runLocalServices { [nodes = knowledge.nodes] in $0.membershipChanged(nodes, in: &$1) }
    }

    private mutating func announceStanding() {
        isStandingOutdated = false
        var standing = knowledge.standing(among: replica.members, configurations: replica.log.configurations)
        standing.hasRevokedSessions = hasRevokedSessions
        perform(replica.announce(standing, wallTime: wallTime))
    }

    // MARK: - Clients

    private mutating func serve(_ frame: ClientFrame, from session: SessionID) {
        switch clients.sessions[session]?.phase {
        case .connected: effects += clients.hello(frame, from: session, nodeName: knowledge.nodes.name(of: member.node))
        case .open where frame.service == .session: serveSessionRequest(frame, from: session)
        case .open where localServices.contains(frame.service):
            runLocalServices { $0.answer(frame, from: session, in: &$1) }
        case .open: effects += clients.submit(frame, from: session, refusal: refusal)
        case .finalizing, .abandoned, nil: effects += frame.refusal(.badHandle, to: session)
        }
    }

    private mutating func serveSessionRequest(_ frame: ClientFrame, from session: SessionID) {
        switch SessionOperation(rawValue: frame.operation) {
        case .finalize:
            runLocalServices { $0.end([session], in: &$1) }
            effects += clients.finalize(frame, from: session, isAvailable: isAvailable)
        case .report:
            guard reportBytes < Self.reportLimit else {
                return effects += frame.refusal(.tryAgain, "too many reports have been requested at once", to: session)
            }
            guard let kind = frame.body.first.flatMap(ServiceKind.init),
                let body = reports[kind] ?? report(of: kind).map({ json in ByteWriter.bytes { $0.write(json.text) } })
            else { return effects += frame.refusal(.invalidParameter, to: session) }
            if replica.log.state.services.contains(kind) { reports[kind] = body }
            reportBytes += body.count
            let fits = body.count <= ClientFrame.bodyLimit
            effects += fits ? frame.answer(body: body, to: session) : frame.refusal(.tooBig, to: session)
        case .hello, nil: effects += frame.refusal(.badOperation, to: session)
        }
    }

    private func report(of kind: ServiceKind) -> JSON? {
        let (nodes, state) = (knowledge.nodes, replica.log.state)
        guard kind == .session else {
            return localServices.report(of: kind, nodes: nodes) ?? state.services.report(of: kind, nodes: nodes)
        }
        var unreachable = state.configuration.unreachable
        if case .awaitingFencing(let absent) = availability { unreachable = absent }
        return .object([
            "available": .bool(isAvailable), "grants": .bool(explanation == nil),
            "reason": explanation.map(JSON.string),
            "members": .array(replica.members.map { .string(nodes.name(of: $0.node)) }),
            "unreachable": .array(unreachable.map { .string(nodes.name(of: $0)) }),
            "sessions": .integer(Int64(state.sessions.count)),
            "applied": .integer(Int64(clamping: state.position.index)),
        ])
    }

    private mutating func runLocalServices(_ work: (inout ServiceSet, inout ServiceContext) -> Void) {
        var context = ServiceContext(localNode: member.node, now: now, wallTime: wallTime)
        work(&localServices, &context)
        effects += clients.deliver(context)
    }

    // MARK: - Replication

    private mutating func send(_ entry: LogEntry) {
        perform(channel.send(.entry(entry)), isSafe: replica.needsSafeDelivery(entry))
    }

    private mutating func perform(_ channelEffects: [GroupChannel<AISMessage>.Effect], isSafe: Bool = false) {
        for effect in channelEffects {
            switch effect {
            case .multicast(let payload): window.append(payload, isSafe: isSafe)
            case .armHeartbeat(let delay): heartbeatTime = now + delay
            case .viewChanged(let view): perform(replica.viewChanged(view, now: now, wallTime: wallTime))
            case .delivered(let message, let sender): deliver(message, from: sender)
            case .undelivered(_, .viewEnded): break
            case .undelivered(_, let failure): effects.append(.log(.error, "AIS: cannot send a message: \(failure)"))
            case .unreadable(let sender, let failure):
                let name = knowledge.nodes.name(of: sender.node)
                effects.append(.log(.error, "AIS: cannot decode a message from node \(name): \(failure)"))
            case .excluded(let exclusion): excluded(exclusion)
            }
        }
    }

    private mutating func deliver(_ message: AISMessage, from sender: GroupMember) {
        do { perform(try replica.receive(message, from: sender, now: now)) } catch {
            perform(channel.reject(from: sender, error))
        }
        guard case .standing = message, availability != .changing, explanation != lastExplanation else { return }
        lastExplanation = explanation
        effects.append(
            .log(explanation == nil ? .notice : .warning, "AIS: " + (explanation ?? "the services are available")))
    }

    private mutating func excluded(_ exclusion: Exclusion) {
        let hasFailed = exclusion.cause == .silent || exclusion.cause == .unreadable
        let problem = hasFailed ? "stopped responding or sent an invalid message" : "uses an incompatible protocol"
        let text = "the AIS thread of node \(knowledge.nodes.name(of: exclusion.member.node)) \(problem)"
        effects.append(hasFailed && exclusion.member == member ? .exit(text) : .log(.error, text))
        if exclusion.member == member { perform(replica.viewChanged(nil, now: now, wallTime: wallTime)) }
    }

    private mutating func perform(_ replicaEffects: [Replica.Effect]) {
        for effect in replicaEffects {
            switch effect {
            case .send(let message): perform(channel.send(message))
            case .storeReservation(let ceiling): effects.append(.storeReservation(ceiling))
            case .applied(let entry, let context):
                effects += clients.applied(entry, context)
                if entry.configuration != nil { effects += clients.adoptSessions(in: replica.log.state) }
            case .stateReplaced(let hadOwnHistory):
                effects += clients.stateReplaced()
                guard hadOwnHistory else { continue }
                let text =
                    "AIS: split brain with fencing disabled: the changes that this node made to checkpoints, events "
                    + "and queues during the network partition have been discarded"
                effects.append(.log(.error, text))
            case .configured:
                channel.beginServing(at: now)
                for entry in clients.entries(missingFrom: replica.log) { send(entry) }
            }
        }
    }
}
