internal import Basics

/// The rank of one copy of the CIB when partitions merge. The members continue with the highest-ranked copy.
///
/// The criteria, in order:
///
/// 1. `admin_epoch`, so that an administrator can override everything else.
/// 2. The generation number (`CIBLineage`), which only a primary partition can raise.
/// 3. The CIB version, which any partition can raise.
/// 4. A copy from a running member beats one just loaded from disk, which has no status.
/// 5. The number of members that have the copy.
struct ReplicaRank: Comparable {
    var adminEpoch: UInt32
    var lineage: CIBLineage
    var version: CIBVersion
    var isFromCluster: Bool
    var holders: Int

    static func < (left: ReplicaRank, right: ReplicaRank) -> Bool {
        (left.adminEpoch, left.lineage, left.version, left.isFromCluster ? 1 : 0, left.holders)
            < (right.adminEpoch, right.lineage, right.version, right.isFromCluster ? 1 : 0, right.holders)
    }

    /// Returns the member with the highest-ranked CIB, together with its summary. The first member wins a tie.
    ///
    /// - Parameters:
    ///   - reported: Each member's summary of its CIB, in ascending member order.
    ///   - previouslySynced: The members whose CIB was already synchronized in the previous membership, rather than
    ///     just loaded from disk.
    static func best(
        of reported: [(GroupMember, ReplicaVersion)], previouslySynced: Set<GroupMember>
    ) -> (GroupMember, ReplicaVersion)? {
        var best: (copy: (GroupMember, ReplicaVersion), rank: ReplicaRank)?
        for (member, copy) in reported {
            let rank = ReplicaRank(
                adminEpoch: copy.version.adminEpoch, lineage: copy.lineage, version: copy.version,
                isFromCluster: reported.contains { previouslySynced.contains($0.0) && $0.1.isSameDocument(as: copy) },
                holders: reported.count { $0.1.isSameDocument(as: copy) })
            if let best, rank <= best.rank { continue }
            best = ((member, copy), rank)
        }
        return best?.copy
    }
}
