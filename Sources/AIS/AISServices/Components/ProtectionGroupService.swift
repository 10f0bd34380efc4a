package import Basics
package import JSONText

/// The requests to ``ProtectionGroupService``. Each body starts with the name of a CSI.
///
/// A member list is the number of members (4 bytes) and a list of entries. Each entry has the name of a component, its
/// ``HAState``, its rank (4 bytes) and an `SaAmfProtectionGroupChangesT` (1 byte).
package enum ProtectionGroupOperation: UInt16, Sendable {
    /// The name of a component, its ``HAState`` or 0 to remove it, and its rank (4 bytes). The library sends this after the
    /// component has accepted an assignment. The membership ends with the session.
    case setMember = 1
    /// The track flags (1 byte), and whether the current members are wanted in the reply instead of in a callback (a
    /// flag). The reply is a member list.
    case track
    case stopTracking
}

/// Tracks which components in the cluster are assigned each CSI. These components are the CSI's protection group.
package struct ProtectionGroupService: ReplicatedService {
    private struct Member: Equatable {
        let session: SessionID
        let state: HAState
        let rank: UInt32
    }

    private struct Group {
        var members: [AISName: Member] = [:]
        /// For each tracking session, whether it wants only the entries that have changed.
        var trackers: [SessionID: Bool] = [:]

        var size: Int { members.count + trackers.count }

        func isUsed(by sessions: Set<SessionID>) -> Bool {
            members.values.contains { sessions.contains($0.session) }
                || trackers.keys.contains(where: sessions.contains)
        }
    }

    private enum Change: UInt8 {
        case none = 1
        case added, removed, stateChanged
    }

    package static let kind = ServiceKind.protectionGroups
    /// The limits on the number of members plus trackers: in one group, for one session, and in total.
    package static let limits = (group: 256, session: 1024, total: 16384)
    /// `SA_TRACK_CURRENT` and `SA_TRACK_CHANGES_ONLY`.
    private static let (current, changesOnly): (UInt8, UInt8) = (1, 4)

    private var groups: [AISName: Group] = [:]
    /// The number of memberships and trackers that each session has.
    private var usage: [SessionID: Int] = [:]
    private var total = 0

    package init() {}

    package var nextDeadline: Instant? { nil }

    package mutating func expire(in context: inout ServiceContext) {}

    /// The members on an unreachable node stay until it is known to be down, because they may still be active.
    package mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext) {}

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        var reader = request.reader
        let csi = try AISName(from: &reader)
        var group = groups[csi] ?? Group()
        var reply: [UInt8] = []
        var callback: [UInt8]?
        switch ProtectionGroupOperation(rawValue: request.operation) {
        case .setMember:
            let (name, state, rank) = (
                try AISName(from: &reader), try reader.readAssignment(), try reader.read(UInt32.self)
            )
            group.members[name] = state.map { Member(session: request.session, state: $0, rank: rank) }
        case .track:
            let (flags, wantsReply) = (try reader.read(UInt8.self), try reader.readFlag())
            guard (1...5).contains(flags) else { throw AISError.badFlags }
            if flags != Self.current { group.trackers[request.session] = flags & Self.changesOnly != 0 }
            let list = Self.list(from: group, to: group, changesOnly: false)
            if wantsReply { reply = list } else if flags & Self.current != 0 { callback = list }
        case .stopTracking:
            guard group.trackers.removeValue(forKey: request.session) != nil else { throw AISError.notExist }
        case nil: throw AISError.notSupported
        }
        if group.size > groups[csi]?.size ?? 0 {
            guard group.size <= Self.limits.group, usage[request.session] ?? 0 < Self.limits.session,
                total < Self.limits.total
            else { throw AISError.noResources }
        }
        context.reply(to: request.caller) { $0.append(reply) }
        if let callback { Self.notify(request.session, Self.callback(for: csi, callback), in: &context) }
        update(csi, to: group, in: &context)
    }

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        guard sessions.contains(where: { usage[$0] != nil }) else { return }
        // Sorting all groups would be slow, and many sessions can end at once.
        for (csi, old) in groups.lazy.filter({ $0.value.isUsed(by: sessions) }).sorted(by: { $0.key < $1.key }) {
            let group = Group(
                members: old.members.filter { !sessions.contains($0.value.session) },
                trackers: old.trackers.filter { !sessions.contains($0.key) })
            update(csi, to: group, in: &context)
        }
    }

    private mutating func update(_ csi: AISName, to group: Group, in context: inout ServiceContext) {
        let old = groups[csi] ?? Group()
        store(csi, group)
        guard !group.trackers.isEmpty, old.members != group.members else { return }
        // The callbacks share two buffers. With a copy for each tracker, one request could allocate 2 GiB.
        let all = Self.callback(for: csi, Self.list(from: old, to: group, changesOnly: false))
        let changed = Self.callback(for: csi, Self.list(from: old, to: group, changesOnly: true))
        for (session, changesOnly) in group.trackers.sorted(by: { $0.key < $1.key }) {
            Self.notify(session, changesOnly ? changed : all, in: &context)
        }
    }

    private mutating func store(_ csi: AISName, _ group: Group) {
        for (counted, step) in [(groups[csi] ?? Group(), -1), (group, 1)] {
            for session in counted.members.values.map(\.session) + counted.trackers.keys {
                let count = (usage[session] ?? 0) + step
                usage[session] = count == 0 ? nil : count
                total += step
            }
        }
        groups[csi] = group.size == 0 ? nil : group
    }

    private static func notify(_ session: SessionID, _ body: ByteWriter, in context: inout ServiceContext) {
        context.notify(session, code: ComponentCallback.protectionGroup.rawValue) { $0 = body }
    }

    private static func callback(for csi: AISName, _ list: [UInt8]) -> ByteWriter {
        var writer = ByteWriter()
        csi.write(to: &writer)
        writer.append(list)
        return writer
    }

    private static func list(from old: Group, to new: Group, changesOnly: Bool) -> [UInt8] {
        var entries: [(name: AISName, member: Member, change: Change)] = []
        for (name, member) in old.members.merging(new.members, uniquingKeysWith: { $1 }) {
            var change = old.members[name] == member ? Change.none : .stateChanged
            if old.members[name] == nil { change = .added }
            if new.members[name] == nil { change = .removed }
            if change != .none || !changesOnly { entries.append((name, member, change)) }
        }
        return ByteWriter.bytes { writer in
            writer.write(UInt32(clamping: new.members.count))
            writer.writeList(entries.sorted { $0.name < $1.name }) { writer, entry in
                entry.name.write(to: &writer)
                writer.write(entry.member.state.rawValue)
                writer.write(entry.member.rank)
                writer.write(entry.change.rawValue)
            }
        }
    }

    package func report(nodeName: (NodeID) -> String) -> JSON {
        let list = groups.sorted { $0.key < $1.key }.map { csi, group in
            let members = group.members.sorted { $0.key < $1.key }.map { name, member in
                JSON.object([
                    "component": .string(name.description), "state": .string("\(member.state)"),
                    "rank": .integer(Int64(member.rank)), "node": .string(nodeName(member.session.node)),
                    "pid": .integer(Int64(member.session.processID)),
                ])
            }
            return JSON.object([
                "csi": .string(csi.description), "members": .array(members),
                "trackers": .integer(Int64(group.trackers.count)),
            ])
        }
        return .object(["protection_groups": .array(list)])
    }

    package func write(to writer: inout ByteWriter) {
        writer.writeList(groups.sorted { $0.key < $1.key }) { writer, entry in
            entry.key.write(to: &writer)
            writer.writeList(entry.value.members.sorted { $0.key < $1.key }) { writer, member in
                member.key.write(to: &writer)
                member.value.session.write(to: &writer)
                writer.write(member.value.state.rawValue)
                writer.write(member.value.rank)
            }
            writer.writeList(entry.value.trackers.sorted { $0.key < $1.key }) { writer, tracker in
                tracker.key.write(to: &writer)
                writer.write(tracker.value)
            }
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        for _ in 0..<(try reader.readCount(eachAtLeast: 12)) {
            let csi = try AISName(from: &reader)
            var group = Group()
            for _ in 0..<(try reader.readCount(eachAtLeast: 25)) {
                let (name, session) = (try AISName(from: &reader), try SessionID(from: &reader))
                guard let state = HAState(rawValue: try reader.read()) else { throw reader.failure("unknown HA state") }
                group.members[name] = Member(session: session, state: state, rank: try reader.read())
            }
            for _ in 0..<(try reader.readCount(eachAtLeast: 17)) {
                let session = try SessionID(from: &reader)
                group.trackers[session] = try reader.readFlag()
            }
            store(csi, group)
        }
    }
}
