internal import Basics
internal import DequeModule

/// A `QueueOperation.receive` request that has not been answered.
struct Receiver: Sendable {
    let caller: ClientKey
    let slot: UInt8
    let ticket: UInt64
    let bufferSize: UInt64
    let deadline: Instant?
}

/// The client that has a queue open, and its `QueueOperation.receive` requests.
struct QueueOwner: Sendable {
    let handle: ClientKey
    private let wantsCallbacks: Bool
    /// The waiting requests, oldest first.
    private var receivers = Deque<Receiver>()
    /// The last message that each slot received. It is kept in case the client had already stopped waiting.
    private var received: [UInt8: (ticket: UInt64, envelope: Envelope)] = [:]

    init(handle: ClientKey, wantsCallbacks: Bool) {
        self.handle = handle
        self.wantsCallbacks = wantsCallbacks
    }

    var receiverCount: Int { receivers.count }
    var nextDeadline: Instant? { receivers.lazy.compactMap(\.deadline).min() }
    var footprint: Int { received.values.reduce(0) { $0 + $1.envelope.footprint } }

    mutating func add(_ receiver: Receiver) throws(AISError) {
        guard receiver.slot < QueueLimits.receivers, !receivers.contains(where: { $0.slot == receiver.slot })
        else { throw .noResources }
        received[receiver.slot] = nil
        receivers.append(receiver)
    }

    /// Answers waiting requests until there are no more requests or no more messages.
    mutating func serve(from buffer: inout MessageBuffer, in context: inout ServiceContext) {
        while let receiver = receivers.first, let envelope = buffer.first {
            receivers.removeFirst()
            guard envelope.deliver(to: receiver.caller, bufferSize: receiver.bufferSize, in: &context) else { continue }
            buffer.removeFirst()
            received[receiver.slot] = (receiver.ticket, envelope)
        }
    }

    /// Withdraws a request, and returns the message that it has taken, if any.
    mutating func undo(slot: UInt8, ticket: UInt64, in context: inout ServiceContext) -> Envelope? {
        endReceivers(with: .timeout, in: &context) { $0.slot == slot && $0.ticket == ticket }
        return received[slot]?.ticket == ticket ? received.removeValue(forKey: slot)?.envelope : nil
    }

    /// Answers waiting requests with an error.
    mutating func endReceivers(
        with error: AISError, in context: inout ServiceContext, where matches: (Receiver) -> Bool = { _ in true }
    ) {
        for receiver in receivers where matches(receiver) { context.reply(to: receiver.caller, error: error) }
        receivers.removeAll(where: matches)
    }

    /// Forgets the waiting requests of a client that cannot get replies.
    mutating func dropReceivers() { receivers = [] }

    /// Reports new messages, if the queue was opened with `QueueOpenFlags.receiveCallback`.
    func announce(_ count: Int, in context: inout ServiceContext) {
        guard wantsCallbacks, count > 0 else { return }
        context.notify(handle.session, code: QueueCallback.messagesReceived.rawValue) {
            $0.write(handle.id)
            $0.write(UInt32(clamping: count))
        }
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        self.init(handle: try ClientKey(from: &reader), wantsCallbacks: try reader.readFlag())
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            receivers.append(
                Receiver(
                    caller: ClientKey(handle.session, try reader.read()), slot: try reader.read(),
                    ticket: try reader.read(), bufferSize: try reader.read(), deadline: try reader.readDeadline()))
        }
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let slot = try reader.read(UInt8.self)
            received[slot] = (try reader.read(), try Envelope(from: &reader))
        }
    }

    func write(to writer: inout ByteWriter) {
        handle.write(to: &writer)
        writer.write(wantsCallbacks)
        writer.writeList(Array(receivers)) { writer, receiver in
            writer.write(receiver.caller.id)
            writer.write(receiver.slot)
            writer.write(receiver.ticket)
            writer.write(receiver.bufferSize)
            writer.writeDeadline(receiver.deadline)
        }
        writer.writeList(received.sorted { $0.key < $1.key }) { writer, entry in
            writer.write(entry.key)
            writer.write(entry.value.ticket)
            entry.value.envelope.write(to: &writer)
        }
    }
}
