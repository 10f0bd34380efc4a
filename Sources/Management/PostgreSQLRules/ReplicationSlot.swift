/// A replication slot that outlasts its session.
///
/// - Source: PostgreSQL's manual, "pg_replication_slots" and "Replication Slot Synchronization".
package struct ReplicationSlot: Sendable, Hashable {
    package enum Kind: String, Sendable {
        case physical, logical
        /// A logical slot that PostgreSQL 17 and later copy to the standbys.
        case failover
        /// A standby's copy of such a slot, which could be used after a promotion.
        case synchronized
    }

    /// What the names of the cluster's own slots begin with.
    package static let ownPrefix = "lockstep_"
    /// Dropping a slot that keeps less would free no file.
    private static let negligible: UInt64 = 64 << 20

    package let name: String
    package let kind: Kind
    package let isActive: Bool
    /// How many bytes of WAL it keeps.
    package let kept: UInt64

    package init(name: String, kind: Kind, isActive: Bool, kept: UInt64) {
        (self.name, self.kind, self.isActive, self.kept) = (name, kind, isActive, kept)
    }

    /// Returns the name of a node's slot, which may only have lowercase letters, digits and underscores.
    package static func name(of node: String) -> String {
        String((ownPrefix + node.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" }).prefix(63))
    }

    package var isOwn: Bool { name.hasPrefix(Self.ownPrefix) && kind == .physical }

    /// On a standby, whether nothing advances it.
    package var isLeftBehind: Bool { !isOwn && !isActive && kind != .synchronized }

    /// Returns whether its WAL takes more space than is left.
    package func outgrows(free: UInt64) -> Bool { kept > max(free, Self.negligible) }

    /// Returns whether a streaming standby must drop it: because the disk would fill up, or because PostgreSQL cannot
    /// synchronize a slot over the original from this node's time as the primary.
    package func isInTheWay(free: UInt64, slotsOfPrimary: [ReplicationSlot]) -> Bool {
        isLeftBehind && (outgrows(free: free) || slotsOfPrimary.contains { $0.name == name && $0.kind == .failover })
    }

    /// Returns whether the user of this slot of the primary could continue on a standby with these slots.
    package func survivesMove(to slots: [ReplicationSlot]) -> Bool {
        isOwn || slots.contains { $0.name == name && $0.kind == (kind == .physical ? .physical : .synchronized) }
    }
}
