package import Basics
package import Totem

/// The messaging layer of one node: the Totem ring, the exchange of state after a membership change, process groups and
/// quorum.
///
/// It is a pure value that takes events and returns effects. The caller owns the sockets, clock, disk and local
/// clients; it supplies the events and performs the effects in order.
///
/// Across a membership change, clients receive events in this order (virtual synchrony): all messages of the old ring,
/// the quorum state of the new ring, its process group changes, and then its messages.
///
/// - Source: extended virtual synchrony (Moser et al. 1994); corosync's main.c for how the services share the ring.
/// - Deviation: quorum is delivered before the group changes of the same ring, so that no client reacts to a lost
///   member with outdated quorum information.
package struct MessagingNode: Sendable {
    private var ring: PackedRing
    private var synchronization: Synchronization
    var groups: ProcessGroups
    var quorum: VoteQuorum
    var versions: ConfigurationVersions
    /// The number of messages sent and received, by service and message type.
    package internal(set) var traffic = ServiceTraffic()
    let localNode: NodeID
    private let serviceIDs: [UInt32]
    /// The process IDs of the in-process clients, such as the resource manager, in order of connection.
    var clients: [UInt32] = []
    /// The ring's unprocessed effects. This is a queue because processing one effect can produce more.
    private var pending: [PackedRing.Effect] = []
    /// The group changes and messages of a new ring, whose delivery is postponed until its quorum is known.
    var held: [(processID: UInt32?, effect: Effect)] = []
    private var isHolding = false
    private var announcedQuorum: QuorumView?
    /// The number of resources that would have to move if this node left.
    private var resourceCount = 0
    /// The membership of the most recently synchronized ring.
    package private(set) var membership: NodeMembership?
    /// The members of the last fully synchronized ring that have left since, even if they have already rejoined.
    private var lostNodes: [NodeID] = []
    private var nextMembers: [NodeID] = []
    /// This node's barrier message for the votequorum service, which tells the other members of a new ring that it has
    /// sent all its votes. It is held here until the quorum device has responded, and is `nil` at other times.
    private var heldBarrier: SynchronizationMessage?
    /// Whether the node has left the ring. If so, nothing more is sent or delivered.
    package private(set) var hasLeft = false
    /// The recorded traffic between the ring and the services; `nil` unless `observeRing` was called.
    private var observations: [RingObservation]?

    /// Creates the messaging layer of a node that has not started yet.
    ///
    /// - Parameters:
    ///   - ring: the ring settings, in which `node` is this node.
    ///   - quorum: the quorum rules, which are the same on all nodes except for this node's votes.
    ///   - configurationVersion: the `config_version` of the configuration; 0 if it has none.
    package init(ring settings: RingSettings, quorum rules: VoteQuorumSettings, configurationVersion: UInt64 = 0) {
        // The stored number itself may be that of a ring which the previous run formed while its disk was hanging.
        let alone = RingID(representative: settings.node, sequence: settings.storedRingSequence &+ 1)
        localNode = settings.node
        ring = PackedRing(settings: settings)
        groups = ProcessGroups(localNode: localNode, ring: alone)
        quorum = VoteQuorum(localNode: localNode, rules: rules, ring: alone)
        versions = ConfigurationVersions(own: configurationVersion)
        let services =
            [ServiceID.configurationMap, ServiceID.processGroups] + (rules.isEnabled ? [ServiceID.voteQuorum] : [])
        serviceIDs = services.map { UInt32($0) }
        synchronization = Synchronization(services: serviceIDs)
    }

    /// The quorum state last reported to clients; `nil` before the first ring.
    package var quorumView: QuorumView? { announcedQuorum }

    /// Returns the latest time at which this node is known to have been in a quorate ring with no member missing.
    /// Returns `nil` if the node has no quorum, or if a new ring is forming or waiting for the quorum device.
    package func quorumLastConfirmed(at now: Instant) -> Instant? {
        guard announcedQuorum?.isQuorate == true, let membership else { return nil }
        return ring.lastConfirmed(membership.ring, at: now)
    }

    /// What the token proves about the other node of a two-node cluster.
    package var pairing: RingPairing { ring.pairing }

    /// Returns whether a process is an in-process client, such as the resource manager.
    package func isClient(_ processID: UInt32) -> Bool { clients.contains(processID) }

    /// The ID and members of the ring that currently delivers messages; `nil` until this node joins its first ring.
    package var configuration: RingConfiguration? { ring.configuration }

    /// Whether a quorum provider is configured. If not, every partition is quorate.
    package var hasQuorumProvider: Bool { serviceIDs.contains(UInt32(ServiceID.voteQuorum)) }

    /// Returns the current members of a process group, sorted.
    package func members(of group: GroupName) -> [GroupMember] { groups.members(of: group) }

    /// The names of all non-empty process groups, sorted bytewise.
    package var groupNames: [GroupName] { groups.names }

    package var ringStatistics: RingStatistics { ring.statistics }

    /// Resets the ring's packet and membership counters.
    package mutating func resetRingStatistics() { ring.resetStatistics() }

    /// Processes one event at time `now` and appends the resulting effects in order.
    package mutating func receive(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        begin(event, at: now, into: &effects)
        while proceed(at: now, into: &effects) {}
    }

    /// Processes one event like `receive`, except that any messages that the ring delivers as a result stay queued. The
    /// token can thus be passed on before they are processed, and a node that is alone in its ring can pack several
    /// messages together.
    ///
    /// Afterwards, call `proceed` until it returns false, to process the queued messages. For a batch of requests,
    /// doing so once after the last request is enough.
    package mutating func begin(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        switch event {
        case .started: ring.begin(.started, at: now, into: &pending)
        case .packetReceived(let packet, let sender):
            ring.begin(.packetReceived(packet, from: sender), at: now, into: &pending)
        case .timerFired(.ring(let timer)): ring.begin(.timerFired(timer), at: now, into: &pending)
        case .reachabilityChanged(let node, let isReachable):
            ring.begin(.reachabilityChanged(node, isReachable: isReachable), at: now, into: &pending)
        case .connectivityChanged(let connectivity):
            ring.begin(.connectivityChanged(connectivity), at: now, into: &pending)
        case .resourceCountChanged(let count):
            resourceCount = count
            effects.append(.describeNode(isQuorate: announcedQuorum?.isQuorate == true, resourceCount: resourceCount))
        case .probeAnswered(let node): ring.begin(.probeAnswered(node), at: now, into: &pending)
        case .failureProved(let suspicion, let proof):
            ring.begin(.failureProved(suspicion, proof), at: now, into: &pending)
        case .ringSequenceStored(let sequence):
            ring.begin(.ringSequenceStored(sequence), at: now, into: &pending)
        case .timerFired(.lastManStanding):
            perform(quorum.lastManStandingTimerFired(), lane: .application, at: now, into: &effects)
        case .timerFired(.quorumDevice):
            let lane = deviceVoteLane
            perform(quorum.deviceTimerFired(), lane: lane, at: now, into: &effects)
        case .quorumChangeRequested(let change): request(change, at: now, into: &effects)
        case .quorumDeviceRequested(let request):
            if quorum.refusal(of: request) != nil { break }  // The state changed after the caller checked.
            let lane = deviceVoteLane
            perform(quorum.deviceRequested(request), lane: lane, at: now, into: &effects)
        case .quorumRulesChanged(let rules):
            perform(quorum.rulesChanged(rules), lane: .application, at: now, into: &effects)
        case .witnessUpdated(let update):
            perform(quorum.witnessUpdated(update), lane: .application, at: now, into: &effects)
        case .leaveRequested: leave(at: now, into: &effects)
        case .newRingRequested: ring.begin(.newRingRequested, at: now, into: &pending)
        case .administered(let message):
            send(message.encoded(source: localNode), lane: .application, at: now)
        case .reconfigured(let settings, let version):
            ring.begin(.settingsChanged(settings), at: now, into: &pending)
            guard version != versions.own else { break }
            versions.own = version
            let message = CmapMessage(
                version: version, reason: CmapMessage.Reason.newVersion)
            send(message.encoded(), lane: .application, at: now)
        case .probeRequested(let payload, let guarantee):
            send(Self.probe(payload), guarantee, lane: .application, at: now)
        case .clientConnected(let processID):
            guard !clients.contains(processID) else { break }
            clients.append(processID)
            if let announcedQuorum { effects.append(.deliver(.quorumChanged(announcedQuorum), processID: processID)) }
        case .clientDisconnected(let processID):
            clients.removeAll { $0 == processID }
            held.removeAll { $0.processID == processID }
            perform(groups.disconnect(processID: processID), lane: .application, at: now, into: &effects)
        case .groupRequested(let request, let guarantee):
            perform(groups.answer(request), guarantee, lane: .application, at: now, into: &effects)
        }
        processPending(at: now, into: &effects)
    }

    /// Continues the work that `begin` deferred, by processing the next frame (a packed group of messages) or
    /// membership change. Returns false if there was nothing left.
    package mutating func proceed(at now: Instant, into effects: inout [Effect]) -> Bool {
        guard ring.proceed(at: now, into: &pending) else { return false }
        processPending(at: now, into: &effects)
        return true
    }
}

// Quorum queries and administrative changes.
extension MessagingNode {
    /// The full quorum status, as the tools show it.
    package var quorumStatus: QuorumStatus { quorum.status }

    /// Returns the reason why a vote change would be rejected, or `nil` if it is allowed.
    package func refusal(of change: QuorumChange) -> QuorumRefusal? { quorum.refusal(of: change) }

    /// Returns the reason why a quorum device request would be rejected, or `nil` if it is allowed.
    package func refusal(of request: QuorumDeviceRequest) -> QuorumDeviceRefusal? { quorum.refusal(of: request) }

    /// The send queue for announcing the quorum device's vote. The application queue is paused while a new ring is
    /// being synchronized, so the synchronization queue is used if that ring is waiting for the vote.
    private var deviceVoteLane: PackedRing.Lane { quorum.device.isAwaited ? .synchronization : .application }

    private mutating func request(_ change: QuorumChange, at now: Instant, into effects: inout [Effect]) {
        if let refusal = quorum.refusal(of: change) {
            effects.append(.report(.init(.warning, "rejected a request to change votes: \(refusal)")))
        } else {
            perform(quorum.request(change), lane: .application, at: now, into: &effects)
        }
    }

    /// Leaves the ring. With `allow_downscale`, first tells the other nodes that this node is leaving permanently.
    private mutating func leave(at now: Instant, into effects: inout [Effect]) {
        let farewell = quorum.leave()
        if farewell.isEmpty || ring.configuration == nil {
            leaveRing(at: now)
        } else {
            perform(farewell, lane: .application, at: now, into: &effects)
        }
    }

    private mutating func leaveRing(at now: Instant) {
        hasLeft = true
        ring.begin(.leaveRequested, at: now, into: &pending)
    }
}

// Dispatch between the ring and the services.
extension MessagingNode {
    /// Processes the effects that the ring has queued, until none are left. Processing one effect can queue more.
    private mutating func processPending(at now: Instant, into effects: inout [Effect]) {
        var next = 0
        while next < pending.count {
            let effect = pending[next]
            next += 1
            switch effect {
            case .send(let packet, let node): effects.append(.send(packet, to: node))
            case .broadcast(let packet): effects.append(.broadcast(packet))
            case .rebroadcast(let packet): effects.append(.rebroadcast(packet))
            case .arm(let timer, let duration): effects.append(.arm(.ring(timer), after: duration))
            case .cancel(let timer): effects.append(.cancel(.ring(timer)))
            case .storeRingSequence(let sequence): effects.append(.storeRingSequence(sequence))
            case .probe(let node): effects.append(.probe(node))
            case .detected(let event): effects += clients.map { .deliver(.failureDetection(event), processID: $0) }
            case .report(let report): effects.append(.report(MessagingReport(report)))
            case .flowControlChanged(let isBlocked):
                effects.append(.flowControlChanged(isBlocked: isBlocked))
                effects += clients.map { .deliver(.flowControlChanged(isBlocked: isBlocked), processID: $0) }
            case .configurationChanged(let configuration):
                observations?.append(.configurationChanged(configuration))
                enter(configuration, at: now, into: &effects)
            case .deliver(let sender, let messages): delivered(messages, from: sender, at: now, into: &effects)
            case .deliveriesSafe:
                // Until the group changes are known, the clients would relate this to the members of an earlier ring.
                if membership?.ring == ring.configuration?.ring { effects.append(.deliveriesSafe) }
            }
        }
        pending.removeAll(keepingCapacity: true)
    }

    private mutating func enter(_ configuration: RingConfiguration, at now: Instant, into effects: inout [Effect]) {
        switch configuration.kind {
        case .transitional: synchronize(.transitional(configuration.members), at: now, into: &effects)
        case .regular:
            synchronize(.regular(configuration.ring, members: configuration.members), at: now, into: &effects)
        }
    }
}

// The synchronization of a new ring.
extension MessagingNode {
    mutating func synchronize(
        _ event: Synchronization.Event, at now: Instant, into effects: inout [Effect]
    ) {
        var isVoting = false
        for effect in synchronization.receive(event) {
            switch effect {
            case .begin(let ring, let members, let together):
                lostNodes = (membership?.members ?? []).filter { !together.contains($0) || !members.contains($0) }
                nextMembers = members
                heldBarrier = nil
                groups.synchronizationBegan(ring: ring, members: members, together: together)
                perform(
                    quorum.synchronizationBegan(ring: ring, members: members, together: together),
                    lane: .synchronization, at: now, into: &effects)
                versions.synchronizationBegan(members: members)
            case .multicast(.barrier(let ring)) where isVoting && quorum.device.isAwaited: heldBarrier = .barrier(ring)
            case .multicast(let message): send(message.encoded(), lane: .synchronization, at: now)
            case .sendState(UInt32(ServiceID.configurationMap)):
                let message = CmapMessage(
                    version: versions.own, reason: CmapMessage.Reason.synchronization)
                send(message.encoded(), lane: .synchronization, at: now)
            case .sendState(UInt32(ServiceID.processGroups)):
                perform(groups.sendState(), lane: .synchronization, at: now, into: &effects)
            case .sendState:
                isVoting = true
                effects.append(.votingBegan(quorum.ring, members: nextMembers))
                perform(quorum.sendState(), lane: .synchronization, at: now, into: &effects)
            case .activate(UInt32(ServiceID.configurationMap)):
                if !versions.activate() {
                    effects.append(.configurationOutdated(own: versions.own, newest: versions.highest))
                }
            case .activate(UInt32(ServiceID.processGroups)):
                isHolding = true
                perform(groups.activate(), lane: .application, at: now, into: &effects)
            case .activate(UInt32(ServiceID.voteQuorum)):
                perform(quorum.activate(), lane: .application, at: now, into: &effects)
            case .activate: break  // Only other nodes run this service.
            case .abort: groups.synchronizationAborted()
            case .complete: complete(at: now, into: &effects)
            }
        }
    }

    private mutating func complete(at now: Instant, into effects: inout [Effect]) {
        let view = quorum.view
        announce(view, into: &effects)
        isHolding = false
        for (_, effect) in held { effects.append(effect) }
        held.removeAll(keepingCapacity: true)
        let known = membership?.members ?? []
        let joined = nextMembers.filter { !known.contains($0) || lostNodes.contains($0) }
        let membership = NodeMembership(ring: view.ring, members: nextMembers, joined: joined, left: lostNodes)
        self.membership = membership
        effects.append(.synchronized(membership))
        ring.begin(.synchronizationCompleted(view.ring), at: now, into: &pending)
    }

    private mutating func announce(_ view: QuorumView, into effects: inout [Effect]) {
        if view.isQuorate != announcedQuorum?.isQuorate {
            effects += [
                .report(quorum.report(of: view)),
                .describeNode(isQuorate: view.isQuorate, resourceCount: resourceCount),
            ]
        }
        announcedQuorum = view
        effects.append(.quorumChanged(view))
        for client in clients { effects.append(.deliver(.quorumChanged(view), processID: client)) }
    }

    /// Multicasts `message`, followed by `tail`, through the ring's send queue `lane`. A message for the
    /// synchronization queue is dropped if a newer ring has formed in the meantime, because that ring's synchronization
    /// sends its own messages.
    mutating func send(
        _ message: [UInt8], tail: ArraySlice<UInt8> = [], _ guarantee: Guarantee = .agreed, lane: PackedRing.Lane,
        at now: Instant
    ) {
        send(MessageBatch(message, tail: tail), guarantee, lane: lane, at: now)
    }

    mutating func send(
        _ run: MessageBatch, _ guarantee: Guarantee = .agreed, lane: PackedRing.Lane, at now: Instant
    ) {
        if lane == .synchronization, ring.configuration?.ring != synchronization.ring { return }
        traffic.sent(run.count, like: run.heads[...])
        observeSending(run, guarantee, lane)
        ring.begin(.multicastRequested(run, guarantee, lane), at: now, into: &pending)
    }
}

extension MessagingNode {
    mutating func perform(
        _ asked: [VoteQuorum.Effect], lane: PackedRing.Lane, at now: Instant, into effects: inout [Effect]
    ) {
        for effect in asked {
            switch effect {
            case .multicast(let message): send(message.encoded(), lane: lane, at: now)
            case .changed(let view): announce(view, into: &effects)
            case .armLastManStanding(let window): effects.append(.arm(.lastManStanding, after: window))
            case .cancelLastManStanding: effects.append(.cancel(.lastManStanding))
            case .armDeviceTimeout(let timeout): effects.append(.arm(.quorumDevice, after: timeout))
            case .cancelDeviceTimeout: effects.append(.cancel(.quorumDevice))
            case .deviceAnswered:
                guard let heldBarrier else { break }
                self.heldBarrier = nil
                send(heldBarrier.encoded(), lane: .synchronization, at: now)
            case .storeExpectedVotes(let votes): effects.append(.storeExpectedVotes(votes))
            case .leavingAnnounced: leaveRing(at: now)
            case .report(let report): effects.append(.report(report))
            }
        }
    }
}

// MARK: - Deliveries

// Delivery of the ring's messages to services and processes.
extension MessagingNode {
    /// Processes a frame that the ring has delivered: a group of messages that the node `sender` packed together.
    ///
    /// Consecutive messages from one process to one process group take a fast path. Only the first is fully decoded,
    /// and all of them are delivered with a single effect.
    mutating func delivered(
        _ messages: ByteStrings, from sender: NodeID, at now: Instant, into effects: inout [Effect]
    ) {
        var run: DeliveryBatch?
        for range in messages.ranges {
            if observations != nil { observeDelivery(messages.block[range], from: sender) }
            if run?.take(range) == true { continue }
            end(&run, into: &effects)
            traffic.received(1, like: messages.block[range])
            run = delivered(range, in: messages.block, from: sender, at: now, into: &effects)
        }
        end(&run, into: &effects)
    }

    private mutating func end(_ run: inout DeliveryBatch?, into effects: inout [Effect]) {
        guard let ended = run.take() else { return }
        traffic.received(ended.count - 1, like: ended.block[ended.first])
        if let delivery = ended.delivery { deliver(delivery, to: ended.processIDs, into: &effects) }
    }

    /// Processes one received message, which occupies `range` in the frame's bytes (`block`).
    ///
    /// - Returns: a new batch if this is a process group message, so that the caller can add the following messages and
    ///   deliver them together; `nil` if the message has been fully handled.
    private mutating func delivered(
        _ range: Range<Int>, in block: ArraySlice<UInt8>, from sender: NodeID, at now: Instant,
        into effects: inout [Effect]
    ) -> DeliveryBatch? {
        let message: ServiceMessage
        do { message = try ServiceMessage(block[range]) } catch {
            effects.append(.report(.init(.warning, "dropped a malformed message from node \(sender): \(error)")))
            return nil
        }
        switch message {
        case .synchronization(let message):
            synchronize(.messageDelivered(message, sender: sender), at: now, into: &effects)
        case .processGroups(let message):
            let asked = groups.delivered(message, sender: sender)
            if let run = DeliveryBatch(beginningWith: range, in: block, message, asked) { return run }
            perform(asked, lane: .application, at: now, into: &effects)
        case .voteQuorum(let message):
            guard serviceIDs.contains(UInt32(ServiceID.voteQuorum)) else { return nil }
            perform(quorum.delivered(message, sender: sender), lane: .application, at: now, into: &effects)
        case .configurationMap(let message, let isSwapped):
            let version = message.version(isSwapped: isSwapped)
            versions.delivered(version, isOwn: sender == localNode)
            effects.append(.configurationVersion(version, of: sender))
        case .administration(let message):
            effects.append(.administration(message, from: sender))
        case .foreign: break
        }
        return nil
    }

    /// Delivers process group messages to the local processes `processIDs`. Clients inside this daemon, such as the
    /// resource manager, get one effect per message. All other processes get the whole batch in one effect.
    mutating func deliver(_ messages: GroupDelivery, to processIDs: [UInt32], into effects: inout [Effect]) {
        let own = clients.filter { processIDs.contains($0) }
        if !own.isEmpty {
            for payload in messages.payloads {
                // Copy the payload, so that the message does not keep the whole packet alive.
                let message = GroupMessage(group: messages.group, sender: messages.sender, payload: Array(payload))
                for processID in own {
                    deliver(.deliver(.messageDelivered(message), processID: processID), to: processID, into: &effects)
                }
            }
        }
        let others = own.isEmpty ? processIDs : processIDs.filter { !own.contains($0) }
        if !others.isEmpty { deliver(.deliverMessages(messages, processIDs: others), to: nil, into: &effects) }
    }

    /// Appends a delivery to `effects`. While quorum is still being decided for a new ring, the delivery is postponed
    /// instead.
    ///
    /// - Parameter processID: the recipient, if there is only one. If that process disconnects, its postponed
    ///   deliveries are discarded.
    mutating func deliver(_ effect: Effect, to processID: UInt32?, into effects: inout [Effect]) {
        if isHolding {
            held.append((processID, effect))
        } else {
            effects.append(effect)
        }
    }

    /// Performs the effects of the process groups.
    mutating func perform(
        _ asked: [ProcessGroups.Effect], _ guarantee: Guarantee = .agreed, lane: PackedRing.Lane, at now: Instant,
        into effects: inout [Effect]
    ) {
        for effect in asked {
            switch effect {
            case .multicast(let message):
                send(message.head(source: localNode), tail: message.tail, lane: lane, at: now)
            case .deliver(let processID, let event):
                deliver(.deliver(event, processID: processID), to: processID, into: &effects)
            case .multicastBatch(let group, let processID, let payloads):
                let run = CPGMessage.run(group, processID: processID, payloads, source: localNode)
                send(run, guarantee, lane: lane, at: now)
            case .pacemakerGroupChanged:
                // This event is never delayed, because a client needs it before it acts on the quorum of a new ring.
                let event = MessagingEvent.pacemakerNodesChanged(groups.pacemakerNodes)
                for client in clients { effects.append(.deliver(event, processID: client)) }
            case .deliverMessages(let processIDs, let messages): deliver(messages, to: processIDs, into: &effects)
            case .deliverFragment(let processID, let piece):
                deliver(.deliverFragment(piece, processID: processID), to: processID, into: &effects)
            case .report(let report): effects.append(.report(report))
            }
        }
    }
}

// Support for checkers that verify the ring's delivery guarantees.
extension MessagingNode {
    /// Starts recording the messages that the services send to the ring and receive from it, for tests.
    /// `takeObservations` returns the recording.
    package mutating func observeRing() { observations = [] }

    package mutating func takeObservations() -> [RingObservation] {
        guard let taken = observations, !taken.isEmpty else { return [] }
        observations = []
        return taken
    }

    /// Builds a test message that all services ignore, because it is addressed to a Totem group name that none of them
    /// uses.
    static func probe(_ payload: [UInt8]) -> [UInt8] {
        GroupAddress.prefix(for: Array("lockstep.probe".utf8)) + payload
    }

    private mutating func observeSending(_ run: MessageBatch, _ guarantee: Guarantee, _ lane: PackedRing.Lane) {
        guard observations != nil else { return }
        for index in 0..<run.count {
            let digest = RingObservation.digest(of: run.head(index), run.payloads[index])
            observations?.append(.sent(digest: digest, guarantee, lane))
        }
    }

    private mutating func observeDelivery(_ message: ArraySlice<UInt8>, from sender: NodeID) {
        observations?.append(.delivered(digest: RingObservation.digest(of: message), from: sender))
    }
}
