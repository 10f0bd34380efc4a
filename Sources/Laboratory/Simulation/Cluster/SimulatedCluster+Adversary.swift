internal import Basics

/// Packets that the network attacker has captured and can replay.
struct CapturedPackets {
    struct Packet {
        var bytes: [UInt8]
        var from: Int
        var to: Int
    }

    private static let capacity = 300
    private var packets: [Packet] = []
    private var next = 0

    mutating func note(_ packet: Packet) {
        if packets.count < Self.capacity {
            packets.append(packet)
        } else {
            packets[next] = packet
            next = (next + 1) % Self.capacity
        }
    }

    func drawn(_ generator: inout SeededGenerator) -> Packet? {
        packets.isEmpty ? nil : packets[generator.below(packets.count)]
    }
}

// A network attacker that replays, truncates and forges packets.
extension SimulatedCluster {
    func scheduleAdversary() {
        schedule(.adversaryActs, after: adversary.duration(in: .milliseconds(1)...(.milliseconds(60))))
    }

    func actAsAdversary() {
        guard isInFaultPhase else { return }
        scheduleAdversary()
        guard var packet = capturedPackets.drawn(&adversary) else { return }
        switch adversary.below(faultInjection.forgesPackets ? 8 : 4) {
        case 0, 1: break  // Replay it unchanged. The transport delivers only to the original recipient.
        case 2: cutShort(&packet.bytes)
        case 3: packet.bytes = nonsense()
        default: forge(&packet)
        }
        inject(packet)
    }

    private func inject(_ packet: CapturedPackets.Packet) {
        trace(packet.to, "the attacker injects a packet of type \(packet.bytes.dropFirst(3).first ?? 0)")
        schedule(.packetArrives(node: packet.to, from: packet.from, packet.bytes), after: .microseconds(10))
    }

    /// Truncates a packet at a random position. A Totem multicast message is cut only inside its header, because in a
    /// real cluster the transport protects the payload.
    private func cutShort(_ bytes: inout [UInt8]) {
        let isMessage = bytes.count > 3 && bytes[3] == 1
        bytes.removeLast(bytes.count - adversary.below(max(1, min(bytes.count, isMessage ? 45 : bytes.count))))
    }

    private func nonsense() -> [UInt8] {
        var bytes = (0..<adversary.below(300)).map { _ in UInt8(truncatingIfNeeded: adversary.next()) }
        if bytes.count > 1 { bytes[0] = bytes[0] == 0x70 ? 0 : bytes[0] }  // Avoid a valid packet by chance.
        return bytes
    }

    /// Changes a few bytes of a real packet and gives it a random sender and recipient.
    private func forge(_ packet: inout CapturedPackets.Packet) {
        packet.to = adversary.below(nodes.count)
        packet.from = adversary.below(nodes.count)
        for _ in 0..<1 + adversary.below(6) where packet.bytes.count > 4 {
            let place =
                adversary.chance(0.7)
                ? adversary.below(min(packet.bytes.count, 80)) : adversary.below(packet.bytes.count)
            let values: [UInt8] = [0, 1, 2, 0xFF, UInt8(truncatingIfNeeded: adversary.next())]
            packet.bytes[max(3, place)] = values[adversary.below(values.count)]
        }
        if adversary.chance(0.3) { packet.bytes[3] = UInt8(adversary.below(6)) }
    }
}
