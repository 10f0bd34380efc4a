internal import Basics

/// The members of a ring, and how they differ from those of the previous view.
struct MembershipView: Sendable {
    struct Entry: Sendable {
        var node: NodeList.Node
        var change: NodeChange
        /// When this daemon saw the node join, in nanoseconds since 1970.
        let joinTime: Int64
        /// The number of the view in which this daemon saw the node join.
        let initialView: UInt64

        func writeNode(to writer: inout ByteWriter) {
            writer.write(node.id.rawValue)
            writer.write(node.name)
            writer.write(node.address)
            writer.write(joinTime)
            writer.write(initialView)
        }
    }

    /// The sequence number of the ring, which is the same on all of its members.
    private let number: UInt64
    private let memberCount: Int
    /// The members in ascending order of ID, followed by the nodes that have just left.
    private(set) var entries: [Entry] = []

    init(of quorum: QuorumView, nodes: NodeList, after previous: MembershipView?, at wallTime: Int64) {
        number = quorum.ring.sequence
        memberCount = quorum.members.count
        for id in quorum.members {
            let known = previous?.member(id)
            let configured = nodes.configured.first { $0.id == id }
            // A node can stay in the ring for a while after it has been removed from corosync.conf.
            let node = configured ?? known?.node ?? NodeList.Node(id: id, name: nodes.name(of: id))
            var entry = known ?? Entry(node: node, change: .joined, joinTime: wallTime, initialView: number)
            if let known { entry.change = known.node == node ? .unchanged : .reconfigured }
            entry.node = node
            entries.append(entry)
        }
        for var entry in previous?.current.entries ?? [] where !quorum.members.contains(entry.node.id) {
            entry.change = .left
            entries.append(entry)
        }
    }

    var hasChanges: Bool { entries.contains { $0.change != .unchanged } }

    /// The members, without any changes.
    var current: MembershipView {
        var view = self
        view.entries.removeAll { $0.change == .left }
        for index in view.entries.indices { view.entries[index].change = .unchanged }
        return view
    }

    func member(_ id: NodeID) -> Entry? { entries.first { $0.node.id == id && $0.change != .left } }

    /// Returns the part of the view that a client on `node` has asked for.
    func selecting(_ flags: TrackFlags, on node: NodeID) -> MembershipView {
        var view = self
        if flags.contains(.local) { view.entries.removeAll { $0.node.id != node } }
        if flags.contains(.changesOnly) { view.entries.removeAll { $0.change == .unchanged } }
        return view
    }

    func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(UInt32(clamping: memberCount))
        writer.write(UInt32(clamping: entries.count))
        for entry in entries {
            writer.write(entry.change.rawValue)
            entry.writeNode(to: &writer)
        }
    }
}
