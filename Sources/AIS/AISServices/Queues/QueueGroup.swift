internal import Basics
internal import JSONText

/// The values of `SA_TRACK_CURRENT`, `SA_TRACK_CHANGES` and `SA_TRACK_CHANGES_ONLY`.
struct GroupTrackFlags: OptionSet, Sendable {
    let rawValue: UInt8

    static let current = GroupTrackFlags(rawValue: 1)
    static let changes = GroupTrackFlags(rawValue: 2)
    static let changesOnly = GroupTrackFlags(rawValue: 4)

    var isValid: Bool { !isEmpty && (isSubset(of: [.current, .changes]) || isSubset(of: [.current, .changesOnly])) }
}

/// A set of queues that is addressed by one name, and the clients that track its members.
struct QueueGroup: Sendable {
    struct Member: Sendable {
        let id: QueueID
        let name: AISName
    }

    /// The values of `SaMsgQueueGroupChangesT`.
    private enum Change: UInt8 {
        case unchanged = 1
        case added, removed
    }

    private typealias Entry = (name: AISName, change: Change)

    let name: AISName
    let policy: QueueGroupPolicy
    /// The members in the order of their turns, which is the order in which they were inserted.
    private(set) var members: [Member] = []
    /// The index in `members` at which the search for the next recipient starts, modulo their number.
    private var turn = 0
    private var trackers: [(session: SessionID, changesOnly: Bool)] = []

    init(name: AISName, policy: QueueGroupPolicy) {
        self.name = name
        self.policy = policy
    }

    /// Chooses the queues that get a message. The result is empty if all eligible queues are full.
    func recipients(of envelope: Envelope, from node: NodeID, in queues: QueueTable) -> [QueueID] {
        var eligible = members.indices.map { members[(turn + $0) % members.count].id }
        if policy == .localRoundRobin || policy == .localBestQueue {
            let local = eligible.filter { queues[$0]?.owner?.handle.session.node == node }
            if !local.isEmpty { eligible = local }
        }
        let space = { (id: QueueID) in queues[id]?.buffer.space(after: envelope) }
        switch policy {
        case .broadcast: return eligible.filter { space($0) != nil }
        case .roundRobin, .localRoundRobin: return eligible.first { space($0) != nil }.map { [$0] } ?? []
        case .localBestQueue:
            guard let most = eligible.compactMap(space).max() else { return [] }
            return eligible.first { space($0) == most }.map { [$0] } ?? []
        }
    }

    /// Passes the turn to the member after the given one.
    mutating func passTurn(after id: QueueID) {
        if let index = members.firstIndex(where: { $0.id == id }) { turn = index + 1 }
    }

    mutating func insert(_ member: Member, in context: inout ServiceContext) throws(AISError) {
        guard !members.contains(where: { $0.id == member.id }) else { throw .exist }
        guard members.count < QueueLimits.membersPerGroup else { throw .noResources }
        let entries: [Entry] = currentEntries + [(member.name, .added)]
        members.append(member)
        notifyTrackers(of: entries, in: &context)
    }

    /// Removes those of the given queues that are members, and returns their number.
    mutating func remove(_ ids: Set<QueueID>, in context: inout ServiceContext) -> Int {
        let count = members.count { ids.contains($0.id) }
        guard count > 0 else { return 0 }
        let entries: [Entry] = members.map { ($0.name, ids.contains($0.id) ? .removed : .unchanged) }
        turn -= members.prefix(turn).count { ids.contains($0.id) }
        members.removeAll { ids.contains($0.id) }
        notifyTrackers(of: entries, in: &context)
        return count
    }

    /// Handles and answers `QueueOperation.track`.
    mutating func track(
        _ caller: ClientKey, flags: GroupTrackFlags, bufferSize: UInt32, in context: inout ServiceContext
    ) throws(AISError) {
        let fillsBuffer = flags.contains(.current) && bufferSize > 0
        if fillsBuffer, bufferSize < members.count {
            return context.reply(to: caller, error: .noSpace) { $0.write(UInt32(clamping: members.count)) }
        }
        if flags != .current {
            let others = trackers.filter { $0.session != caller.session }
            guard others.count < QueueLimits.trackersPerGroup else { throw .noResources }
            trackers = others + [(caller.session, flags.contains(.changesOnly))]
        }
        if flags.contains(.current), !fillsBuffer {
            notify(caller.session, .groupChanged, currentEntries, in: &context)
        }
        context.reply(to: caller) { if fillsBuffer { write(currentEntries, to: &$0) } }
    }

    func isTracked(by sessions: Set<SessionID>) -> Bool { trackers.contains { sessions.contains($0.session) } }

    mutating func stopTracking(_ sessions: Set<SessionID>) { trackers.removeAll { sessions.contains($0.session) } }

    /// Notifies the trackers that the group has been deleted.
    func announceDeletion(in context: inout ServiceContext) {
        let emptied = QueueGroup(name: name, policy: policy)
        for tracker in trackers { emptied.notify(tracker.session, .groupDeleted, [], in: &context) }
    }

    private var currentEntries: [Entry] { members.map { ($0.name, .unchanged) } }

    private func notifyTrackers(of entries: [Entry], in context: inout ServiceContext) {
        guard !trackers.isEmpty else { return }
        // The callbacks share two buffers. With a copy for each tracker, one request could allocate 2 GiB.
        let (all, changes) = (callback(with: entries), callback(with: entries.filter { $0.change != .unchanged }))
        for tracker in trackers {
            context.notify(tracker.session, code: QueueCallback.groupChanged.rawValue) {
                $0 = tracker.changesOnly ? changes : all
            }
        }
    }

    private func notify(
        _ session: SessionID, _ code: QueueCallback, _ entries: [Entry], in context: inout ServiceContext
    ) { context.notify(session, code: code.rawValue) { $0 = callback(with: entries) } }

    private func callback(with entries: [Entry]) -> ByteWriter {
        var writer = ByteWriter()
        name.write(to: &writer)
        write(entries, to: &writer)
        return writer
    }

    private func write(_ entries: [Entry], to writer: inout ByteWriter) {
        writer.write(policy.rawValue)
        writer.write(UInt32(clamping: members.count))
        writer.writeList(entries) { writer, entry in
            entry.name.write(to: &writer)
            writer.write(entry.change.rawValue)
        }
    }

    func report(queues: QueueTable) -> JSON {
        let policyName =
            switch policy {
            case .roundRobin: "round-robin"
            case .localRoundRobin: "local-round-robin"
            case .localBestQueue: "local-best-queue"
            case .broadcast: "broadcast"
            }
        let isReached = !members.isEmpty && members.allSatisfy { queues[$0.id]?.buffer.isCapacityReached == true }
        return .object([
            "name": .string(name.description), "policy": .string(policyName),
            "members": .array(members.map { .string($0.name.description) }),
            "trackers": .integer(Int64(trackers.count)), "capacity_reached": .bool(isReached),
        ])
    }

    init(from reader: inout ByteReader, queues: QueueTable) throws(DecodingFailure) {
        name = try AISName(from: &reader)
        guard let policy = QueueGroupPolicy(rawValue: try reader.read()) else {
            throw reader.failure("a queue group has an unknown policy")
        }
        self.policy = policy
        turn = Int(try reader.read(UInt16.self))
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let id = try reader.read(QueueID.self)
            guard let queue = queues[id] else { throw reader.failure("a queue group has an unknown member") }
            members.append(Member(id: id, name: queue.name))
        }
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            trackers.append((try SessionID(from: &reader), try reader.readFlag()))
        }
    }

    func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        writer.write(policy.rawValue)
        writer.write(UInt16(clamping: turn))
        writer.writeList(members) { $0.write($1.id) }
        writer.writeList(trackers) { writer, tracker in
            tracker.session.write(to: &writer)
            writer.write(tracker.changesOnly)
        }
    }
}
