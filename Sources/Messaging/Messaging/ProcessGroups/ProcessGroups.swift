internal import Basics

/// Closed process groups (CPG): tracks which processes are in which group, identically on every node.
///
/// The ring orders joins, leaves and messages, so all nodes apply them in the same way. When a new ring forms, every
/// node sends a list of its processes. The processes of departed nodes are then removed (reason `nodeDown`), and newly
/// listed processes are added (reason `nodeUp`). All nodes make these changes at the same point in the message order,
/// once all lists have been delivered.
///
/// - Source: cpg_overview(3); corosync's cpg.c for messages, reasons and the order of changes.
/// - Deviation: processes that are missing from their node's list are reported together with those of the departed
///   nodes, before the added ones. Messages are delivered only if the sending *process* is a member, not just its node.
struct ProcessGroups: Sendable {
    enum Effect: Equatable {
        case multicast(CPGMessage)
        /// Multicasts a batch of messages from a process to its group.
        case multicastBatch(GroupName, processID: UInt32, ByteStrings)
        case deliver(processID: UInt32, MessagingEvent)
        case deliverMessages(processIDs: [UInt32], GroupDelivery)
        case deliverFragment(processID: UInt32, GroupMessageFragment)
        /// One of Pacemaker's process groups changed, so the list in `pacemakerNodes` may be different.
        case pacemakerGroupChanged
        case report(MessagingReport)
    }

    private enum ClientState { case joining, joined, leaving }

    private struct ClientGroup {
        var processID: UInt32
        var group: GroupName
        var state: ClientState
    }

    private let localNode: NodeID
    private var ring: RingID
    /// The sorted members of each group.
    private var groups: [GroupName: [GroupMember]] = [:]
    /// One entry for each local process and each group that it has joined or is joining, oldest first.
    private var clients: [ClientGroup] = []
    private var lists: [(sender: NodeID, entries: [CPGMessage.Entry])] = []
    private var synchronizedMembers: [NodeID] = []
    private var members: [NodeID] = []
    private var leftNodes: [NodeID] = []

    init(localNode: NodeID, ring: RingID) {
        self.localNode = localNode
        self.ring = ring
    }

    /// Returns the current members of a group, sorted.
    func members(of group: GroupName) -> [GroupMember] { groups[group] ?? [] }

    /// The sorted nodes that have a process in one of Pacemaker's groups.
    var pacemakerNodes: [NodeID] { Set(GroupName.pacemaker.flatMap(members(of:)).map(\.node)).sorted() }

    /// The names of all non-empty groups, sorted bytewise.
    var names: [GroupName] { groups.keys.sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) } }
}

// Requests from local processes.
extension ProcessGroups {
    mutating func join(_ group: GroupName, processID: UInt32) -> [Effect] {
        guard index(of: group, processID) == nil else {
            return [.report(.init(.warning, "process \(processID) tried to join group \(group) twice"))]
        }
        clients.append(ClientGroup(processID: processID, group: group, state: .joining))
        return [.multicast(.join(group, processID: processID, reason: GroupChangeReason.joined.rawValue))]
    }

    mutating func leave(_ group: GroupName, processID: UInt32) -> [Effect] {
        guard let index = index(of: group, processID), clients[index].state != .leaving else {
            return [.report(.init(.warning, "process \(processID) tried to leave group \(group) but is not a member"))]
        }
        clients[index].state = .leaving
        return [.multicast(.leave(group, processID: processID, reason: GroupChangeReason.left.rawValue))]
    }

    mutating func multicast(_ payloads: ByteStrings, to group: GroupName, processID: UInt32) -> [Effect] {
        guard let index = index(of: group, processID), clients[index].state != .leaving else {
            return [.report(.init(.warning, "dropped a message from process \(processID): not a member of \(group)"))]
        }
        if payloads.ranges.allSatisfy({ $0.count <= MessageLimits.payload }) {
            return [.multicastBatch(group, processID: processID, payloads)]
        }
        return payloads.map { payload in
            if payload.count <= MessageLimits.payload {
                return .multicastBatch(group, processID: processID, ByteStrings(payload))
            }
            return .report(
                .init(
                    .error,
                    "dropped a message from process \(processID) to \(group): \(payload.count) bytes is over the limit of "
                        + "\(MessageLimits.payload)"))
        }
    }

    /// Removes a local process that disconnected without leaving its groups.
    mutating func disconnect(processID: UInt32) -> [Effect] {
        let reason = GroupChangeReason.processDown.rawValue
        let effects = clients.filter { $0.processID == processID && $0.state != .leaving }
            .map { Effect.multicast(.leave($0.group, processID: processID, reason: reason)) }
        clients.removeAll { $0.processID == processID }
        return effects
    }

    /// Handles a request from a local process.
    mutating func answer(_ request: GroupRequest) -> [Effect] {
        switch request {
        case .join(let group, let processID): return join(group, processID: processID)
        case .leave(let group, let processID): return leave(group, processID: processID)
        case .ended(let group, let processID):
            guard let index = index(of: group, processID) else { return [] }
            let wasLeaving = clients[index].state == .leaving
            clients.remove(at: index)
            let reason = GroupChangeReason.processDown.rawValue
            return wasLeaving ? [] : [.multicast(.leave(group, processID: processID, reason: reason))]
        case .multicast(let group, let processID, let payloads):
            return multicast(payloads, to: group, processID: processID)
        case .multicastFragment(let group, let processID, let place, let messageSize, let payload):
            guard let index = index(of: group, processID), clients[index].state != .leaving else { return [] }
            return [
                .multicast(
                    .partialMulticast(
                        .init(
                            group: group, processID: processID, place: place, messageSize: messageSize,
                            payload: payload)))
            ]
        }
    }

    private func index(of group: GroupName, _ processID: UInt32) -> Int? {
        clients.firstIndex { $0.processID == processID && $0.group == group }
    }
}

// Messages delivered by the ring, in agreed order.
extension ProcessGroups {
    mutating func delivered(_ message: CPGMessage, sender: NodeID) -> [Effect] {
        switch message {
        case .join(let group, let processID, let reason):
            let member = GroupMember(node: sender, processID: processID)
            return insert(member, into: group) ? notify(group, joined: [change(member, reason, or: .joined)]) : []
        case .leave(let group, let processID, let reason):
            let member = GroupMember(node: sender, processID: processID)
            guard remove(member, from: group) else { return [] }
            let effects = notify(group, left: [change(member, reason, or: .left)])
            if sender == localNode { clients.removeAll { $0.processID == processID && $0.group == group } }
            return effects
        case .joinList(let entries):
            lists.append((sender, entries))
            return []
        case .multicast(let group, let processID, let payload):
            return deliver(payload, to: group, from: GroupMember(node: sender, processID: processID))
        case .downList: return []
        case .partialMulticast(let piece):
            return deliver(piece, from: GroupMember(node: sender, processID: piece.processID))
        }
    }

    private func deliver(_ piece: CPGMessage.Piece, from sender: GroupMember) -> [Effect] {
        guard groups[piece.group]?.contains(sender) == true else { return [] }
        let delivered = GroupMessageFragment(
            group: piece.group, sender: sender, place: piece.place, messageSize: piece.messageSize,
            payload: piece.payload)
        return clients.filter { $0.group == piece.group && $0.state != .joining }
            .map { .deliverFragment(processID: $0.processID, delivered) }
    }

    private func deliver(
        _ payload: ArraySlice<UInt8>, to group: GroupName, from sender: GroupMember
    ) -> [Effect] {
        guard groups[group]?.contains(sender) == true else {
            // The message was sent in an older configuration, before this node knew that the sender was in the group.
            return [.report(.init(.debug, "dropped a message from \(sender): not yet a member of \(group)"))]
        }
        var receivers: [UInt32] = []
        for client in clients where client.group == group && client.state != .joining {
            receivers.append(client.processID)
        }
        if receivers.isEmpty { return [] }
        return [
            .deliverMessages(
                processIDs: receivers, GroupDelivery(group: group, sender: sender, payloads: ByteStrings(payload)))
        ]
    }
}

// The synchronization of a new ring.
extension ProcessGroups {
    mutating func synchronizationBegan(ring: RingID, members: [NodeID], together: [NodeID]) {
        self.ring = ring
        self.members = members
        leftNodes = synchronizedMembers.filter { !together.contains($0) }
        lists = []
    }

    mutating func sendState() -> [Effect] {
        let own = groups.flatMap { group, members in
            members.filter { $0.node == localNode }
                .map { CPGMessage.Entry(group: group, processID: $0.processID) }
        }
        let ordered = own.sorted { ($0.processID, $0.group.description) < ($1.processID, $1.group.description) }
        return [
            .multicast(.downList(oldMemberCount: UInt32(clamping: synchronizedMembers.count), left: leftNodes)),
            .multicast(.joinList(ordered)),
        ]
    }

    mutating func synchronizationAborted() { lists = [] }

    mutating func activate() -> [Effect] {
        synchronizedMembers = members
        var listed: [GroupName: Set<GroupMember>] = [:]
        for (sender, entries) in lists where sender != localNode {
            for entry in entries {
                listed[entry.group, default: []].insert(GroupMember(node: sender, processID: entry.processID))
            }
        }
        lists = []
        let names = Set(groups.keys).union(listed.keys).sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
        var effects: [Effect] = []
        for name in names {
            effects += removeLost(from: name, listed: listed[name] ?? [])
            effects += addListed(listed[name] ?? [], to: name)
        }
        return effects
    }

    private mutating func removeLost(from group: GroupName, listed: Set<GroupMember>) -> [Effect] {
        var left: [GroupMembershipChange] = []
        for member in groups[group] ?? [] where member.node != localNode {
            if leftNodes.contains(member.node) || !members.contains(member.node) {
                left.append(GroupMembershipChange(member, .nodeDown))
            } else if !listed.contains(member) {
                left.append(GroupMembershipChange(member, .processDown))
            }
        }
        for change in left { _ = remove(change.member, from: group) }
        return left.isEmpty ? [] : notify(group, left: left)
    }

    private mutating func addListed(_ listed: Set<GroupMember>, to group: GroupName) -> [Effect] {
        let joined = listed.sorted().filter { insert($0, into: group) }
        return joined.isEmpty ? [] : notify(group, joined: joined.map { GroupMembershipChange($0, .nodeUp) })
    }
}

extension ProcessGroups {
    /// Returns the effects that notify the local members of `group` that processes have joined or left. A local process
    /// in `joined` becomes a full member first, so it is notified too.
    private mutating func notify(
        _ group: GroupName, joined: [GroupMembershipChange] = [], left: [GroupMembershipChange] = []
    ) -> [Effect] {
        for change in joined where change.member.node == localNode {
            if let index = index(of: group, change.member.processID), clients[index].state == .joining {
                clients[index].state = .joined
            }
        }
        let configuration = GroupConfiguration(
            group: group, ring: ring, members: groups[group] ?? [], joined: joined, left: left)
        let deliveries: [Effect] = clients.filter { $0.group == group && $0.state != .joining }
            .map { .deliver(processID: $0.processID, .groupChanged(configuration)) }
        return GroupName.pacemaker.contains(group) ? deliveries + [.pacemakerGroupChanged] : deliveries
    }

    private func change(_ member: GroupMember, _ reason: UInt32, or other: GroupChangeReason) -> GroupMembershipChange {
        GroupMembershipChange(member, GroupChangeReason(rawValue: reason) ?? other)
    }

    /// Adds a member. Returns false if it was already in the group.
    private mutating func insert(_ member: GroupMember, into group: GroupName) -> Bool {
        var members = groups[group] ?? []
        let place = members.firstIndex { $0 >= member } ?? members.count
        if place < members.count, members[place] == member { return false }
        members.insert(member, at: place)
        groups[group] = members
        return true
    }

    /// Removes a member. Returns false if it was not in the group.
    private mutating func remove(_ member: GroupMember, from group: GroupName) -> Bool {
        guard let place = groups[group]?.firstIndex(of: member) else { return false }
        groups[group]?.remove(at: place)
        if groups[group]?.isEmpty == true { groups[group] = nil }
        return true
    }
}
