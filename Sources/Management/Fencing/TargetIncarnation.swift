/// A cluster member, as seen by the fencer.
package struct FencingMember: Sendable, Hashable {
    package var name: String
    /// A number that identifies the current run (incarnation) of the node's daemon. It changes at every start.
    package var incarnation: UInt64

    package init(_ name: String, incarnation: UInt64) {
        self.name = name
        self.incarnation = incarnation
    }
}

/// What a member knows about a node that is not a member.
package struct AbsentNode: Sendable, Hashable {
    package var name: String
    /// The number of the last known run (incarnation) of the node's daemon, or `nil` if the node was never seen.
    package var incarnation: UInt64?
    /// Whether the node is known to be down, because it was fenced or an administrator confirmed that it is down.
    package var hasEnded: Bool

    package init(_ name: String, incarnation: UInt64?, hasEnded: Bool) {
        self.name = name
        self.incarnation = incarnation
        self.hasEnded = hasEnded
    }
}

/// The incarnation of a node (one run of its daemon, from start to exit) that a fencing request applies to. A node that
/// has restarted since the request is not fenced.
///
/// If `incarnation` is `nil` and `isLost` is false, the request applies to any incarnation. This is used for nodes that
/// are never members (remote nodes).
package struct TargetIncarnation: Sendable, Equatable {
    /// The last known incarnation of the node's daemon, or `nil` if the node was never seen.
    package var incarnation: UInt64?
    /// Whether the node was not a member when fencing was requested. If so, fencing is no longer needed once it
    /// rejoins.
    package var isLost: Bool

    package init(incarnation: UInt64? = nil, isLost: Bool = false) {
        self.incarnation = incarnation
        self.isLost = isLost
    }

    /// Whether the node has restarted since the request.
    ///
    /// - Parameter present: The node's current incarnation, or `nil` if it is not a member.
    func hasRestarted(at present: UInt64?) -> Bool {
        present != nil && present != incarnation && (isLost || incarnation != nil)
    }

    /// Whether fencing is no longer needed, because the node has rejoined or restarted.
    func isSpared(at present: UInt64?) -> Bool { present != nil && (isLost || hasRestarted(at: present)) }
}
