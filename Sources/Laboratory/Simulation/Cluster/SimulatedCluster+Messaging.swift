internal import Basics
internal import CorosyncServices
internal import Messaging
internal import ResourceManager
internal import Totem

// Drives the `MessagingDaemon` of each node, as `MessagingDriver` does in the daemon.
extension SimulatedCluster {
    func feed(_ node: Int, _ event: MessagingNode.Event) { feedDaemon(node, .messaging(event)) }

    /// Submits requests from an in-process client.
    func request(_ requests: [MessagingRequest], by member: GroupMember, on node: Int, isSafe: Bool = false) {
        feedDaemon(node, .inProcessClientRequested(requests, processID: member.processID, isSafe ? .safe : .agreed))
    }

    /// Passes an event to a node's messaging daemon and performs the resulting effects.
    func feedDaemon(_ node: Int, _ event: MessagingDaemon.Event) {
        guard nodes[node].messaging != nil else { return }
        if options.trace != nil { traceEvent(node, event) }
        var effects: [MessagingDaemon.Effect] = []
        let time = nodes[node].localTime(now)
        nodes[node].messaging?.receive(event, at: time, into: &effects)
        watchRing(node)
        for effect in effects {
            switch effect {
            case .messaging(let effect): if transport?.perform(effect, on: node) != true { perform(effect, on: node) }
            case .service(let effect): perform(effect, on: node)
            }
        }
    }

    private func arm(_ timer: DaemonTimer, after duration: Duration, on node: Int) {
        let generation = nextGeneration()
        nodes[node].timers[timer] = generation
        schedule(
            .timerExpires(node: node, incarnation: nodes[node].incarnation, timer, generation: generation),
            after: nodes[node].simulatedDuration(duration))
    }

    private func perform(_ effect: ServiceEffect, on node: Int) {
        switch effect {
        case .arm(let timer, let duration): arm(.service(timer), after: duration, on: node)
        case .cancel(let timer): nodes[node].timers[.service(timer)] = nil
        case .report(let report): trace(node, "logs \(report)")
        case .daemon(.watchdog(let request)): operateWatchdog(request, on: node)
        case .daemon(.witness(let task)): perform(task, on: node)
        case .daemon(.reload):
            schedule(.configurationRead(node: node, incarnation: nodes[node].incarnation), after: .milliseconds(5))
        case .daemon, .messaging, .respond, .sendEvent, .sendEvents, .disconnect, .holdRequests, .shareBuffer,
            .unshareBuffer, .readBuffer:
            break  // IPC clients and system monitoring are not simulated.
        }
    }

    private func perform(_ effect: MessagingNode.Effect, on node: Int) {
        switch effect {
        case .send(let packet, let target):
            if let peer = nodes.firstIndex(where: { $0.id == target }) { transmit(packet, from: node, to: peer) }
        case .broadcast(let packet), .rebroadcast(let packet):
            var reachesAll = true
            for peer in nodes.indices where peer != node {
                if !transmit(packet, from: node, to: peer) { reachesAll = false }
            }
            if checksRetransmissions, packet.count > 3, packet[3] == 1 {
                retransmissionChecker.sent(packet, reachesAll: reachesAll)
            }
        case .probe(let target):
            guard let peer = nodes.firstIndex(where: { $0.id == target }),
                let delay = network.arrivals(from: node, to: peer, &evidenceGenerator).0
            else { return }
            schedule(.probeArrives(node: peer, from: node, isAnswer: false), after: delay)
        case .arm(let timer, let duration): arm(.messaging(timer), after: duration, on: node)
        case .cancel(let timer): nodes[node].timers[.messaging(timer)] = nil
        case .storeRingSequence(let sequence):
            // The disk completes writes sequentially.
            nodes[node].diskIsFreeAt = max(now, nodes[node].diskIsFreeAt) + diskDelay()
            schedule(
                .ringSequenceStored(node: node, incarnation: nodes[node].incarnation, sequence),
                after: nodes[node].diskIsFreeAt - now)
        case .deliver(let event, let processID): deliver(event, to: processID, on: node)
        case .deliveriesSafe: ais?.deliveriesSafe(on: node)
        case .synchronized(let membership):
            departureChecker.synchronized(membership.ring, on: nodes[node].id, at: now)
        // These effects are only for IPC clients.
        case .deliverMessages, .deliverFragment, .quorumChanged, .flowControlChanged: break
        case .votingBegan(let ring, _): votingBegan(ring, on: node)
        case .storeExpectedVotes(let votes): nodes[node].storedExpectedVotes = votes
        case .administration, .configurationVersion, .describeNode: break
        case .configurationOutdated:
            step(on: node, after: .zero) { [unowned self] in endDaemon(node, .failed("corosync.conf is out of date")) }
        case .report(let report): trace(node, "logs \(report)")
        }
    }

    /// Delivers a probe of the transport, or the answer to one, to a running node.
    func probeArrives(at node: Int, from peer: Int, isAnswer: Bool) {
        if isAnswer { return feed(node, .probeAnswered(nodes[peer].id)) }
        guard let delay = network.arrivals(from: node, to: peer, &evidenceGenerator).0 else { return }
        schedule(.probeArrives(node: peer, from: node, isAnswer: true), after: delay)
    }

    private func diskDelay() -> Duration {
        let usual = generator.duration(in: .microseconds(100)...(.milliseconds(8)))
        guard faultInjection.hasSlowDisks, adversary.chance(0.3) else { return usual }
        return adversary.duration(in: usual...token * 3)
    }

    /// Sends a packet over the simulated network, and returns whether it will arrive.
    @discardableResult private func transmit(_ packet: [UInt8], from: Int, to: Int) -> Bool {
        outcome.packetCount += 1
        guard nodes[from].trustedLinks[to] else { return false }
        if faultInjection.hasNetworkAttacker, isInFaultPhase, adversary.chance(0.05) {
            capturedPackets.note(.init(bytes: packet, from: from, to: to))
        }
        let (first, second) = network.arrivals(from: from, to: to, &generator)
        if let first { schedule(.packetArrives(node: to, from: from, packet), after: first) }
        if let second { schedule(.packetArrives(node: to, from: from, packet), after: second) }
        return first != nil
    }

    private func traceEvent(_ node: Int, _ event: MessagingDaemon.Event) {
        switch event {
        case .messaging(.packetReceived(let packet, let sender)):
            trace(
                node,
                "packet of type \(packet.dropFirst(3).first ?? 0) from \(sender?.description ?? "?"), \(packet.count) bytes"
            )
        case .messaging(let event): trace(node, "event \(event)")
        case .inProcessClientRequested(let requests, let processID, _):
            trace(node, "process \(processID) makes \(requests.count) requests")
        default: trace(node, "event \(event)")
        }
    }
}
