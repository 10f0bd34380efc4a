internal import Basics
internal import JSONText

/// A message queue. Any client can send to it, but only the one client that has it open can receive.
struct Queue: Sendable {
    let name: AISName
    private(set) var attributes: QueueAttributes
    private(set) var buffer: MessageBuffer
    private(set) var owner: QueueOwner?
    /// Whether the name has been removed. The queue then exists only until it is closed.
    private(set) var isUnlinked = false
    /// The wall-clock time at which the queue was closed, or 0 while it is open.
    private var closeTime: Int64 = 0
    /// The end of the retention time of a closed queue.
    private var expiry: Instant?

    init(name: AISName, attributes: QueueAttributes) {
        self.name = name
        self.attributes = attributes
        buffer = MessageBuffer(sizes: attributes.sizes)
    }

    /// The bytes that count against `QueueLimits.totalSize`.
    var footprint: Int { buffer.footprint + (owner?.footprint ?? 0) }
    var nextDeadline: Instant? { owner?.nextDeadline ?? expiry }

    /// Returns whether the queue is due to be deleted.
    func isObsolete(at now: Instant) -> Bool { owner == nil && (isUnlinked || expiry.map { $0 <= now } == true) }

    mutating func open(_ handle: ClientKey, flags: QueueOpenFlags) throws(AISError) {
        guard owner == nil else { throw .busy }
        owner = QueueOwner(handle: handle, wantsCallbacks: flags.contains(.receiveCallback))
        (closeTime, expiry) = (0, nil)
        if flags.contains(.empty) { buffer.removeAll() }
    }

    mutating func close(in context: inout ServiceContext) {
        owner?.endReceivers(with: .badHandle, in: &context)
        owner = nil
        closeTime = context.wallTime
        expiry = attributes.isPersistent ? nil : context.deadline(after: attributes.retention)
    }

    mutating func unlink() { isUnlinked = true }

    mutating func setRetention(_ retention: Int64) throws(AISError) {
        guard retention >= 0 else { throw .invalidParameter }
        guard !attributes.isPersistent else { throw .badOperation }
        attributes.retention = retention
    }

    mutating func setThresholds(_ thresholds: CapacityThresholds) throws(AISError) {
        try buffer.setThresholds(thresholds)
    }

    /// Passes a message to a waiting receiver, or else stores it.
    mutating func add(_ envelope: Envelope, atFront: Bool = false, in context: inout ServiceContext) {
        let before = buffer.count
        buffer.add(envelope, atFront: atFront)
        owner?.serve(from: &buffer, in: &context)
        // A message that a receiver has already taken is not announced, or the callback would find the queue empty.
        owner?.announce(buffer.count - before, in: &context)
    }

    mutating func receive(_ receiver: Receiver, in context: inout ServiceContext) throws(AISError) {
        try owner?.add(receiver)
        owner?.serve(from: &buffer, in: &context)
        expireReceivers(in: &context)
    }

    mutating func undoReceive(slot: UInt8, ticket: UInt64, in context: inout ServiceContext) {
        guard let envelope = owner?.undo(slot: slot, ticket: ticket, in: &context) else { return }
        add(envelope, atFront: true, in: &context)
    }

    mutating func cancelReceivers(in context: inout ServiceContext) throws(AISError) {
        guard owner?.receiverCount ?? 0 > 0 else { throw .notExist }
        owner?.endReceivers(with: .interrupt, in: &context)
    }

    mutating func expireReceivers(in context: inout ServiceContext) {
        let now = context.now
        owner?.endReceivers(with: .timeout, in: &context) { $0.deadline.map { $0 <= now } == true }
    }

    mutating func dropReceivers() { owner?.dropReceivers() }

    /// Writes the reply to `QueueOperation.status`.
    func writeStatus(to writer: inout ByteWriter) {
        attributes.write(to: &writer)
        writer.write(closeTime)
        buffer.writeUsage(to: &writer)
    }

    func report(nodeName: (NodeID) -> String) -> JSON {
        let client: JSON? = owner.map(\.handle.session).map {
            .object(["node": .string(nodeName($0.node)), "pid": .integer(Int64($0.processID))])
        }
        let retention: JSON? = attributes.isPersistent ? nil : .integer(attributes.retention / 1_000_000)
        return .object([
            "name": .string(name.description), "persistent": .bool(attributes.isPersistent), "retention_ms": retention,
            "unlinked": .bool(isUnlinked), "owner": client, "messages": .integer(Int64(buffer.count)),
            "waiting_receivers": .integer(Int64(owner?.receiverCount ?? 0)),
            "capacity_reached": .bool(buffer.isCapacityReached), "priorities": buffer.report,
        ])
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        name = try AISName(from: &reader)
        attributes = try QueueAttributes(from: &reader)
        buffer = try MessageBuffer(from: &reader, sizes: attributes.sizes)
        isUnlinked = try reader.readFlag()
        if try reader.readFlag() {
            owner = try QueueOwner(from: &reader)
        } else {
            closeTime = try reader.read()
            expiry = try reader.readDeadline()
        }
    }

    func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        attributes.write(to: &writer)
        buffer.write(to: &writer)
        writer.write(isUnlinked)
        writer.write(owner != nil)
        if let owner {
            owner.write(to: &writer)
        } else {
            writer.write(closeTime)
            writer.writeDeadline(expiry)
        }
    }
}
