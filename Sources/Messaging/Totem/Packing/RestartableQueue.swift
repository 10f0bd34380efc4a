/// A queue of frames that are waiting for the Totem token. If the membership changes after only part of a fragmented
/// message was sent, the queue can send that message again from its beginning.
///
/// This is necessary because a node that has just joined missed the first part, so only the old members would receive
/// the message. The queue first sends `discardMarker`, which makes the old members discard the first part. It then
/// sends the whole message to all members of the new ring.
///
/// Corosync nodes also discard the first part when they get the marker, because the marker does not continue the
/// incomplete message. They ignore the marker itself, because it is not addressed to a group that they know.
struct RestartableQueue: Sendable, Equatable {
    /// The message that makes receivers discard the sender's incomplete messages. It is sent in a frame of its own.
    static let discardMarker = GroupAddress.prefix(for: Array("lockstep.forget".utf8))

    private var queue = FrameQueue()
    /// The frames that carried the part of a fragmented message that has already been sent. They are kept in case the
    /// message must be restarted.
    private var sentParts: [[UInt8]] = []

    var count: Int { queue.count }
    var byteCount: Int { queue.byteCount }
    var first: [UInt8]? { queue.first }

    mutating func append(_ frame: consuming [UInt8]) { queue.append(frame) }

    /// Removes and returns the oldest frame. Before the frame is returned, the `number` closure is called to write the
    /// sequence number into its header.
    mutating func popFirst(_ number: (inout [UInt8]) -> Void = { _ in }) -> [UInt8]? {
        guard var frame = queue.popFirst() else { return nil }
        number(&frame)  // Modifying the frame after storing it would copy it.
        let cut = PackedFrame.cut(of: frame)
        // The earlier parts are still needed only if this frame consists of a single middle fragment.
        if !cut.isMiddle { sentParts.removeAll(keepingCapacity: true) }
        if cut.isCutAtEnd { sentParts.append(frame) }
        return frame
    }

    /// Arranges for a partly sent message to be sent again from its beginning. Its sent fragments go back to the front
    /// of the queue, after a frame with `discardMarker`. `prefix` is the Totem message header for that frame.
    mutating func restartFragmentedMessage(prefix: [UInt8]) {
        guard let first = sentParts.first, let beginning = PackedFrame.lastPart(of: first) else {
            return
        }
        var restarted = FrameQueue()
        restarted.append(PackedFrame.whole(Self.discardMarker, prefix: prefix))
        restarted.append(beginning)
        for part in sentParts.dropFirst() { restarted.append(part) }
        while let frame = queue.popFirst() { restarted.append(frame) }
        queue = restarted
        sentParts = []
    }
}

extension PackedFrame {
    /// Inspects the fragmentation of a packet that this node built.
    ///
    /// - Returns: `isCutAtEnd` is true if the packet's last message continues in a later packet. `isMiddle` is true if
    ///   the packet contains only one fragment, which is neither the first nor the last of its message.
    static func cut(of packet: [UInt8]) -> (isCutAtEnd: Bool, isMiddle: Bool) {
        let start = RingMessage.headerSize
        guard packet.count >= start + fixedSize else { return (false, false) }
        let isCutAtEnd = packet[start + 4] != 0
        let isSingle = packet[start + 6] == 1 && packet[start + 7] == 0
        return (isCutAtEnd, isCutAtEnd && isSingle && packet[start + 5] != 0)
    }

    /// Returns a packet that contains only the last message of `packet`, marked as that message's first fragment.
    /// Returns `nil` if `packet` is malformed.
    static func lastPart(of packet: [UInt8]) -> [UInt8]? {
        let payload = packet[min(RingMessage.headerSize, packet.count)...]
        guard let frame = try? PackedFrame(payload, order: .ours), let length = frame.lengths.last else { return nil }
        var result = Array(packet.prefix(RingMessage.headerSize))
        append(
            fragment: frame.fragment, continuation: 0, lengths: [UInt16(clamping: length)], to: &result)
        result.append(contentsOf: packet.suffix(length))
        return result
    }

    /// Builds a frame that contains one unfragmented message. `prefix` is the Totem message header that the frame
    /// starts with.
    static func whole(_ message: [UInt8], prefix: [UInt8]) -> [UInt8] {
        var result = prefix
        append(fragment: 0, continuation: 0, lengths: [UInt16(clamping: message.count)], to: &result)
        result.append(contentsOf: message)
        return result
    }
}
