/// A cluster member, as seen by the fencer.
package struct FencingMember: Sendable, Hashable {
    /// What a member reports about itself.
    package struct Details: Sendable, Hashable {
        package var host: HostIdentity?
        /// Whether the daemon runs with `watchdog_fencing` or a witness.
        package var hasWatchdog: Bool
        /// Whether the daemon has announced its departure, and so runs no more actions.
        package var isDeparting: Bool

        /// What must be assumed of a member that has reported nothing.
        package static let unknown = Details(host: nil, hasWatchdog: true)

        package init(host: HostIdentity?, hasWatchdog: Bool, isDeparting: Bool = false) {
            self.host = host
            self.hasWatchdog = hasWatchdog
            self.isDeparting = isDeparting
        }
    }

    package var name: String
    /// A number that identifies the current run (incarnation) of the node's daemon. It changes at every start.
    package var incarnation: UInt64
    package var details: Details

    package init(_ name: String, incarnation: UInt64, details: Details = .unknown) {
        self.name = name
        self.incarnation = incarnation
        self.details = details
    }
}

/// The incarnation of a node (one run of its daemon, from start to exit) that a fencing request applies to. A node that
/// has rejoined since the request is not fenced: see ``Holdings/membersChanged(_:)`` for why that is safe.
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
