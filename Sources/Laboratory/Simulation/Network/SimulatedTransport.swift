internal import Basics
internal import Kronosnet
internal import Messaging

/// Runs the real kronosnet protocol on every node, as `KronosnetTransport` does in the daemon. Without it, the simulator
/// passes Totem's packets on directly and only imitates link monitoring.
final class SimulatedTransport {
    /// One direction of one link.
    struct Direction: Hashable {
        var from: Int
        var to: Int
        var link: Int
    }

    /// What is wrong with one direction of a link, apart from the faults of `SimulatedNetwork`, which affect all links.
    enum Fault {
        case cut
        /// Packets are lost with this probability.
        case loss(Double)
        /// Larger IP packets are dropped without an error.
        case mtu(Int)
    }

    private static let interfaceMTU = 1500
    /// The size of the IP and UDP headers.
    private static let headers = 28

    let linkCount: Int
    var faults: [Direction: Fault] = [:]
    private unowned let cluster: SimulatedCluster
    private var generator: SeededGenerator
    private var engines: [KronosnetProtocol?]
    /// When each node's timer fires, by that node's clock.
    private var wakeUps: [Instant?]

    init(_ cluster: SimulatedCluster) {
        self.cluster = cluster
        generator = SeededGenerator(seed: cluster.options.seed ^ 0x6C69_6E6B)
        linkCount = 1 + generator.below(2)
        engines = cluster.nodes.map { _ in nil }
        wakeUps = engines.map { _ in nil }
    }

    // MARK: Nodes

    func daemonStarted(_ node: Int) {
        let count = cluster.nodes.count
        // The timers of `TransportSettings`.
        let base = cluster.defaultTimerBase ?? cluster.token
        var settings = KronosnetProtocol.Settings(node: UInt16(node + 1))
        settings.silenceLimit = cluster.token
        settings.canRelay = !cluster.isImpatient(node) && cluster.options.selfTest != .neverRelay
        settings.peers = (0..<count).filter { $0 != node }.map { peer in
            let links = (0..<linkCount).map { link in
                var parameters = LinkParameters(
                    number: UInt8(link), remote: Self.endpoint(peer, link), pingInterval: base / 4,
                    pingTimeout: base / 2)
                parameters.lossyPingTimeout = linkCount == 1 ? cluster.token * 3 : nil
                if cluster.defaultTimerBase != nil {
                    parameters.idlePingInterval = LinkParameters.idlePingInterval(nodeCount: count)
                }
                return parameters
            }
            return KronosnetProtocol.Peer(node: UInt16(peer + 1), links: links)
        }
        engines[node] = KronosnetProtocol(settings, lap: UInt16(truncatingIfNeeded: generator.next()), now: time(node))
        wakeUps[node] = nil
        scheduleWakeUp(node)
    }

    func daemonStopped(_ node: Int) { engines[node] = nil }

    private static func endpoint(_ node: Int, _ link: Int) -> Endpoint {
        Endpoint(low: UInt64(node) << 8 | UInt64(link), port: 5405)
    }

    private func time(_ node: Int) -> Instant { cluster.nodes[node].localTime(cluster.now) }

    // MARK: The messaging layer's effects

    /// Performs an effect, and returns whether it is one for the transport.
    func perform(_ effect: MessagingNode.Effect, on node: Int) -> Bool {
        switch effect {
        case .send(let packet, let target): send(packet, to: target, .init(of: packet), from: node)
        case .broadcast(let packet): send(packet, to: nil, .init(of: packet), from: node)
        case .rebroadcast(let packet): send(packet, to: nil, .retransmission, from: node)
        case .probe(let target):
            drive(node) { engine, now, effects in engine.probe(target, now: now, into: &effects) }
            scheduleWakeUp(node)
        case .describeNode(let isQuorate, let count):
            drive(node) { engine, now, _ in engine.describeNode(isQuorate: isQuorate, resourceCount: count, now: now) }
            scheduleWakeUp(node)
        default: return false
        }
        return true
    }

    private func send(_ packet: [UInt8], to target: NodeID?, _ urgency: KronosnetProtocol.Urgency, from node: Int) {
        var dispatch: KronosnetProtocol.Dispatch?
        drive(node) { engine, now, effects in
            dispatch = engine.dispatch(of: packet.count, to: target, urgency: urgency, now: now, into: &effects)
        }
        for (bytes, link) in dispatch?.datagrams(of: packet) ?? [] { carry(bytes, from: node, over: link) }
        if urgency != .normal { scheduleWakeUp(node) }
    }

    // MARK: The protocol's effects

    private func drive(
        _ node: Int, _ step: (inout KronosnetProtocol, Instant, inout [KronosnetProtocol.Effect]) -> Void
    ) {
        guard var engine = engines[node].take() else { return }
        var effects: [KronosnetProtocol.Effect] = []
        step(&engine, time(node), &effects)
        engines[node] = consume engine
        for effect in effects { perform(effect, on: node) }
    }

    private func perform(_ effect: KronosnetProtocol.Effect, on node: Int) {
        switch effect {
        case .transmit(let bytes, _, let link) where bytes.count + Self.headers > Self.interfaceMTU:
            drive(node) { engine, now, effects in
                engine.tooLarge(over: link, limit: Self.interfaceMTU, now: now, into: &effects)
            }
        case .transmit(let bytes, _, let link), .forward(let bytes, let link): carry(bytes, from: node, over: link)
        case .deliver(let packet): cluster.feed(node, .packetReceived(packet, from: nil))
        case .reachabilityChanged(let peer, let isUp): cluster.feed(node, .reachabilityChanged(peer, isReachable: isUp))
        case .connectivityChanged(var connectivity):
            if cluster.options.selfTest == .ignoreMatrix { connectivity.avoided = [] }
            cluster.feed(node, .connectivityChanged(connectivity))
        case .probeAnswered(let peer): cluster.feed(node, .probeAnswered(peer))
        case .report(let text, _), .complain(let text): cluster.trace(node, "transport logs \(text)")
        case .linkChanged, .oldLinksUnneeded, .mtuChanged, .matrixChanged: break
        }
    }

    private func carry(_ bytes: [UInt8], from node: Int, over index: KronosnetProtocol.LinkIndex) {
        cluster.outcome.packetCount += 1
        let target = index.peer < node ? index.peer : index.peer + 1
        switch faults.isEmpty ? nil : faults[Direction(from: node, to: target, link: index.link)] {
        case .cut: return
        case .loss(let probability): if generator.chance(probability) { return }
        case .mtu(let limit): if bytes.count + Self.headers > limit { return }
        case nil: break
        }
        let (first, second) = cluster.network.arrivals(from: node, to: target, &generator)
        for case let delay? in [first, second] {
            cluster.schedule(.datagramArrives(node: target, from: node, link: UInt8(index.link), bytes), after: delay)
        }
    }

    /// Passes a datagram to a running node.
    func receive(_ bytes: [UInt8], at node: Int, from sender: Int, link: Int) {
        var deadline: Instant?
        drive(node) { engine, now, effects in
            deadline = bytes.withUnsafeBytes {
                engine.receive($0, datagram: $0, from: Self.endpoint(sender, link), now: now, into: &effects)
            }
        }
        if let deadline { scheduleWakeUp(node, at: deadline) }
    }

    private func scheduleWakeUp(_ node: Int, at time: Instant? = nil) {
        let now = self.time(node)
        guard let deadline = time ?? engines[node]?.deadline(now: now), wakeUps[node].map({ deadline < $0 }) ?? true
        else { return }
        wakeUps[node] = deadline
        // The event loop's timers have a resolution of one millisecond.
        let delay = cluster.nodes[node].simulatedDuration(max(.milliseconds(1), deadline - now))
        cluster.step(on: node, after: delay) { [unowned self] in
            guard wakeUps[node] == deadline else { return }
            wakeUps[node] = nil
            drive(node) { engine, now, effects in engine.advance(now: now, into: &effects) }
            scheduleWakeUp(node)
        }
    }
}
