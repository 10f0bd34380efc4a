internal import ClusterTypes

/// The ranking of CIB copies when partitions merge. The members continue with the highest-ranked copy.
///
/// `admin_epoch` is compared first, so that an administrator can override everything else. The lineage is next. The
/// version, which any partition can raise, only decides between copies of the same lineage. For equal versions, a copy
/// from a running member beats one just loaded from disk, which has no status. Finally, the copy held by more members
/// wins.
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

    /// Returns the best of the reported copies, which must be in ascending member order. The first wins a tie.
    ///
    /// - Parameter experienced: The members that were already in a group before this membership.
    static func best(
        of reported: [(GroupMember, ReplicaVersion)], experienced: Set<GroupMember>
    ) -> (GroupMember, ReplicaVersion)? {
        var best: (copy: (GroupMember, ReplicaVersion), rank: ReplicaRank)?
        for (member, copy) in reported {
            let rank = ReplicaRank(
                adminEpoch: copy.version.adminEpoch, lineage: copy.lineage, version: copy.version,
                isFromCluster: reported.contains { experienced.contains($0.0) && $0.1.isSameDocument(as: copy) },
                holders: reported.count { $0.1.isSameDocument(as: copy) })
            if let best, rank <= best.rank { continue }
            best = ((member, copy), rank)
        }
        return best?.copy
    }
}
