/// The frames of one lane that are waiting for the token. If the ring changes after part of a message was sent, the
/// queue can resend the message from its beginning.
///
/// A node that joined with the new ring has not received the first part, so the message would be complete on some
/// members and lost on others. Instead, a special frame makes the members discard that part, and all of them receive
/// the whole message in the new ring. The frame has the same effect on Corosync, because it neither continues the
/// incomplete message nor is addressed to a known group.
struct RestartableQueue: Sendable, Equatable {
    /// The message that makes receivers discard the sender's incomplete messages. It is sent in a frame of its own.
    static let forgetMessage = GroupAddress.prefix(for: Array("lockstep.forget".utf8))

    private var queue = FrameQueue()
    /// The frames that carried the part of a fragmented message that has already been sent. They are kept in case the
    /// message must be restarted.
    private var sentParts: [[UInt8]] = []

    var count: Int { queue.count }
    var byteCount: Int { queue.byteCount }

    mutating func append(_ frame: consuming [UInt8]) { queue.append(frame) }

    /// Removes and returns the oldest frame. The `number` closure first writes the sequence number into its header.
    mutating func popFirst(_ number: (inout [UInt8]) -> Void = { _ in }) -> [UInt8]? {
        guard var frame = queue.popFirst() else { return nil }
        number(&frame)  // Modifying the frame after storing it would copy it.
        let cut = PackedFrame.cut(of: frame)
        // The earlier parts are still needed only if this frame consists of a single middle fragment.
        if !cut.isMiddle { sentParts.removeAll(keepingCapacity: true) }
        if cut.isCutAtEnd { sentParts.append(frame) }
        return frame
    }

    /// Puts the sent part of an incomplete message back at the front of the queue, preceded by `forgetMessage`.
    mutating func restartFragmentedMessage(prefix: [UInt8]) {
        guard let first = sentParts.first, let beginning = PackedFrame.lastPart(of: first) else {
            return
        }
        var restarted = FrameQueue()
        restarted.append(PackedFrame.whole(Self.forgetMessage, prefix: prefix))
        restarted.append(beginning)
        for part in sentParts.dropFirst() { restarted.append(part) }
        while let frame = queue.popFirst() { restarted.append(frame) }
        queue = restarted
        sentParts = []
    }
}

extension PackedFrame {
    /// Returns whether a packet built by this node ends with an incomplete message (`isCutAtEnd`), and whether it
    /// consists only of a middle fragment (`isMiddle`).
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

    /// Returns a frame that contains one complete message.
    static func whole(_ message: [UInt8], prefix: [UInt8]) -> [UInt8] {
        var result = prefix
        append(fragment: 0, continuation: 0, lengths: [UInt16(clamping: message.count)], to: &result)
        result.append(contentsOf: message)
        return result
    }
}
