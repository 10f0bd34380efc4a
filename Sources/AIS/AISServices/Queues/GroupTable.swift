internal import Basics

/// All queue groups.
struct GroupTable: Sendable {
    private var groups: [AISName: QueueGroup] = [:]
    /// The number of members of all groups together.
    private var memberCount = 0

    init() {}

    /// The groups in order of name.
    var all: [QueueGroup] { groups.values.sorted { $0.name < $1.name } }

    subscript(name: AISName) -> QueueGroup? { groups[name] }

    mutating func create(_ name: AISName, policy: QueueGroupPolicy) throws(AISError) {
        guard groups[name] == nil else { throw .exist }
        guard groups.count < QueueLimits.groups else { throw .noResources }
        groups[name] = QueueGroup(name: name, policy: policy)
    }

    mutating func delete(_ name: AISName, in context: inout ServiceContext) throws(AISError) {
        guard let group = groups.removeValue(forKey: name) else { throw .notExist }
        memberCount -= group.members.count
        group.announceDeletion(in: &context)
    }

    mutating func insert(_ member: QueueGroup.Member, into name: AISName, in context: inout ServiceContext) throws {
        guard groups[name] != nil else { throw AISError.notExist }
        guard memberCount < QueueLimits.members else { throw AISError.noResources }
        try groups[name]?.insert(member, in: &context)
        memberCount += 1
    }

    mutating func remove(_ id: QueueID, from name: AISName, in context: inout ServiceContext) throws(AISError) {
        guard let count = groups[name]?.remove([id], in: &context), count > 0 else { throw .notExist }
        memberCount -= count
    }

    /// Removes queues from all groups. Each tracker gets one callback for each group, however many queues leave it.
    mutating func removeEverywhere(_ ids: Set<QueueID>, in context: inout ServiceContext) {
        guard !ids.isEmpty else { return }
        for name in names(where: { $0.members.contains { ids.contains($0.id) } }) {
            memberCount -= groups[name]?.remove(ids, in: &context) ?? 0
        }
    }

    mutating func passTurn(in name: AISName, after id: QueueID) { groups[name]?.passTurn(after: id) }

    /// Handles and answers `QueueOperation.track`.
    mutating func track(
        _ name: AISName, for caller: ClientKey, flags: GroupTrackFlags, bufferSize: UInt32,
        in context: inout ServiceContext
    ) throws(AISError) {
        guard flags.isValid else { throw .badFlags }
        guard groups[name] != nil else { throw .notExist }
        try groups[name]?.track(caller, flags: flags, bufferSize: bufferSize, in: &context)
    }

    mutating func stopTracking(_ name: AISName, for session: SessionID) throws(AISError) {
        guard groups[name]?.isTracked(by: [session]) == true else { throw .notExist }
        groups[name]?.stopTracking([session])
    }

    mutating func stopTracking(_ sessions: Set<SessionID>) {
        for name in names(where: { $0.isTracked(by: sessions) }) { groups[name]?.stopTracking(sessions) }
    }

    private func names(where matches: (QueueGroup) -> Bool) -> [AISName] {
        groups.values.filter(matches).map(\.name).sorted()
    }

    init(from reader: inout ByteReader, queues: QueueTable) throws(DecodingFailure) {
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let group = try QueueGroup(from: &reader, queues: queues)
            groups[group.name] = group
            memberCount += group.members.count
        }
    }

    func write(to writer: inout ByteWriter) { writer.writeList(all) { $1.write(to: &$0) } }
}
