/// The requests of the cluster membership service (CLM).
///
/// A *node* is encoded as its ID (4 bytes), name, address, the time at which it joined and the number of the view in which
/// it joined (8 bytes each). A *view* is encoded as its number (8 bytes), the number of members and the number of entries
/// (4 bytes each), and then the entries. Each entry is a ``NodeChange`` (1 byte) followed by a node.
///
/// Until the first ring has formed, `node` and `track` fail with `AISError.tryAgain`.
package enum MembershipOperation: UInt16, Sendable, CaseIterable {
    /// Describes a member. The body is its ID (4 bytes), and the reply is the node or `AISError.notExist`.
    case node = 1
    /// Reports the membership, starts tracking it, or both. The body is the ``TrackFlags`` (1 byte) and the number of
    /// entries that the client has room for (4 bytes). With `TrackFlags.current`, the reply is the view; if that number is
    /// 0, the view is sent as a callback instead. If the view does not fit, it is sent with `AISError.noSpace`, and the
    /// request has no effect.
    case track
    /// Stops tracking. The body is empty. It fails with `AISError.notExist` if the session is not tracking.
    case stopTracking

    /// The code of the service's only callback, whose body is a view. It is not droppable.
    package static let trackCallback: UInt16 = 1
}

/// The flags of a tracking request, with the values of `SA_TRACK_CURRENT` and so on.
package struct TrackFlags: OptionSet, Sendable {
    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Reports the members once.
    package static let current = TrackFlags(rawValue: 0x01)
    /// After each change, reports the members and the nodes that have left.
    package static let changes = TrackFlags(rawValue: 0x02)
    /// After each change, reports the nodes that have changed.
    package static let changesOnly = TrackFlags(rawValue: 0x04)
    /// Limits the reports to the client's own node.
    package static let local = TrackFlags(rawValue: 0x08)
    /// Also reports planned changes in advance. It has no effect, because Totem's membership changes are never planned.
    package static let steps = TrackFlags(rawValue: 0x30)

    var tracksChanges: Bool { !isDisjoint(with: [.changes, .changesOnly]) }

    var isValid: Bool {
        let isKnown = isSubset(of: [.current, .changes, .changesOnly, .local, .steps])
        return isKnown && (contains(.current) || tracksChanges) && !isSuperset(of: [.changes, .changesOnly])
    }
}

/// How a node differs from the previous view, with the numbers of `SaClmClusterChangesT`.
package enum NodeChange: UInt8, Sendable {
    case unchanged = 1
    case joined, left
    /// The node's name or address has changed.
    case reconfigured
}
