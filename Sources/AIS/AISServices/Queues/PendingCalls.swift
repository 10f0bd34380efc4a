internal import Basics

/// The `QueueOperation.sendReceive` requests that are waiting for a reply, by sender ID.
struct PendingCalls: Sendable {
    private typealias Call = (caller: ClientKey, bufferSize: UInt64)

    private var calls: [UInt64: Call] = [:]
    private var idsBySession: [SessionID: Set<UInt64>] = [:]
    private var deadlines = Deadlines<UInt64>()
    /// The sender ID of the next call. IDs are not reused, so a late reply never reaches another caller.
    private(set) var nextID: UInt64 = 1

    init() {}

    var count: Int { calls.count }
    var nextDeadline: Instant? { deadlines.earliest }

    func hasRoom(for session: SessionID) -> Bool {
        calls.count < QueueLimits.calls && idsBySession[session]?.count ?? 0 < QueueLimits.callsPerSession
    }

    /// Adds a call with the sender ID `nextID`.
    mutating func add(_ caller: ClientKey, bufferSize: UInt64, deadline: Instant?) {
        insert((caller, bufferSize), as: nextID, deadline: deadline)
        nextID &+= 1
    }

    mutating func answer(_ id: UInt64, with reply: Envelope, in context: inout ServiceContext) throws(AISError) {
        guard id != 0 else { throw .invalidParameter }
        guard let call = remove(id) else { throw .notExist }
        guard reply.deliver(to: call.caller, bufferSize: call.bufferSize, in: &context) else { throw .noSpace }
    }

    mutating func expire(in context: inout ServiceContext) {
        while let id = deadlines.takeDue(at: context.now) {
            if let call = remove(id) { context.reply(to: call.caller, error: .timeout) }
        }
    }

    /// Forgets the calls of clients that cannot get replies. Their messages stay queued.
    mutating func drop(where matches: (SessionID) -> Bool) {
        for id in idsBySession.filter({ matches($0.key) }).values.joined() { remove(id) }
    }

    private mutating func insert(_ call: Call, as id: UInt64, deadline: Instant?) {
        calls[id] = call
        idsBySession[call.caller.session, default: []].insert(id)
        deadlines[id] = deadline
    }

    @discardableResult private mutating func remove(_ id: UInt64) -> Call? {
        guard let call = calls.removeValue(forKey: id) else { return nil }
        let session = call.caller.session
        idsBySession[session]?.remove(id)
        if idsBySession[session]?.isEmpty == true { idsBySession[session] = nil }
        deadlines[id] = nil
        return call
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        nextID = try reader.read()
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let call: Call = (try ClientKey(from: &reader), try reader.read())
            insert(call, as: try reader.read(), deadline: try reader.readDeadline())
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(nextID)
        writer.writeList(calls.sorted { $0.key < $1.key }) { writer, entry in
            entry.value.caller.write(to: &writer)
            writer.write(entry.value.bufferSize)
            writer.write(entry.key)
            writer.writeDeadline(deadlines[entry.key])
        }
    }
}
