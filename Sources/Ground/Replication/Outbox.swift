package import ClusterTypes

/// This member's messages, from the call to `send` until they are delivered back to it.
struct Outbox<Message: ReplicatedMessage>: Sendable {
    /// The messages that have not been multicast since the last membership change, oldest first.
    private var waiting: [Message] = []
    /// The messages multicast since the last membership change, as the other members will decode them. The first
    /// `deliveredCount` have been delivered back to this member.
    private var inFlight: [Message] = []
    private var deliveredCount = 0

    func contains(where predicate: (Message) -> Bool) -> Bool {
        waiting.contains(where: predicate) || inFlight[deliveredCount...].contains(where: predicate)
    }

    mutating func append(_ message: Message) { waiting.append(message) }

    mutating func prepend(_ messages: [Message]) { waiting.insert(contentsOf: messages, at: 0) }

    /// Encodes all waiting messages.
    ///
    /// Each one is decoded again before it is sent. Members exclude a sender that they cannot understand, so a client must not be
    /// able to make this member send something unreadable. It costs nothing extra: the result is what this member delivers later.
    mutating func flush(
        version: ProtocolVersion, settings: ReplicationSettings
    ) -> (fragments: [Frame.Fragment], failures: [(Message, SendFailure)]) {
        var fragments: [Frame.Fragment] = []
        var failures: [(Message, SendFailure)] = []
        if waiting.count > 1 {
            waiting = waiting.filter { $0.lifetime == .state } + waiting.filter { $0.lifetime != .state }
        }
        for message in waiting {
            var writer = ByteWriter()
            message.write(to: &writer, version: version)
            let bytes = writer.bytes
            guard bytes.count <= settings.messageLimit, let size = UInt32(exactly: bytes.count) else {
                failures.append((message, .tooLarge(size: bytes.count, limit: settings.messageLimit)))
                continue
            }
            do { inFlight.append(try Message(decoding: bytes[...], version: version)) } catch {
                failures.append((message, .unreadable(error)))
                continue
            }
            let step = max(settings.payloadLimit, ReplicationSettings.smallestPayloadLimit) - Frame.Fragment.headerSize
            for offset in stride(from: 0, to: max(bytes.count, 1), by: step) {
                fragments.append(
                    Frame.Fragment(
                        version: version, offset: UInt32(offset), messageSize: size,
                        bytes: bytes[offset..<min(offset + step, bytes.count)]))
            }
        }
        waiting.removeAll(keepingCapacity: true)
        return (fragments, failures)
    }

    /// Removes and returns the oldest message in flight. Call it when that message's last fragment has been delivered
    /// back to this member.
    mutating func takeDelivered() -> Message? {
        guard deliveredCount < inFlight.count else { return nil }
        let message = inFlight[deliveredCount]
        deliveredCount += 1
        // Removing one at a time would take quadratic time when thousands are in flight.
        if deliveredCount * 2 >= inFlight.count {
            inFlight.removeFirst(deliveredCount)
            deliveredCount = 0
        }
        return message
    }

    /// Handles a membership change, after which every member ignores the messages still in flight. Undelivered messages
    /// with the lifetime `.untilDelivered` are queued again; the others are dropped and returned.
    mutating func viewEnded() -> [Message] {
        let open = Array(inFlight[deliveredCount...]) + waiting
        (inFlight, deliveredCount) = ([], 0)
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
