package import Basics
package import JSONText

/// The cluster membership service (CLM). It reports the members of this node's Totem ring, with or without quorum.
package struct MembershipService: LocalService {
    package static let kind = ServiceKind.membership

    private var nodes = NodeList(clusterName: "", configured: [])
    /// The latest view; `nil` before the first ring has formed.
    private var view: MembershipView?
    private var trackers: [SessionID: TrackFlags] = [:]

    package init() {}

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        var reader = request.reader
        switch MembershipOperation(rawValue: request.operation) {
        case .node:
            let id = NodeID(try reader.read())
            guard let view else { throw AISError.tryAgain }
            guard let member = view.member(id) else { throw AISError.notExist }
            context.reply(to: request.caller, member.writeNode)
        case .track:
            let flags = TrackFlags(rawValue: try reader.read())
            try track(flags, capacity: reader.read(), for: request.caller, in: &context)
        case .stopTracking:
            guard trackers.removeValue(forKey: request.session) != nil else { throw AISError.notExist }
            context.reply(to: request.caller)
        case nil: throw AISError.notSupported
        }
    }

    private mutating func track(
        _ flags: TrackFlags, capacity: UInt32, for caller: ClientKey, in context: inout ServiceContext
    ) throws(AISError) {
        guard flags.isValid else { throw .badFlags }
        guard let members = view?.current.selecting(flags.intersection(.local), on: caller.session.node) else {
            throw .tryAgain
        }
        if !flags.contains(.current) {
            context.reply(to: caller)
        } else if capacity == 0 {
            context.notify(caller.session, code: MembershipOperation.trackCallback, members.write)
            context.reply(to: caller)
        } else if members.entries.count <= capacity {
            context.reply(to: caller, members.write)
        } else {
            return context.reply(to: caller, error: .noSpace, members.write)
        }
        if flags.tracksChanges { trackers[caller.session] = flags }
    }

    package mutating func membershipChanged(_ membership: NodeList, in context: inout ServiceContext) {
        nodes = membership
        guard let quorum = membership.quorum else { return }
        let next = MembershipView(of: quorum, nodes: membership, after: view, at: context.wallTime)
        view = next
        for (session, flags) in trackers.sorted(by: { $0.key < $1.key }) {
            let selection = next.selecting(flags, on: session.node)
            if selection.hasChanges {
                context.notify(session, code: MembershipOperation.trackCallback, selection.write)
            }
        }
    }

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        for session in sessions { trackers[session] = nil }
    }

    package var nextDeadline: Instant? { nil }

    package mutating func expire(in context: inout ServiceContext) {}

    /// Lists the configured nodes, and any members that are not configured.
    package func report(nodeName: (NodeID) -> String) -> JSON {
        let members = view?.current.entries.map(\.node) ?? []
        let absent = nodes.configured.filter { !members.contains($0) }
        let rows = (members + absent).sorted { $0.id < $1.id }.map { node in
            JSON.object([
                "id": .integer(Int64(node.id.rawValue)), "name": .string(node.name), "address": .string(node.address),
                "member": .bool(members.contains(node)),
            ])
        }
        return .object([
            "view": .integer(Int64(clamping: nodes.quorum?.ring.sequence ?? 0)),
            "quorate": .bool(nodes.quorum?.isQuorate ?? false), "nodes": .array(rows),
            "trackers": .integer(Int64(trackers.count)),
        ])
    }
}
