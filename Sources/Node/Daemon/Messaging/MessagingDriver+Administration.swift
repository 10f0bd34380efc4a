internal import Basics
internal import CorosyncConf
internal import CorosyncServices
internal import Linux
internal import Messaging
internal import Totem
internal import Transport

// Handles requests from the local services to the daemon.
extension MessagingDriver {
    func perform(_ request: DaemonRequest) {
        switch request {
        case .observeTransport: process(.transportObserved(observe()))
        case .resetStatistics: transport?.resetCounters()
        case .reload(let requester): callbacks.nodeRequest(.reload(requester: requester))
        case .tune(let changes): callbacks.nodeRequest(.tune(changes))
        case .changeKeys(let phase): changeKeys(phase: phase)
        case .reopenLogs: callbacks.nodeRequest(.reopenLogs)
        case .leave: callbacks.nodeRequest(.leave)
        case .end(let reason): callbacks.nodeRequest(.end(reason: reason))
        case .readSystem(let resource): process(.systemRead(resource, SystemLoad.now(resource)))
        case .watchdog(let request):
            if let watchdog = callbacks.watchdog { watchdog(request) } else { runningWitnessThreads()?.send(request) }
        case .witness(.exchange(let number, let request, let witness)):
            runningWitnessThreads()?.exchange(number, request, with: witness)
        case .witness(.store(let number, let memory)): callbacks.storeWitnessMemory(number, memory)
        case .witness(.problemChanged(let problem)): callbacks.deliver(.failureDetection(.witnessProblem(problem)))
        // Leaving cannot begin while the effects of another event are being performed.
        case .witness(.leave): loop.schedule(at: .origin) { [unowned self] in finishHandover() }
        }
    }

    private func runningWitnessThreads() -> WitnessThreads? {
        do { if witnessThreads == nil { witnessThreads = try callbacks.startWitnessThreads() } } catch {
            callbacks.nodeRequest(.end(reason: "cannot start the threads for the witness: \(error)"))
        }
        return witnessThreads
    }

    /// Makes the daemon exit if `outcome` shows that the watchdog could not be armed, or that its timeout is longer
    /// than configured. With watchdog fencing, the other nodes rely on the watchdog to reset this node in time.
    func requireWatchdog(_ outcome: WatchdogOutcome) {
        switch outcome {
        case .failed(let reason): callbacks.nodeRequest(.end(reason: "watchdog_fencing needs a watchdog: \(reason)"))
        case .armed(let timeout) where timeout > watchdogTimeout:
            callbacks.watchdog?(.disarm)
            callbacks.nodeRequest(
                .end(
                    reason:
                        "watchdog_fencing requires a watchdog timeout of at most \(watchdogTimeout.timeText), "
                        + "but the device uses \(timeout.timeText)"
                ))
        case .armed, .disarmed: break
        }
    }

    /// Returns the current state and statistics of the links.
    func observe() -> TransportObservation {
        var observed = transport?.observeLinks() ?? []
        if transport is DatagramTransport {
            // Every member of the ring counts as reachable.
            let members = daemon.node.configuration?.members ?? []
            for index in observed.indices { observed[index].isConnected = members.contains(observed[index].node) }
        }
        let numbers = Set(observed.map(\.node)).union([localNode]).sorted()
        var counters = transport?.observeHandle().map { entry in
            ConfigurationMap.Entry(key: "handle.\(entry.key)", value: entry.value)
        }
        for link in observed {
            counters?.append(
                contentsOf: link.counters.map { entry in
                    ConfigurationMap.Entry(key: "node\(link.node).link\(link.number).\(entry.key)", value: entry.value)
                })
        }
        let nodes = numbers.map { node in
            node == localNode ? ownNode(observed) : otherNode(node, observed.filter { $0.node == node })
        }
        return TransportObservation(nodes: nodes, counters: counters ?? [])
    }

    private func otherNode(_ node: NodeID, _ links: [LinkObservation]) -> TransportObservation.Node {
        TransportObservation.Node(
            id: node, isReachable: links.contains(where: \.isConnected),
            links: links.map { link in
                TransportObservation.Link(
                    number: link.number, isEnabled: link.isEnabled, isConnected: link.isConnected, mtu: link.mtu,
                    latency: link.latency, source: link.source, destination: link.destination)
            })
    }

    /// Returns the link status to report for the local node. Corosync's tools show a node's connection to itself as a
    /// link, so this builds an equivalent entry.
    ///
    /// Each link's local address is taken from the corresponding link to another node in `links`. If there is none, as
    /// in a single-node cluster, the configured address is used.
    private func ownNode(_ links: [LinkObservation]) -> TransportObservation.Node {
        let numbers = settings.node(localNode)?.addresses.map(\.link) ?? []
        let own = numbers.compactMap { number -> TransportObservation.Link? in
            let source = links.first { $0.number == number }?.source ?? ownAddresses[number]
            return source.map {
                TransportObservation.Link(
                    number: number, isEnabled: true, isConnected: true, mtu: 65535, source: $0, destination: $0)
            }
        }
        return TransportObservation.Node(id: localNode, isReachable: true, links: own)
    }
}

// Applies a reloaded configuration.
extension MessagingDriver {
    func take(_ reading: Result<Reloaded, DaemonFailure>, _ requester: UInt64) {
        let reloaded: Reloaded
        do { reloaded = try reading.get() } catch {
            let first = error.description.prefix { $0 != "\n" }
            return process(.reloaded(nil, requester: requester, complaint: String(first)))
        }
        let hasOtherKeys = transport?.protection != reloaded.transport.protection
        if hasOtherKeys, keys != .settled {
            let complaint =
                "reload rejected: the cluster key changed again while an earlier key change is in progress. "
                + "Copy the key from that change to all nodes and reload, or try again later"
            log.error(complaint)
            process(.reloaded(nil, requester: requester, complaint: complaint))
        } else {
            if hasOtherKeys { keys = .known }
            let (rest, complaint) = adopt(reloaded)
            process(.reloaded(rest, requester: requester, complaint: complaint))
            process(.witness(.configured(WitnessConfiguration(reloaded.cluster, localNode: localNode))))
        }
        // Announced after every reload, because a reload makes the other nodes restart their count.
        if keys == .known { process(.administered(.changeKeys(phase: 1))) }
    }

    /// Applies the link settings of a reloaded configuration to the transport.
    ///
    /// - Returns: in `rest`, the settings that `MessagingDaemon` still has to apply; in `complaint`, the first error
    ///   message, or `nil` if there was no error.
    func adopt(_ changed: Reloaded) -> (rest: MessagingDaemon.Reloaded, complaint: String?) {
        let complaints = reconfigureTransport(changed.transport).map {
            "part of the new configuration could not be applied: \($0)"
        }
        for complaint in complaints { log.error(complaint) }
        addressWatch.watch(changed.transport)
        settings = changed.cluster
        ownAddresses = changed.transport.ownAddresses.mapValues(\.addressBytes)
        let ring = RingSettings(
            changed.cluster, localNode: localNode, storedRingSequence: 0,
            packetSizeLimit: TransportSettings.packetLimit)
        var rest = MessagingDaemon.Reloaded(
            map: changed.map, keptKeys: changed.keptKeys, ring: ring,
            quorum: QuorumRules(changed.cluster, localNode: localNode), version: changed.cluster.totem.configVersion)
        rest.watchdogGrace = changed.cluster.watchdogFencingTimeouts?.grace
        return (rest, complaints.first)
    }

    /// Applies new settings to the transport, and returns any errors. If the settings require a switch between the
    /// built-in kronosnet implementation and libknet, the transport is closed and a new one is opened.
    private func reconfigureTransport(_ changed: TransportSettings) -> [TransportFailure] {
        guard let transport else { return [] }
        if (transport is KronosnetTransport) == changed.isForKronosnetTransport {
            return transport.reconfigure(changed)
        }
        transport.close()
        callbacks.exitNotifier?.prepare(.empty)
        callbacks.deliver(.failureDetection(.linksMeasured(LinkMatrix())))
        process(.connectivityChanged(Connectivity()))
        do { self.transport = try openTransport(changed) } catch { return [error] }
        return []
    }

    /// Performs one step of a cluster key change.
    ///
    /// - Phase 1 begins when all nodes have the new keys. This node then starts sending with them.
    /// - Phase 2 begins when all nodes send with the new keys. This node then discards the old keys.
    private func changeKeys(phase: UInt32) {
        do {
            try transport?.changeKeys(phase: phase)
            switch (phase, keys) {
            case (1, .known):
                log.notice("key change: sending packets with the new keys")
                keys = .used
            case (2, .used):
                log.notice("key change complete: the old keys were discarded")
                keys = .settled
            default: break
            }
        } catch { log.error("key change failed: \(error)") }
        if phase == 1 { process(.administered(.changeKeys(phase: 2))) }
    }
}
