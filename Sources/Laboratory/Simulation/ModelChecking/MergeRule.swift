internal import Basics
internal import CIB

/// The CIB replication rules that a `MergeModel` checks. They can be the current rules, or earlier rules that are known
/// to lose acknowledged changes.
struct MergeRule: Sendable {
    /// A function that decides whether a partition is primary, meaning that it may act for the cluster and acknowledge
    /// changes as durable. Its arguments are:
    ///
    /// - `members`: the nodes whose resource managers are in the partition.
    /// - `withIntactDisks`: the members whose disks have not been replaced.
    /// - `ring`: the nodes in the Totem ring.
    /// - `isInstalledOnIt`: whether the membership was formed in this ring and not in an earlier one.
    /// - `isQuorate`: whether the ring has quorum.
    /// - `othersAreDown`: whether all other nodes are known to be off.
    typealias Primacy =
        @Sendable (
            _ members: NodeSet, _ withIntactDisks: NodeSet, _ ring: NodeSet, _ isInstalledOnIt: Bool, _ isQuorate: Bool,
            _ othersAreDown: Bool
        ) -> Bool

    /// A lookup table with the result of the `Primacy` function for every combination of arguments. The index is the
    /// arguments packed into one integer.
    private let table: [Bool]
    /// Whether a partition that may act for the cluster gives its CIB a new lineage number (the generation number that
    /// decides which CIB wins in a merge).
    let raisesLineage: Bool
    /// Whether the members start using a new lineage number (CIB generation number) only after all of them have written
    /// it to disk.
    let waitsForDisks: Bool
    /// Whether a node in a two-node cluster may run alone only after it has compared its CIB with its peer's. If
    /// `false`, it is enough that the two nodes have been in the same ring.
    let waitsForComparison: Bool
    /// Whether these rules care if the resource managers' membership was formed in the current Totem ring or in an
    /// earlier one. If not, the model ignores that distinction.
    let dependsOnInstallRing: Bool
    /// An additional condition for acknowledging a change as durable, given the members of a primary partition and the
    /// nodes in its Totem ring.
    let promises: @Sendable (_ members: NodeSet, _ ring: NodeSet) -> Bool

    init(
        nodeCount: Int, raisesLineage: Bool = true, waitsForDisks: Bool = true, waitsForComparison: Bool = true,
        dependsOnInstallRing: Bool = false, promises: @escaping @Sendable (NodeSet, NodeSet) -> Bool = { _, _ in true },
        isPrimary: Primacy
    ) {
        self.promises = promises
        self.waitsForComparison = waitsForComparison
        self.raisesLineage = raisesLineage
        self.waitsForDisks = waitsForDisks
        self.dependsOnInstallRing = dependsOnInstallRing
        table = (0..<4096).map { (number: Int) -> Bool in
            func nodes(_ shift: Int) -> NodeSet { NodeSet(UInt8(truncatingIfNeeded: number >> shift) & 7) }
            func flag(_ bit: Int) -> Bool { number & bit != 0 }
            return isPrimary(nodes(0), nodes(9), nodes(3), flag(64), flag(128), flag(256))
        }
    }

    func isPrimary(
        _ members: NodeSet, withIntactDisks: NodeSet, on ring: NodeSet, isInstalledOnIt: Bool, isQuorate: Bool,
        othersAreDown: Bool
    ) -> Bool {
        let flags = (isInstalledOnIt ? 64 : 0) | (isQuorate ? 128 : 0) | (othersAreDown ? 256 : 0)
        return table[Int(members.bits) | Int(ring.bits) << 3 | flags | Int(withIntactDisks.bits) << 9]
    }

    /// Returns the current rules, as implemented by `CIBReplica` and `InitialSync`. Setting a flag to `false`
    /// disables one safeguard:
    ///
    /// - Parameters:
    ///   - waitsForDisks: A new lineage number (CIB generation number) is used only once all members have it on disk.
    ///   - waitsForComparison: One of two nodes runs alone only after it has compared its CIB with its peer's.
    ///   - discountsNewDisks: Nodes whose disks were replaced do not count towards a majority.
    static func present(
        nodeCount: Int, waitsForDisks: Bool = true, waitsForComparison: Bool = true, discountsNewDisks: Bool = true
    ) -> MergeRule {
        MergeRule(nodeCount: nodeCount, waitsForDisks: waitsForDisks, waitsForComparison: waitsForComparison) {
            members, withIntactDisks, ring, _, isQuorate, othersAreDown in
            let view = QuorumView(
                isQuorate: isQuorate, ring: RingID(representative: NodeID(1), sequence: 1), members: ring.ids,
                votes: ring.count, expectedVotes: nodeCount, quorum: nodeCount == 2 ? 1 : nodeCount / 2 + 1)
            return PrimaryMembership(
                nodes: members.ids, intactDiskCount: discountsNewDisks ? withIntactDisks.count : members.count,
                view: view,
                othersAreDown: othersAreDown
            ).isPrimary
        }
    }

    /// Returns the rules for two nodes with a quorum device.
    ///
    /// - Parameter asksForOthers: If `false`, a safeguard is disabled: any partition that may act for the cluster may
    ///   then also acknowledge changes as durable.
    static func withDevice(asksForOthers: Bool = true) -> MergeRule {
        @Sendable func membership(_ members: NodeSet, _ withIntactDisks: NodeSet, _ ring: NodeSet, _ isQuorate: Bool)
            -> PrimaryMembership
        {
            let deviceVotes = isQuorate ? 1 : 0
            var view = QuorumView(
                isQuorate: isQuorate, ring: RingID(representative: NodeID(1), sequence: 1), members: ring.ids,
                votes: ring.count + deviceVotes, expectedVotes: 3, quorum: 2)
            (view.deviceVotes, view.expectedDeviceVotes) = (deviceVotes, 1)
            return PrimaryMembership(
                nodes: members.ids, intactDiskCount: withIntactDisks.count, view: view, othersAreDown: false)
        }
        return MergeRule(
            nodeCount: 2,
            promises: { members, ring in !asksForOthers || membership(members, members, ring, true).isDurable },
            isPrimary: { members, withIntactDisks, ring, _, isQuorate, _ in
                membership(members, withIntactDisks, ring, isQuorate).isPrimary
            })
    }

    /// Returns an earlier, faulty version of the rules. Under them, a stopped third node or a fenced peer could return
    /// with an older CIB and overwrite acknowledged changes. They differ from the current rules in two ways:
    ///
    /// - Any quorate membership could acknowledge changes if it included every node of the ring in which it was formed.
    /// - Two-node clusters did not use lineage numbers (CIB generation numbers).
    static func former(nodeCount: Int) -> MergeRule {
        MergeRule(nodeCount: nodeCount, raisesLineage: nodeCount > 2, dependsOnInstallRing: true) {
            members, _, ring, isInstalledOnIt, isQuorate, _ in
            isQuorate && isInstalledOnIt && ring.isSubset(of: members)
        }
    }
}

/// A set of up to three nodes, numbered from 0.
struct NodeSet: Hashable, Sendable, CustomStringConvertible {
    var bits: UInt8

    init(_ bits: UInt8) { self.bits = bits }
    init(node: Int) { bits = 1 << UInt8(node) }

    static let none = NodeSet(0)
    static func all(_ count: Int) -> NodeSet { NodeSet(UInt8(1 << count) - 1) }

    var count: Int { bits.nonzeroBitCount }
    var ids: [NodeID] { (0..<3).filter(contains).map { NodeID(UInt32($0 + 1)) } }
    var description: String { ids.map { "n\($0)" }.joined(separator: " and ") }
    func contains(_ node: Int) -> Bool { bits >> UInt8(node) & 1 == 1 }
    func isSubset(of other: NodeSet) -> Bool { bits & ~other.bits == 0 }
    func union(_ other: NodeSet) -> NodeSet { NodeSet(bits | other.bits) }
    func subtracting(_ other: NodeSet) -> NodeSet { NodeSet(bits & ~other.bits) }
}
