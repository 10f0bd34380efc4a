package import Basics
internal import DequeModule

/// Holds this member's outgoing messages, from the call to `GroupChannel.send` until the process group delivers them
/// back to this member.
struct Outbox<Message: ReplicatedMessage>: Sendable {
    /// The messages that have not been multicast since the last membership change, oldest first.
    private var waiting: [Message] = []
    /// The messages that this member has multicast since the last membership change. Each was decoded from its own
    /// encoding, so it is identical to what the other members receive. A message is removed when it has
    /// been delivered back to this member.
    private var inFlight = Deque<Message>()

    func contains(where predicate: (Message) -> Bool) -> Bool {
        waiting.contains(where: predicate) || inFlight.contains(where: predicate)
    }

    mutating func append(_ message: Message) { waiting.append(message) }

    mutating func prepend(_ messages: [Message]) { waiting.insert(contentsOf: messages, at: 0) }

    /// Encodes all waiting messages and splits them into fragments. Returns the fragments to multicast, and the
    /// messages that cannot be sent, each with the reason.
    ///
    /// Each message is decoded again as a check before it is sent. Otherwise a client could make this member send a
    /// message that the others cannot decode, and they would exclude this member. The check costs no extra time,
    /// because this member later delivers the decoded copy to itself.
    ///
    /// - Parameter isConfidential: Whether only members can read what is sent. If not, private messages fail.
    mutating func flush(
        version: ProtocolVersion, settings: ReplicationSettings, encryption: inout ViewEncryption?, isConfidential: Bool
    ) -> (fragments: [Frame.Fragment], failures: [(Message, SendFailure)]) {
        var fragments: [Frame.Fragment] = []
        var failures: [(Message, SendFailure)] = []
        if waiting.count > 1 {
            waiting = waiting.filter { $0.lifetime == .state } + waiting.filter { $0.lifetime != .state }
        }
        for message in waiting {
            guard isConfidential || !message.isPrivate else {
                failures.append((message, .unencrypted))
                continue
            }
            var writer = ByteWriter()
            message.write(to: &writer, version: version)
            var bytes = writer.bytes
            guard bytes.count <= settings.messageLimit, bytes.count <= Int32.max else {
                failures.append((message, .tooLarge(size: bytes.count, limit: settings.messageLimit)))
                continue
            }
            do throws(DecodingFailure) {
                let decoded = try Message(decoding: bytes[...], version: version)
                if encryption?.isActive == true {
                    guard let sealed = encryption?.seal(bytes) else {
                        throw DecodingFailure(message: "it cannot be encrypted", offset: 0)
                    }
                    bytes = sealed
                }
                inFlight.append(decoded)
            } catch {
                failures.append((message, .unreadable(error)))
                continue
            }
            let step = max(settings.payloadLimit, ReplicationSettings.smallestPayloadLimit) - Frame.Fragment.headerSize
            for offset in stride(from: 0, to: max(bytes.count, 1), by: step) {
                fragments.append(
                    Frame.Fragment(
                        version: version, offset: UInt32(offset), messageSize: UInt32(bytes.count),
                        bytes: bytes[offset..<min(offset + step, bytes.count)]))
            }
        }
        waiting.removeAll(keepingCapacity: true)
        return (fragments, failures)
    }

    /// Removes and returns the oldest message in flight. Call it when that message's last fragment has been delivered
    /// back to this member.
    mutating func takeDelivered() -> Message? { inFlight.popFirst() }

    /// Handles a membership change. All members ignore messages that were sent before the change but not yet delivered,
    /// so messages with the lifetime `.untilDelivered` are queued again.
    ///
    /// - Returns: the other undelivered messages, which are dropped.
    mutating func viewEnded() -> [Message] {
        let open = Array(inFlight) + waiting
        inFlight = []
        waiting = open.filter { $0.lifetime == .untilDelivered }
        return open.filter { $0.lifetime != .untilDelivered }
    }
}

extension ReplicatedMessage {
    /// Decodes a whole message.
    ///
    /// - Throws: `DecodingFailure`, also when bytes are left over.
    package init(decoding bytes: ArraySlice<UInt8>, version: ProtocolVersion) throws(DecodingFailure) {
        var reader = ByteReader(bytes)
        try self.init(from: &reader, version: version)
        try reader.expectEnd()
    }
}
