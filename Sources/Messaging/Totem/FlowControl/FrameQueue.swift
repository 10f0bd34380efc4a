internal import Basics
internal import DequeModule

/// The packets that are waiting for the token, oldest first.
struct FrameQueue: Sendable, Equatable {
    private var packets = Deque<[UInt8]>()
    private(set) var byteCount = 0

    var count: Int { packets.count }
    var isEmpty: Bool { packets.isEmpty }
    var first: [UInt8]? { packets.first }

    mutating func append(_ packet: consuming [UInt8]) {
        byteCount += packet.count
        packets.append(packet)
    }

    /// Removes and returns the oldest packet. The queue keeps no reference, so the caller can modify it without a copy.
    mutating func popFirst() -> [UInt8]? {
        guard let packet = packets.popFirst() else { return nil }
        byteCount -= packet.count
        invariant(
            packets.isEmpty ? byteCount == 0 : byteCount >= 0,
            "\(packets.count) queued frames count as \(byteCount) bytes")
        return packet
    }
}
