internal import Basics
internal import CorosyncConf
internal import CorosyncServices
internal import Messaging
internal import Totem

extension SimulatedCluster {
    func start(_ node: Int) {
        guard !nodes[node].isUp, randomOperator?.hosts.boot(node) ?? true else { return }
        nodes[node].incarnation += 1
        nodes[node].timers = [:]
        nodes[node].pausedUntil = now
        nodes[node].daemonSuspendedUntil = now
        nodes[node].diskIsFreeAt = now
        nodes[node].isAskedToStop = false
        nodes[node].addressChangeIsolation = nil
        nodes[node].machine.isOn = true
        nodes[node].watchdog.wasLeftArmed = nodes[node].watchdog.generation != nil
        nodes[node].reachable = Array(repeating: false, count: nodes.count)
        nodes[node].trustedLinks = nodes[node].reachable
        nodes[node].messaging = MessagingDaemon(
            MessagingNode(
                ring: ringSettings(node), quorum: quorumRules(node),
                configurationVersion: nodes[node].file?.version ?? 0), localNode: nodes[node].id,
            daemonProcessID: hasManagers ? nextProcessID : Self.observer, map: configurationMap,
            lease: watchdogLease(node), witness: witnessStart(node))
        qnetd?.clients[node].restart()
        nodes[node].messaging?.observeRing()
        nodes[node].withheld = WithheldObservation()
        if nodes[node].hasNewDisk {
            // The node's ring sequence numbers start over. The other nodes have left the rings that it was in.
            ringChecker.nodeForgotten(nodes[node].id)
            quorumChecker.nodeForgotten(nodes[node].id)
        }
        orderChecker.nodeStarted(nodes[node].id)
        ringChecker.nodeStarted(nodes[node].id)
        groundTruth.started(nodes[node].id)
        trace(node, "starts, stored ring sequence \(nodes[node].storedRingSequence)")
        transport?.daemonStarted(node)
        feed(node, .started)
        feed(node, .clientConnected(processID: Self.observer))
        updateLinks()
        if qnetd != nil {
            schedule(
                .quorumDevicePolls(node: node, incarnation: nodes[node].incarnation, repeats: true), after: token / 4)
        }
        if hasManagers {
            startManager(node)
            ais?.daemonStarted(node)
            scheduleFailCountCheck(node)
        } else {
            for _ in 0..<(faultInjection.hasManyClients ? 25 : 1 + generator.below(2)) { connectClient(node) }
            scheduleClient(node)
        }
    }

    /// Powers the node off. Only the data on its disk survives.
    func powerOff(_ node: Int) {
        trace(node, "loses power")
        nodes[node].machine.powerOff()
        operateWatchdog(.disarm, on: node)
        nodes[node].pausedUntil = now
        nodes[node].daemonSuspendedUntil = now
        ais?.poweredOff(node)
        stopDaemon(node)
    }

    /// Stops the daemon. The resources on the node keep running.
    func stopDaemon(_ node: Int) {
        guard nodes[node].isUp else { return }
        trace(node, "its daemon is gone")
        transport?.daemonStopped(node)
        // guarantees.md: no later daemon can know that these have done nothing.
        if let manager = nodes[node].manager, nodes[node].machine.isOn {
            nodes[node].machine.attempted.formUnion(manager.openRuns.compactMap { manager.startsAndStops[$0] })
        }
        nodes[node].messaging = nil
        nodes[node].manager = nil
        ais?.daemonStopped(node)
        groundTruth.ended(nodes[node].id, at: now)
        fencingChecker.ended(nodes[node].id, groundTruth, at: now)
        for client in nodes[node].clients {
            forget(client.member)
        }
        nodes[node].clients = []
        quorumChecker.nodeStopped(nodes[node].id)
        watchdogChecker.daemonStopped(on: nodes[node].id)
        ringChecker.nodeStopped(nodes[node].id)
        updateLinks()
    }

    /// Returns whether `peer` is in the node list of `node`. The transport ignores all other hosts.
    func knows(_ node: Int, _ peer: Int) -> Bool { nodes[node].file?.lists(nodes[peer].id) ?? true }

    /// Returns the node list in a host's corosync.conf.
    func nodeList(of node: Int) -> [NamedNode] { nodes[node].file?.nodes ?? nodes.indices.map(named) }

    /// Returns whether a node lacks Lockstep's additions to the ring; see `SimulationOptions.hasImpatientNodes`.
    func isImpatient(_ node: Int) -> Bool { options.hasImpatientNodes && node.isMultiple(of: 2) }

    func ringSettings(_ node: Int) -> RingSettings {
        var settings = RingSettings(
            node: nodes[node].id, peers: nodeList(of: node).map(\.id).filter { $0 != nodes[node].id },
            timeouts: .derived(token: token), storedRingSequence: nodes[node].storedRingSequence)
        settings.timeouts.fitWatchdog(
            hasWitness: witnessConfiguration(node) != nil, fencesByWatchdog: watchdogFencingTimeouts != nil)
        if isImpatient(node) { settings.timeouts.unreachableWait = .zero }
        if let base = defaultTimerBase {
            settings.timeouts = .derived(token: token, tokenRetransmit: base * 10 / 42)
            settings.timeouts.linkWait = base * 6 / 10
        }
        settings.packetSizeLimit = options.hasBrokenNetwork ? 65535 : 1500
        settings.firstSequence = firstSequence
        return settings
    }

    func quorumRules(_ node: Int) -> VoteQuorumSettings {
        if let file = nodes[node].file { return VoteQuorumSettings(file.settings, localNode: nodes[node].id) }
        var rules = votes.rules(
            node: node, waitsForAll: waitsForAll, storedExpectedVotes: nodes[node].storedExpectedVotes)
        if options.selfTest == .miscountVotes, node == 0 {
            rules.expectedVotes = 1
            rules.votes = votes.total
            rules.tracksExpectedVotes = false
        }
        return rules
    }

    /// Notifies each node, after a delay, of the links that have come up or gone down since its last notification.
    func updateLinks() {
        guard transport == nil else { return }
        for node in nodes.indices where nodes[node].isUp {
            for peer in nodes.indices where peer != node {
                let isUp = nodes[peer].isUp && network.isLinked(node, peer) && knows(node, peer) && knows(peer, node)
                guard isUp != nodes[node].reachable[peer] else { continue }
                nodes[node].reachable[peer] = isUp
                nodes[node].linkGeneration[peer] += 1
                // Kronosnet needs several pongs to bring a link up, and waits for the token timeout before it declares
                // a link down.
                let delay = isUp ? token / 8...token / 2 : token...token * 5 / 4
                schedule(
                    .linkChanges(
                        node: node, incarnation: nodes[node].incarnation, peer: peer, isUp: isUp,
                        generation: nodes[node].linkGeneration[peer]),
                    after: generator.duration(in: delay))
            }
        }
    }
}
