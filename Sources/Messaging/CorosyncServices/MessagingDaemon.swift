package import Basics
package import CorosyncConf
package import Messaging
package import Totem

/// A node's messaging layer together with the services for local clients: the equivalent of the `corosync` process.
///
/// It is a pure value that takes events and returns effects. Client requests become ``MessagingNode`` events, and the
/// results go to the services, which respond to the clients.
package struct MessagingDaemon: Sendable {
    package enum Event: Sendable {
        case messaging(MessagingNode.Event)
        /// A batch of requests, in order, from a client that runs inside this daemon, such as the resource manager.
        case inProcessClientRequested([MessagingRequest], processID: UInt32, Guarantee = .agreed)
        case clientConnected(LocalClient)
        /// A batch of encoded requests, in order, from another process on this host that is connected through IPC.
        case clientRequested(ByteStrings, by: LocalClient)
        case clientDisconnected(LocalClient)
        case timerFired(ServiceTimer)
        case bufferRead(SharedBufferOutcome, ClientID)
        /// A link went up or down.
        case linkChanged
        /// The transport's link status and counters, as requested by `DaemonRequest.observeTransport`.
        case transportObserved(TransportObservation)
        /// A reload of corosync.conf has finished. The first value holds the new settings; it is `nil` if the file was
        /// invalid and nothing changed. `requester` is the ID of the waiting client. `complaint` explains why the
        /// reload failed, or which settings did not take effect.
        case reloaded(Reloaded?, requester: UInt64, complaint: String? = nil)
        /// The daemon has tried to apply a setting that a client changed through the cmap (see `DaemonRequest.tune`).
        /// The value holds the new settings, or is `nil` if the change was rejected.
        case tuned(Reloaded?)
        /// A reading of memory use or load, as requested by `DaemonRequest.readSystem`; `nil` if it is unavailable.
        case systemRead(SystemResource, Double?)
        /// The result of a watchdog request.
        case watchdog(WatchdogOutcome)
        case witness(WitnessEvent)
    }

    /// A configuration that was reloaded at runtime.
    package struct Reloaded: Sendable {
        package var map: ConfigurationMap
        /// The cmap keys whose settings changed in the file but require a restart. They keep their old values until
        /// then.
        package var keptKeys: Set<String>
        package var ring: RingSettings
        package var quorum: VoteQuorumSettings
        package var version: UInt64
        /// How long the node keeps pinging its watchdog after quorum was last confirmed; `nil` if `watchdog_fencing` is
        /// off.
        package var watchdogGrace: Duration?

        package init(
            map: ConfigurationMap, keptKeys: Set<String> = [], ring: RingSettings, quorum: VoteQuorumSettings,
            version: UInt64
        ) {
            self.map = map
            self.keptKeys = keptKeys
            self.ring = ring
            self.quorum = quorum
            self.version = version
        }
    }

    package enum Effect: Sendable, Equatable {
        /// An effect of `MessagingNode` that the caller must handle, because it concerns the network, the disk, the
        /// membership or in-process clients. The local services consume all other effects of `MessagingNode`.
        case messaging(MessagingNode.Effect)
        /// An effect of a local service such as cpg or cmap, which the caller must perform. `ServiceEffect.messaging`
        /// never appears here, because it is handled internally.
        case service(ServiceEffect)
    }

    package private(set) var node: MessagingNode
    private var processGroups: CPGService
    private var quorum: QuorumService
    private var voteQuorum: VoteQuorumService
    package private(set) var configurationMap: CmapService
    private var configuration: CfgService
    private var resources: SelfMonitoringServices
    private var witness: WitnessService
    private var clientStatistics = ClientStatistics()
    /// A buffer for the messaging layer's effects, reused between events to avoid allocations.
    private var nodeEffects: [MessagingNode.Effect] = []
    private var asked: [ServiceEffect] = []

    /// Creates the local services around a node's messaging layer.
    ///
    /// - Parameters:
    ///   - daemonProcessID: the PID that the daemon itself uses in process groups.
    ///   - map: the initial configuration map.
    ///   - lease: decides when the watchdog may be pinged; `nil` if `watchdog_fencing` is off.
    package init(
        _ node: MessagingNode, localNode: NodeID, daemonProcessID: UInt32,
        map: ConfigurationMap = ConfigurationMap(), lease: WatchdogLease? = nil, witness: WitnessStart = WitnessStart()
    ) {
        self.witness = WitnessService(localNode: localNode, witness)
        self.node = node
        resources = SelfMonitoringServices(lease: lease)
        configurationMap = CmapService(localNode: localNode, map: map)
        configuration = CfgService(localNode: localNode)
        processGroups = CPGService(localNode: localNode, daemonProcessID: daemonProcessID)
        quorum = QuorumService()
        voteQuorum = VoteQuorumService(localNode: localNode)
    }

    /// Processes one event at time `now` and appends the resulting effects in order.
    package mutating func receive(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        begin(event, at: now, into: &effects)
        while proceed(at: now, into: &effects) {}
    }

    /// Continues the work that ``begin(_:at:into:)`` deferred, by processing the next frame (a packed group of
    /// messages) that the ring has delivered. Returns false if there was nothing left.
    package mutating func proceed(at now: Instant, into effects: inout [Effect]) -> Bool {
        var isProceeding = false
        drive(at: now, into: &effects) { node, nodeEffects in
            isProceeding = node.proceed(at: now, into: &nodeEffects)
        }
        processPending(at: now, into: &effects)
        return isProceeding
    }

    /// Processes one event like `receive`, except that any messages that the ring delivers as a result stay queued. The
    /// caller can thus first send the packets that other nodes are waiting for.
    ///
    /// Afterwards, call `proceed` until it returns false, to process the queued messages. For a batch of client
    /// requests, doing so once after the last request is enough.
    package mutating func begin(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        switch event {
        case .messaging(let event):
            if case .started = event {
                resources.start(&configurationMap, at: now, into: &asked)
                witness.start(at: now, into: &asked)
            }
            process(event, at: now, into: &effects)
        case .inProcessClientRequested(let requests, let processID, let guarantee):
            for case .reportFailure(let suspicion, let evidence) in requests {
                asked.append(.messaging(.failureProved(suspicion, evidence)))
            }
            for case .resourceCount(let count) in requests { asked.append(.messaging(.resourceCountChanged(count))) }
            for case .cancelWaitForAll in requests {
                asked.append(.messaging(.quorumChangeRequested(.cancelWaitForAll)))
            }
            for case .witness(let hint) in requests {
                witness.received(hint, node)
                advanceWitness(at: now)
            }
            asked += GroupRequest.joining(requests, of: processID).map { .messaging(.groupRequested($0, guarantee)) }
        case .clientConnected(let client): connect(client)
        case .clientRequested(let requests, let client): answer(requests, client)
        case .clientDisconnected(let client): disconnect(client)
        case .timerFired(.witness):
            witness.tick(into: &asked)
            advanceWitness(at: now)
        case .timerFired(let timer):
            // A lone node has no circulating token to renew the lease.
            renewLease(at: now)
            if !resources.timerFired(timer, &configurationMap, at: now, into: &asked) {
                notify(.timerFired(timer), at: now)
            }
        case .systemRead(let resource, let reading):
            resources.read(resource, reading, &configurationMap, at: now, into: &asked)
        case .witness(let event):
            witness.received(event, node, at: now, into: &asked)
            witness.advance(node, at: now, into: &asked)
        case .watchdog(let outcome) where witness.isConfigured:
            witness.received(outcome, at: now, into: &asked)
            advanceWitness(at: now)
        case .watchdog(let outcome): resources.received(outcome, &configurationMap, at: now, into: &asked)
        case .linkChanged: configurationMap.linkChanged(into: &asked)
        case .transportObserved(let transport): notify(.statisticsGathered(transport, clientStatistics), at: now)
        case .reloaded(let reloaded, let requester, let complaint):
            configurationMap.storeReloadError(complaint: complaint, into: &asked)
            take(reloaded, requester)
        case .tuned(let tuned):
            configurationMap.tuned(tuned?.map, into: &asked)
            if let tuned { adopt(tuned) }
        case .bufferRead(let outcome, let client): notify(.bufferRead(outcome, client), at: now)
        }
        processPending(at: now, into: &effects)
    }

    private mutating func take(_ reloaded: Reloaded?, _ requester: UInt64) {
        configurationMap.put("config.totemconfig_reload_in_progress", .uint8(1), into: &asked)
        if let reloaded {
            configurationMap.put("config.reload_in_progress", .uint8(1), into: &asked)
            configurationMap.reload(reloaded.map, keeping: reloaded.keptKeys, into: &asked)
            adopt(reloaded)
            // Change the grace period only on a reload, never through the cmap: the time that the other nodes wait must
            // cover it, and they do not see this node's cmap changes.
            if let grace = reloaded.watchdogGrace { resources.changeWatchdogGrace(grace) }
            configurationMap.put("config.reload_status", .int32(Int32(ServiceError.ok.rawValue)), into: &asked)
        }
        configurationMap.put("config.totemconfig_reload_in_progress", .uint8(0), into: &asked)
        if reloaded != nil { configurationMap.put("config.reload_in_progress", .uint8(0), into: &asked) }
        configuration.reloaded(requester: requester, isSuccessful: reloaded != nil, into: &asked)
    }

    private mutating func adopt(_ settings: Reloaded) {
        asked.append(.messaging(.reconfigured(settings.ring, version: settings.version)))
        asked.append(.messaging(.quorumRulesChanged(settings.quorum)))
    }

    /// Processes the effects that the local services have queued, until none are left. Processing one effect can queue
    /// more.
    private mutating func processPending(at now: Instant, into effects: inout [Effect]) {
        var next = 0
        resources.follow(&configurationMap, at: now, into: &asked)
        while next < asked.count {
            let effect = asked[next]
            next += 1
            switch effect {
            case .messaging(let event): process(event, at: now, into: &effects)
            case .daemon(.resetStatistics(let part)):
                if part == .ring || part == .all { node.resetRingStatistics() }
                if part == .clients || part == .all { clientStatistics.reset() }
                if part == .transport || part == .all { effects.append(.service(effect)) }
            case .respond(_, let client):
                clientStatistics.answered(client)
                effects.append(.service(effect))
            case .sendEvent(_, let client):
                clientStatistics.eventsSent(client)
                effects.append(.service(effect))
            case .sendEvents(let run, let clients):
                for client in clients { clientStatistics.eventsSent(client, run.payloads.count) }
                effects.append(.service(effect))
            case .disconnect, .holdRequests, .shareBuffer, .unshareBuffer, .readBuffer, .arm, .cancel, .report, .daemon:
                effects.append(.service(effect))
            }
            resources.follow(&configurationMap, at: now, into: &asked)
        }
        asked.removeAll(keepingCapacity: true)
    }

    private mutating func process(_ event: MessagingNode.Event, at now: Instant, into effects: inout [Effect]) {
        drive(at: now, into: &effects) { node, nodeEffects in node.begin(event, at: now, into: &nodeEffects) }
    }

    /// Runs `work` on the `MessagingNode`. Each resulting effect is passed to the local services, appended to
    /// `effects`, or both.
    private mutating func drive(
        at now: Instant, into effects: inout [Effect],
        _ work: (inout MessagingNode, inout [MessagingNode.Effect]) -> Void
    ) {
        var nodeEffects: [MessagingNode.Effect] = []
        swap(&nodeEffects, &self.nodeEffects)
        work(&node, &nodeEffects)
        renewLease(at: now)
        advanceWitness(at: now)
        for effect in nodeEffects {
            switch effect {
            case .deliver(let event, let processID) where !node.isClient(processID):
                notify(.groupEvent(event, processID: processID), at: now)
            case .deliverMessages(let messages, let processIDs):
                notify(.groupMessages(messages, processIDs: processIDs), at: now)
            case .deliverFragment(let piece, let processID):
                notify(.groupFragment(piece, processID: processID), at: now)
            case .synchronized(let membership):
                notify(.synchronized(membership), at: now)
                effects.append(.messaging(effect))
            case .votingBegan(let ring, let members):
                notify(.votingBegan(ring, members: members), at: now)
                effects.append(.messaging(effect))
            case .quorumChanged(let view):
                resources.quorumChanged(view.isQuorate, &configurationMap, at: now, into: &asked)
                notify(.quorumChanged(view), at: now)
            case .flowControlChanged(let isBlocked): notify(.flowControlChanged(isBlocked: isBlocked), at: now)
            case .administration(let message, let sender): notify(.administration(message, from: sender), at: now)
            case .configurationVersion(let version, let node): notify(.configurationVersion(version, of: node), at: now)
            case .send, .broadcast, .rebroadcast, .describeNode, .probe, .arm, .cancel, .deliver, .storeRingSequence,
                .deliveriesSafe, .storeExpectedVotes, .configurationOutdated, .report:
                effects.append(.messaging(effect))
            }
        }
        nodeEffects.removeAll(keepingCapacity: true)
        swap(&nodeEffects, &self.nodeEffects)
    }

    private mutating func advanceWitness(at now: Instant) {
        if witness.isConfigured { witness.advance(node, at: now, into: &asked) }
    }

    private mutating func renewLease(at now: Instant) {
        guard resources.hasLease, let moment = node.quorumLastConfirmed(at: now) else { return }
        resources.quorumConfirmed(at: moment, &configurationMap, now: now, into: &asked)
    }

    /// Notifies the services in the order of their IDs, as Corosync does.
    private mutating func notify(_ notice: ServiceNotice, at now: Instant) {
        switch notice {
        case .groupEvent, .groupMessages, .groupFragment, .bufferRead:
            processGroups.received(notice, node: node, at: now, into: &asked)
            return
        case .synchronized, .votingBegan, .quorumChanged, .flowControlChanged, .administration, .configurationVersion,
            .statisticsGathered, .timerFired:
            break
        }
        configurationMap.received(notice, node: node, at: now, into: &asked)
        configuration.received(notice, node: node, at: now, into: &asked)
        processGroups.received(notice, node: node, at: now, into: &asked)
        quorum.received(notice, node: node, at: now, into: &asked)
        voteQuorum.received(notice, node: node, at: now, into: &asked)
    }

    /// Starts recording the messages that the services send to the ring and receive from it, for tests.
    /// `takeObservations` returns the recording.
    package mutating func observeRing() { node.observeRing() }

    package mutating func takeObservations() -> [RingObservation] { node.takeObservations() }
}

// Dispatch to each service. The services are values of different types, so each needs its own case.
extension MessagingDaemon {
    private mutating func connect(_ client: LocalClient) {
        configurationMap.opened(clientStatistics.connected(client), into: &asked)
        switch client.service {
        case .configurationMap: configurationMap.connected(client, node: node, into: &asked)
        case .configuration: configuration.connected(client, node: node, into: &asked)
        case .processGroups: processGroups.connected(client, node: node, into: &asked)
        case .quorum: quorum.connected(client, node: node, into: &asked)
        case .voteQuorum: voteQuorum.connected(client, node: node, into: &asked)
        }
    }

    private mutating func answer(_ requests: ByteStrings, _ client: LocalClient) {
        clientStatistics.requested(requests.count, by: client.id)
        var next = 0
        while next < requests.count {
            if client.service == .processGroups {
                let taken = processGroups.multicast(requests, from: next, by: client.id, into: &asked)
                if taken > 0 {
                    next += taken
                    continue
                }
            }
            guard let request = LocalRequest(requests[next]) else {
                let size = requests[next].count
                asked.append(
                    .disconnect(client.id, reason: "its request (\(size) bytes) is shorter than a request header"))
                return
            }
            answer(request, client)
            next += 1
        }
    }

    private mutating func answer(_ request: LocalRequest, _ client: LocalClient) {
        switch client.service {
        case .configurationMap: configurationMap.requested(request, by: client, node: node, into: &asked)
        case .configuration:
            configuration.shutdownTimeout = configurationMap.shutdownTimeout
            configuration.requested(request, by: client, node: node, into: &asked)
        case .processGroups: processGroups.requested(request, by: client, node: node, into: &asked)
        case .quorum: quorum.requested(request, by: client, node: node, into: &asked)
        case .voteQuorum: voteQuorum.requested(request, by: client, node: node, into: &asked)
        }
    }

    private mutating func disconnect(_ client: LocalClient) {
        clientStatistics.disconnected(client)
        configurationMap.closed(client, into: &asked)
        switch client.service {
        case .configurationMap: configurationMap.disconnected(client, into: &asked)
        case .configuration: configuration.disconnected(client, into: &asked)
        case .processGroups: processGroups.disconnected(client, into: &asked)
        case .quorum: quorum.disconnected(client, into: &asked)
        case .voteQuorum: voteQuorum.disconnected(client, into: &asked)
        }
    }
}
