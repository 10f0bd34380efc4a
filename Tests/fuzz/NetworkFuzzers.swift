internal import Basics
internal import Kronosnet
internal import Totem

// Most of a packet's fields matter only in the right state. So three nodes run the real protocol, and the input says how
// to damage their packets on the way. No damage may trap, violate an invariant or start an endless exchange.

/// The damage that an input describes. Each step has four bytes: how many packets to skip, an action, a place and a value.
private struct Damage {
    private var steps: ArraySlice<UInt8>
    private var skipped: UInt8 = 0

    init(_ input: [UInt8]) { steps = input.prefix(400) }

    var isDone: Bool { steps.count < 4 }

    /// Returns the packets that arrive in place of this one.
    mutating func apply(to packet: [UInt8]) -> [[UInt8]] {
        var (packet, copies) = (packet, 1)
        while !isDone, steps[steps.startIndex] % 16 == skipped {
            let step = Array(steps.prefix(4))
            (steps, skipped) = (steps.dropFirst(4), 0)
            let (place, value) = (Int(step[2]) % max(1, packet.count), step[3])
            switch step[1] % 8 {
            case 0: packet = Array(packet.prefix(place))
            case 1: packet += repeatElement(value, count: Int(step[2]) * 8)
            case 2: copies = Int(value % 3)
            case 3: for index in packet.indices.dropFirst(place).prefix(4) { packet[index] = value }
            default: if !packet.isEmpty { packet[place] = value }
            }
        }
        skipped &+= 1
        return Array(repeating: packet, count: copies)
    }
}

/// The number of steps after which an exchange at one instant counts as endless.
private let stepLimit = 100_000

// MARK: Kronosnet

/// Three nodes, of which the last two reach each other only through the first.
private struct KronosnetNodes {
    var damage = Damage([])
    private var nodes: [KronosnetProtocol] = []
    private var now = Instant.origin
    private var pending: [(node: Int, effect: KronosnetProtocol.Effect)] = []

    init() {
        for node in 1...3 as ClosedRange<UInt16> {
            var settings = KronosnetProtocol.Settings(node: node)
            settings.peers = (1...3).filter { $0 != node }.map { peer in
                let link = LinkParameters(
                    number: 0, remote: Self.endpoint(Int(peer) - 1), pingInterval: .milliseconds(200),
                    pingTimeout: .seconds(1))
                return KronosnetProtocol.Peer(node: peer, links: [link])
            }
            nodes.append(KronosnetProtocol(settings, lap: node, now: now))
        }
        for round in 0..<20 { step(round) }
    }

    private static func endpoint(_ index: Int) -> Endpoint { Endpoint(low: UInt64(index), port: 5405) }

    /// Lets 100 ms pass, in which one node sends a packet and reports its links.
    mutating func step(_ round: Int) {
        let (sender, packet) = (round % 3, [UInt8](repeating: 1, count: round % 2 == 0 ? 20 : 1600))
        now = now + .milliseconds(100)
        drive(sender) { node, now, effects in
            node.describeNode(isQuorate: true, resourceCount: round, now: now + .seconds(-1))
            let datagrams = node.dispatch(of: packet.count, to: nil, now: now, into: &effects)?.datagrams(of: packet)
            effects += (datagrams ?? []).map { .forward($0.bytes, over: $0.link) }
        }
        for node in nodes.indices { drive(node) { $0.advance(now: $1, into: &$2) } }
        for _ in 0..<stepLimit {
            guard !pending.isEmpty else { return }
            let (node, effect) = pending.removeFirst()
            switch effect {
            case .transmit(let bytes, _, let link) where bytes.count > 1472:
                drive(node) { $0.tooLarge(over: link, limit: 1500, now: $1, into: &$2) }
            case .transmit(let bytes, _, let link), .forward(let bytes, let link): carry(bytes, from: node, over: link)
            default: break
            }
        }
        require(false, "the nodes exchange packets without end")
    }

    private mutating func carry(_ bytes: [UInt8], from sender: Int, over link: KronosnetProtocol.LinkIndex) {
        let target = link.peer < sender ? link.peer : link.peer + 1
        guard sender == 0 || target == 0 else { return }
        for packet in damage.apply(to: bytes) {
            drive(target) { node, now, effects in
                _ = packet.withUnsafeBytes {
                    node.receive($0, datagram: $0, from: Self.endpoint(sender), now: now, into: &effects)
                }
            }
        }
    }

    private mutating func drive(
        _ node: Int, _ body: (inout KronosnetProtocol, Instant, inout [KronosnetProtocol.Effect]) -> Void
    ) {
        var effects: [KronosnetProtocol.Effect] = []
        body(&nodes[node], now, &effects)
        pending += effects.map { (node, $0) }
    }
}

private let bridged = KronosnetNodes()

func fuzzKronosnet(_ input: [UInt8]) {
    var nodes = bridged
    nodes.damage = Damage(input)
    for round in 0..<100 where !nodes.damage.isDone { nodes.step(round) }
    nodes.step(0)
}

// MARK: Totem

/// Three nodes form a ring, send messages, and form another ring from time to time.
func fuzzTotem(_ input: [UInt8]) {
    let ids = (1...3).map { NodeID($0) }
    var rings = ids.map { id in
        PackedRing(
            settings: RingSettings(
                node: id, peers: ids.filter { $0 != id }, reportsReachability: false, packetSizeLimit: 1000))
    }
    var (damage, now) = (Damage(input), Instant.origin)
    var pending = ids.indices.map { (node: $0, event: PackedRing.Event.started) }
    var timers: [(node: Int, timer: RingTimer, due: Instant)] = []
    func carry(_ packet: [UInt8], to targets: [Int]) {
        for target in targets { pending += damage.apply(to: packet).map { (target, .packetReceived($0, from: nil)) } }
    }
    func perform(_ effect: PackedRing.Effect, on node: Int) {
        switch effect {
        case .send(let packet, let target): carry(packet, to: ids.indices.filter { ids[$0] == target })
        case .broadcast(let packet), .rebroadcast(let packet): carry(packet, to: ids.indices.filter { $0 != node })
        case .arm(let timer, let delay):
            timers = timers.filter { ($0.node, $0.timer) != (node, timer) } + [(node, timer, now + delay)]
        case .storeRingSequence(let number): pending.append((node, .ringSequenceStored(number)))
        case .configurationChanged(let change): pending.append((node, .synchronizationCompleted(change.ring)))
        default: break
        }
    }
    // A damaged token can rotate without end, as a sound one does while a message is missing, so the steps are limited.
    var remaining = 60
    for step in 1...2000 where remaining > 0 {
        if damage.isDone { remaining -= 1 }
        if step % 20 == 0 {
            let message = MessageBatch([UInt8](repeating: 7, count: step % 60 == 0 ? 1500 : 10))
            pending.append(
                (step % 3, step % 200 == 0 ? .newRingRequested : .multicastRequested(message, .agreed, .application)))
        }
        if pending.isEmpty, let index = timers.indices.min(by: { timers[$0].due < timers[$1].due }) {
            let (node, timer, due) = timers.remove(at: index)
            now = max(now, due)
            pending.append((node, .timerFired(timer)))
        }
        guard !pending.isEmpty else { continue }
        let (node, event) = pending.removeFirst()
        var effects: [PackedRing.Effect] = []
        rings[node].receive(event, at: now, into: &effects)
        for effect in effects { perform(effect, on: node) }
    }
}
