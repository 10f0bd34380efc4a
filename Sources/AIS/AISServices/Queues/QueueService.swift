package import Basics
package import JSONText

/// The message service (MSG): queues, queue groups, and requests with replies. ``QueueOperation`` lists the requests.
///
/// Every node holds all messages, so a queue does not depend on the node of the client that has it open.
package struct QueueService: ReplicatedService {
    package static let kind = ServiceKind.queues

    private var queues = QueueTable()
    private var groups = GroupTable()
    private var calls = PendingCalls()

    package init() {}

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        guard let operation = QueueOperation(rawValue: request.operation) else { throw AISError.notSupported }
        var reader = request.reader
        let caller = request.caller
        // The cases that return have sent their own reply, or will send it later.
        switch operation {
        case .open: return try open(&reader, for: caller, in: &context)
        case .close: close([try readQueue(&reader, of: caller)], in: &context)
        case .status:
            let queue = queues[try readMember(&reader).id]
            return context.reply(to: caller) { queue?.writeStatus(to: &$0) }
        case .setRetention: try queues.update(try readQueue(&reader, of: caller)) { try $0.setRetention(reader.read()) }
        case .unlink: unlink(try readMember(&reader).id, in: &context)
        case .send: try send(&reader, from: caller, senderID: 0, in: &context)
        case .receive: return try receive(&reader, for: caller, in: &context)
        case .undoReceive:
            try queues.update(try readQueue(&reader, of: caller)) {
                $0.undoReceive(slot: try reader.read(), ticket: try reader.read(), in: &context)
            }
        case .cancel: try queues.update(try readQueue(&reader, of: caller)) { try $0.cancelReceivers(in: &context) }
        case .sendReceive: return try sendReceive(&reader, from: caller, in: &context)
        case .reply:
            let senderID = try reader.read(UInt64.self)
            let reply = try Envelope(QueueMessage(from: &reader), sendTime: context.wallTime)
            try calls.answer(senderID, with: reply, in: &context)
        case .setThresholds:
            try queues.update(try readQueue(&reader, of: caller)) {
                try $0.setThresholds(CapacityThresholds(from: &reader))
            }
        case .thresholds:
            let queue = queues[try readQueue(&reader, of: caller)]
            return context.reply(to: caller) { queue?.buffer.thresholds.write(to: &$0) }
        case .limit:
            let limit = try Self.limit(reader.read())
            return context.reply(to: caller) { $0.write(UInt64(limit)) }
        case .metadataSize: return context.reply(to: caller) { $0.write(UInt32(QueueLimits.metadataSize)) }
        case .createGroup: try createGroup(&reader)
        case .deleteGroup: try groups.delete(AISName(from: &reader), in: &context)
        case .insertMember:
            let (group, member) = (try AISName(from: &reader), try readMember(&reader))
            try groups.insert(member, into: group, in: &context)
        case .removeMember:
            let (group, member) = (try AISName(from: &reader), try readMember(&reader))
            try groups.remove(member.id, from: group, in: &context)
        case .track:
            let (group, flags) = (try AISName(from: &reader), GroupTrackFlags(rawValue: try reader.read()))
            return try groups.track(group, for: caller, flags: flags, bufferSize: reader.read(), in: &context)
        case .stopTracking: try groups.stopTracking(AISName(from: &reader), for: caller.session)
        }
        context.reply(to: caller)
    }

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        groups.stopTracking(sessions)
        close(dropWaitingRequests(where: sessions.contains), in: &context)
    }

    package mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext) {
        dropWaitingRequests { unreachable.contains($0.node) }
    }

    package var nextDeadline: Instant? {
        guard let first = queues.nextDeadline, let second = calls.nextDeadline else {
            return queues.nextDeadline ?? calls.nextDeadline
        }
        return min(first, second)
    }

    package mutating func expire(in context: inout ServiceContext) {
        calls.expire(in: &context)
        groups.removeEverywhere(queues.expire(in: &context), in: &context)
    }

    package func report(nodeName: (NodeID) -> String) -> JSON {
        let sorted = queues.all.sorted { ($0.value.name, $0.key) < ($1.value.name, $1.key) }
        return .object([
            "queues": .array(sorted.map { $0.value.report(nodeName: nodeName) }),
            "groups": .array(groups.all.map { $0.report(queues: queues) }),
            "waiting_senders": .integer(Int64(calls.count)), "memory_used": .integer(Int64(queues.footprint)),
        ])
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        queues = try QueueTable(from: &reader)
        groups = try GroupTable(from: &reader, queues: queues)
        calls = try PendingCalls(from: &reader)
    }

    package func write(to writer: inout ByteWriter) {
        queues.write(to: &writer)
        groups.write(to: &writer)
        calls.write(to: &writer)
    }

    /// Reads a handle, and returns its queue.
    private func readQueue(_ reader: inout ByteReader, of caller: ClientKey) throws -> QueueID {
        try queues.id(of: ClientKey(caller.session, reader.read()))
    }

    /// Reads the name of an existing queue.
    private func readMember(_ reader: inout ByteReader) throws -> QueueGroup.Member {
        let name = try AISName(from: &reader)
        // The queue's own copy of the name is used, so that all memberships share its memory.
        guard let id = queues.id(named: name), let queue = queues[id] else { throw AISError.notExist }
        return QueueGroup.Member(id: id, name: queue.name)
    }

    private mutating func open(_ reader: inout ByteReader, for caller: ClientKey, in context: inout ServiceContext)
        throws
    {
        let (handle, name) = (ClientKey(caller.session, try reader.read()), try AISName(from: &reader))
        let flags = QueueOpenFlags(rawValue: try reader.read())
        guard flags.isSubset(of: [.create, .receiveCallback, .empty]) else { throw AISError.badFlags }
        let attributes = flags.contains(.create) ? try QueueAttributes(from: &reader) : nil
        try attributes?.validate()
        guard !name.bytes.isEmpty else { throw AISError.invalidParameter }
        guard context.mayGrant else { throw AISError.tryAgain }
        guard attributes == nil || groups[name] == nil else { throw AISError.exist }
        let id = try queues.open(name, as: handle, flags: flags, attributes: attributes)
        // The reply comes first, because a client that opens asynchronously learns its handle from it.
        context.reply(to: caller)
        if let queue = queues[id] { queue.owner?.announce(queue.buffer.count, in: &context) }
    }

    private mutating func close(_ ids: [QueueID], in context: inout ServiceContext) {
        for id in ids { queues.update(id) { $0.close(in: &context) } }
        groups.removeEverywhere(queues.deleteObsolete(among: ids, at: context.now), in: &context)
    }

    private mutating func unlink(_ id: QueueID, in context: inout ServiceContext) {
        queues.update(id) { $0.unlink() }
        groups.removeEverywhere(queues.deleteObsolete(among: [id], at: context.now).union([id]), in: &context)
    }

    /// Forgets the waiting requests of the matching sessions, and returns the queues that these sessions have open.
    @discardableResult private mutating func dropWaitingRequests(where matches: (SessionID) -> Bool) -> [QueueID] {
        calls.drop(where: matches)
        let owned = queues.owned(by: matches)
        for id in owned { queues.update(id) { $0.dropReceivers() } }
        return owned
    }

    private mutating func send(
        _ reader: inout ByteReader, from caller: ClientKey, senderID: UInt64, in context: inout ServiceContext
    ) throws {
        let destination = try AISName(from: &reader)
        let envelope = try Envelope(QueueMessage(from: &reader), sendTime: context.wallTime, senderID: senderID)
        let recipients = try recipients(of: envelope, at: destination, from: caller.session.node)
        guard let last = recipients.last else { throw AISError.queueFull }
        guard recipients.count <= (QueueLimits.totalSize - queues.footprint) / envelope.footprint else {
            throw AISError.noResources
        }
        groups.passTurn(in: destination, after: last)
        for id in recipients { queues.update(id) { $0.add(envelope, in: &context) } }
    }

    private func recipients(of envelope: Envelope, at name: AISName, from node: NodeID) throws(AISError) -> [QueueID] {
        if let id = queues.id(named: name) { return queues[id]?.buffer.space(after: envelope) == nil ? [] : [id] }
        guard let group = groups[name] else { throw .notExist }
        guard !group.members.isEmpty else { throw .queueNotAvailable }
        guard group.policy != .broadcast || envelope.senderID == 0 else { throw .invalidParameter }
        return group.recipients(of: envelope, from: node, in: queues)
    }

    private mutating func receive(
        _ reader: inout ByteReader, for caller: ClientKey, in context: inout ServiceContext
    ) throws {
        let id = try readQueue(&reader, of: caller)
        let receiver = Receiver(
            caller: caller, slot: try reader.read(), ticket: try reader.read(), bufferSize: try reader.read(),
            deadline: context.deadline(after: try reader.read()))
        try queues.update(id) { try $0.receive(receiver, in: &context) }
    }

    private mutating func sendReceive(
        _ reader: inout ByteReader, from caller: ClientKey, in context: inout ServiceContext
    ) throws {
        let (bufferSize, deadline) = (try reader.read(UInt64.self), context.deadline(after: try reader.read()))
        guard calls.hasRoom(for: caller.session) else { throw AISError.noResources }
        try send(&reader, from: caller, senderID: calls.nextID, in: &context)
        calls.add(caller, bufferSize: bufferSize, deadline: deadline)
    }

    private mutating func createGroup(_ reader: inout ByteReader) throws {
        let name = try AISName(from: &reader)
        guard let policy = QueueGroupPolicy(rawValue: try reader.read()), !name.bytes.isEmpty else {
            throw AISError.invalidParameter
        }
        // Queues and groups share a namespace, because a sender names either.
        guard queues.id(named: name) == nil else { throw AISError.exist }
        try groups.create(name, policy: policy)
    }

    /// Returns the limit that an `SaMsgLimitIdT` stands for.
    private static func limit(_ id: UInt32) throws(AISError) -> Int {
        switch id {
        case 1: QueueLimits.priorityAreaSize
        case 2: QueueLimits.queueSize
        case 3: QueueLimits.queues
        case 4: QueueLimits.groups
        case 5: QueueLimits.membersPerGroup
        case 6, 7: QueueLimits.messageSize
        default: throw .invalidParameter
        }
    }
}
