internal import Basics
internal import CCorosync
internal import Glibc

/// The libcpg and libquorum connections to a corosync daemon. This type does no ordering and keeps no protocol state.
///
/// It must be used from a single thread. Every call blocks until corosync responds.
final class CorosyncConnection {
    /// The result of a request. A `busy` request can be retried.
    enum Answer { case done, busy }

    /// Collects the events that the library callbacks report while `dispatch` runs.
    private final class Inbox {
        var notices: [CorosyncNotice] = []
    }

    /// The descriptors that become readable when the libraries have events, and the local node ID that corosync
    /// reports.
    struct Descriptors {
        var groups: Int32 = -1
        var quorum: Int32 = -1
        var localNode = NodeID(0)
    }

    /// The reason why libcpg and libquorum could not be loaded; `nil` if they were loaded. They are loaded when this
    /// property is first read.
    static let loadFailure = lockstep_load_corosync().map { reason in
        CorosyncFailure(
            "messaging: corosync requires Corosync's client libraries (packages libcpg4 and libquorum5): "
                + String(cString: reason))
    }

    private let inbox = Inbox()
    private let groups: cpg_handle_t
    private let quorum: quorum_handle_t
    /// Whether corosync has a quorum provider.
    let hasQuorum: Bool

    /// Connects to corosync's CPG and quorum services.
    init() throws(CorosyncFailure) {
        if let failure = Self.loadFailure { throw failure }
        let context = Unmanaged.passUnretained(inbox).toOpaque()
        groups = try Self.openGroups(context)
        var kind: UInt32 = 0
        do throws(CorosyncFailure) {
            (quorum, kind) = try Self.openQuorum(context)
        } catch {
            _ = cpg_finalize(groups)
            throw error
        }
        hasQuorum = kind == UInt32(QUORUM_SET)
    }

    /// Fetches the descriptors and the local node ID, and starts tracking quorum. Call `close` if this fails.
    func begin() throws(CorosyncFailure) -> Descriptors {
        var descriptors = Descriptors()
        try Self.check("cpg_fd_get", cpg_fd_get(groups, &descriptors.groups))
        try Self.check("quorum_fd_get", quorum_fd_get(quorum, &descriptors.quorum))
        var local: UInt32 = 0
        try Self.check("cpg_local_get", cpg_local_get(groups, &local))
        descriptors.localNode = NodeID(local)
        if hasQuorum {
            let flags = UInt32(CS_TRACK_CURRENT | CS_TRACK_CHANGES)
            try Self.check("quorum_trackstart", quorum_trackstart(quorum, flags))
        }
        return descriptors
    }

    func close() {
        _ = cpg_finalize(groups)
        _ = quorum_finalize(quorum)
    }

    /// Returns the pending events of both libraries, preserving each library's order.
    func dispatch() throws(CorosyncFailure) -> [CorosyncNotice] {
        try Self.check("cpg_dispatch", cpg_dispatch(groups, CS_DISPATCH_ALL), allowsBusy: true)
        try Self.check("quorum_dispatch", quorum_dispatch(quorum, CS_DISPATCH_ALL), allowsBusy: true)
        defer { inbox.notices.removeAll(keepingCapacity: true) }
        return inbox.notices
    }

    /// Returns the nodes on which some process has joined `group`, or `nil` if corosync is busy. The calling process
    /// need not have joined the group.
    func nodes(in group: GroupName) throws(CorosyncFailure) -> [NodeID]? {
        var name = group.corosyncName
        var members = [cpg_address](repeating: cpg_address(), count: Int(CPG_MEMBERS_MAX))
        var count = Int32(members.count)
        let status = cpg_membership_get(groups, &name, &members, &count)
        if try Self.answer("cpg_membership_get", status) == .busy { return nil }
        return members.prefix(Int(max(count, 0))).map(\.member.node)
    }

    func join(_ group: GroupName) throws(CorosyncFailure) -> Answer {
        var name = group.corosyncName
        return try Self.answer("cpg_join", cpg_join(groups, &name))
    }

    func leave(_ group: GroupName) throws(CorosyncFailure) -> Answer {
        var name = group.corosyncName
        return try Self.answer("cpg_leave", cpg_leave(groups, &name))
    }

    func multicast(_ payload: inout [UInt8]) throws(CorosyncFailure) -> Answer {
        let groups = groups
        let status = payload.withUnsafeMutableBytes { bytes in
            var part = iovec(iov_base: bytes.baseAddress, iov_len: bytes.count)
            return cpg_mcast_joined(groups, CPG_TYPE_AGREED, &part, 1)
        }
        return try Self.answer("cpg_mcast_joined", status)
    }

    private static func answer(_ function: String, _ status: cs_error_t) throws(CorosyncFailure) -> Answer {
        if status == CS_ERR_TRY_AGAIN { return .busy }
        try check(function, status)
        return .done
    }

    private static func check(
        _ function: String, _ status: cs_error_t, allowsBusy: Bool = false
    ) throws(CorosyncFailure) {
        if status == CS_OK || allowsBusy && status == CS_ERR_TRY_AGAIN { return }
        throw CorosyncFailure(function, UInt32(status.rawValue))
    }
}

// The callbacks. The context of a handle is the connection's inbox, which lives as long as the handle.
extension CorosyncConnection {
    private static func openGroups(_ context: UnsafeMutableRawPointer) throws(CorosyncFailure) -> cpg_handle_t {
        var data = cpg_model_v1_data_t()
        data.model = CPG_MODEL_V1
        data.flags = UInt32(CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF)
        data.cpg_deliver_fn = { handle, _, node, process, bytes, count in
            let payload = UnsafeRawBufferPointer(start: bytes, count: bytes == nil ? 0 : count)
            CorosyncConnection.inbox(ofGroups: handle)?.notices.append(
                .delivered(GroupMember(node: NodeID(node), processID: process), Array(payload)))
        }
        data.cpg_confchg_fn = { handle, _, members, memberCount, left, leftCount, joined, joinedCount in
            CorosyncConnection.inbox(ofGroups: handle)?.notices.append(
                .groupChanged(
                    members: CorosyncConnection.addresses(members, memberCount).map(\.member),
                    joined: CorosyncConnection.addresses(joined, joinedCount).map(\.change),
                    left: CorosyncConnection.addresses(left, leftCount).map(\.change)))
        }
        data.cpg_totem_confchg_fn = { handle, ring, count, members in
            let ring = RingID(representative: NodeID(ring.nodeid), sequence: ring.seq)
            let nodes = UnsafeBufferPointer(start: members, count: members == nil ? 0 : Int(count)).map { NodeID($0) }
            CorosyncConnection.inbox(ofGroups: handle)?.notices.append(.ringEntered(ring, members: nodes))
        }
        var handle: cpg_handle_t = 0
        let status = withUnsafeMutablePointer(to: &data) { pointer in
            pointer.withMemoryRebound(to: cpg_model_data_t.self, capacity: 1) {
                cpg_model_initialize(&handle, CPG_MODEL_V1, $0, context)
            }
        }
        try check("cpg_model_initialize", status)
        return handle
    }

    private static func openQuorum(_ context: UnsafeMutableRawPointer) throws(CorosyncFailure) -> (
        quorum_handle_t, kind: UInt32
    ) {
        var data = quorum_model_v1_data_t()
        data.model = QUORUM_MODEL_V1
        data.quorum_notify_fn = { handle, isQuorate, ring, count, members in
            let ring = RingID(representative: NodeID(ring.nodeid), sequence: ring.seq)
            let nodes = UnsafeBufferPointer(start: members, count: members == nil ? 0 : Int(count)).map { NodeID($0) }
            CorosyncConnection.inbox(ofQuorum: handle)?.notices.append(
                .quorumDecided(isQuorate: isQuorate != 0, ring, members: nodes))
        }
        data.nodelist_notify_fn = { _, _, _, _, _, _, _, _ in }
        var handle: quorum_handle_t = 0
        var kind: UInt32 = 0
        let status = withUnsafeMutablePointer(to: &data) { pointer in
            pointer.withMemoryRebound(to: quorum_model_data_t.self, capacity: 1) {
                quorum_model_initialize(&handle, QUORUM_MODEL_V1, $0, &kind, context)
            }
        }
        try check("quorum_model_initialize", status)
        return (handle, kind)
    }

    private static func inbox(ofGroups handle: cpg_handle_t) -> Inbox? {
        var context: UnsafeMutableRawPointer?
        guard cpg_context_get(handle, &context) == CS_OK, let context else { return nil }
        return Unmanaged<Inbox>.fromOpaque(context).takeUnretainedValue()
    }

    private static func inbox(ofQuorum handle: quorum_handle_t) -> Inbox? {
        var context: UnsafeRawPointer?
        guard quorum_context_get(handle, &context) == CS_OK, let context else { return nil }
        return Unmanaged<Inbox>.fromOpaque(context).takeUnretainedValue()
    }

    private static func addresses(
        _ start: UnsafePointer<cpg_address>?, _ count: Int
    ) -> UnsafeBufferPointer<cpg_address> {
        UnsafeBufferPointer(start: start, count: start == nil ? 0 : count)
    }
}

extension cpg_address {
    fileprivate var member: GroupMember { GroupMember(node: NodeID(nodeid), processID: pid) }

    /// This entry as a group membership change. An unknown reason code is treated as `processDown`, the least severe
    /// reason.
    fileprivate var change: GroupMembershipChange {
        GroupMembershipChange(member, GroupChangeReason(rawValue: reason) ?? .processDown)
    }
}

extension GroupName {
    fileprivate var corosyncName: cpg_name {
        var name = cpg_name()
        name.length = UInt32(bytes.count)
        withUnsafeMutableBytes(of: &name.value) { $0.copyBytes(from: bytes) }
        return name
    }
}
