package import Basics

/// The contents of an `SaMsgMessageT`. It is encoded in the order of its properties.
package struct QueueMessage: Sendable, Equatable {
    /// The valid priorities. 0 is the highest.
    package static let priorities = 0..<4

    package var type: UInt32
    package var version: UInt32
    package var priority: UInt8
    package var senderName: AISName
    package var data: [UInt8]

    package init(
        type: UInt32 = 0, version: UInt32 = 0, priority: UInt8 = 0, senderName: AISName = AISName(""), data: [UInt8]
    ) {
        self.type = type
        self.version = version
        self.priority = priority
        self.senderName = senderName
        self.data = data
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        self.init(
            type: try reader.read(), version: try reader.read(), priority: try reader.read(),
            senderName: try AISName(from: &reader), data: try reader.readBytes())
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(type)
        writer.write(version)
        writer.write(priority)
        senderName.write(to: &writer)
        writer.writeBytes(data)
    }
}

/// A valid message together with what the service adds to it. Its encoding is the reply to `QueueOperation.receive`.
struct Envelope: Sendable {
    /// The wall-clock time on the sender's node.
    let sendTime: Int64
    /// The ID for replying, or 0 if the sender expects no reply.
    let senderID: UInt64
    let message: QueueMessage

    init(_ message: QueueMessage, sendTime: Int64, senderID: UInt64 = 0) throws(AISError) {
        guard QueueMessage.priorities.contains(Int(message.priority)) else { throw .invalidParameter }
        guard message.data.count <= QueueLimits.messageSize else { throw .tooBig }
        self.sendTime = sendTime
        self.senderID = senderID
        self.message = message
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let (sendTime, senderID) = (try reader.read(Int64.self), try reader.read(UInt64.self))
        let message = try QueueMessage(from: &reader)
        do { try self.init(message, sendTime: sendTime, senderID: senderID) } catch {
            throw reader.failure("a message has an invalid priority or size")
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(sendTime)
        writer.write(senderID)
        message.write(to: &writer)
    }

    var priority: Int { Int(message.priority) }
    /// The bytes that count against the size of a priority area.
    var size: Int { message.data.count }
    /// The bytes that count against `QueueLimits.totalSize`.
    var footprint: Int { size + message.senderName.bytes.count + QueueLimits.metadataSize }

    /// Replies to a waiting client with this message, or with `noSpace` if its buffer is too small.
    ///
    /// - Returns: Whether the message was sent.
    func deliver(to caller: ClientKey, bufferSize: UInt64, in context: inout ServiceContext) -> Bool {
        guard UInt64(size) <= bufferSize else {
            context.reply(to: caller, error: .noSpace) { $0.write(UInt64(size)) }
            return false
        }
        context.reply(to: caller) { write(to: &$0) }
        return true
    }
}

/// The contents of an `SaMsgQueueCreationAttributesT`. It is encoded in the order of its properties.
package struct QueueAttributes: Sendable, Equatable {
    /// The value of `SA_MSG_QUEUE_PERSISTENT`.
    package static let persistentFlag: UInt32 = 1

    package let flags: UInt32
    /// The bytes of message data that the queue holds for each of the four priorities. No count is encoded.
    package let sizes: [UInt64]
    /// How long a queue that is not persistent exists after it is closed, in nanoseconds.
    package var retention: Int64

    /// Creates attributes with the same size for every priority.
    package init(isPersistent: Bool, size: UInt64, retention: Int64 = 0) {
        flags = isPersistent ? Self.persistentFlag : 0
        sizes = QueueMessage.priorities.map { _ in size }
        self.retention = retention
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        flags = try reader.read()
        sizes = try reader.readSizes()
        retention = try reader.read()
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(flags)
        for size in sizes { writer.write(size) }
        writer.write(retention)
    }

    var isPersistent: Bool { flags == Self.persistentFlag }

    func validate() throws(AISError) {
        guard flags == 0 || isPersistent else { throw .badFlags }
        guard isPersistent || retention >= 0 else { throw .invalidParameter }
        guard sizes.allSatisfy({ $0 <= QueueLimits.priorityAreaSize }), sizes.reduce(0, +) <= QueueLimits.queueSize
        else { throw .tooBig }
    }
}

/// The contents of an `SaMsgQueueThresholdsT`, in bytes for each priority.
struct CapacityThresholds: Sendable {
    let reached: [UInt64]
    let available: [UInt64]

    /// Creates the thresholds of a new queue, whose capacity is reached when it is completely full.
    init(sizes: [UInt64]) {
        reached = sizes
        available = sizes.map { _ in 0 }
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        reached = try reader.readSizes()
        available = try reader.readSizes()
    }

    func write(to writer: inout ByteWriter) {
        for size in reached + available { writer.write(size) }
    }
}

extension ByteReader {
    /// Reads one size for each priority.
    fileprivate mutating func readSizes() throws(DecodingFailure) -> [UInt64] {
        var sizes: [UInt64] = []
        for _ in QueueMessage.priorities { sizes.append(try read()) }
        return sizes
    }
}
