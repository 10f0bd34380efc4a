internal import CIB
internal import ClusterTypes

/// The replication rules that a `MergeModel` checks: either the current ones, or earlier ones that lost acknowledged
/// changes.
struct MergeRule: Sendable {
    /// Decides whether a membership is primary, which allows it to acknowledge changes as durable.
    ///
    /// The parameters are the nodes in the membership, those of them whose disks were not replaced, the nodes in the
    /// ring, whether the membership was installed on this ring, whether it is quorate, and whether all other nodes are
    /// known to be off.
    typealias Primacy =
        @Sendable (
            _ members: NodeSet, _ remembering: NodeSet, _ ring: NodeSet, _ isInstalledOnIt: Bool, _ isQuorate: Bool,
            _ othersAreOff: Bool
        ) -> Bool

    /// The precomputed results of `Primacy`, indexed by its arguments packed into one integer.
    private let table: [Bool]
    /// Whether a primary membership gives its copy a new lineage.
    let raisesLineage: Bool
    /// Whether members adopt a lineage only after all of them have its number on disk.
    let waitsForDisks: Bool
    /// Whether a node in a two-node cluster must have compared copies with its peer before it runs alone. Otherwise,
    /// having shared a ring is enough.
    let waitsForComparison: Bool
    /// Whether the rule depends on the ring on which a membership was installed.
    let dependsOnInstallRing: Bool
    /// Decides whether a primary membership on this ring may acknowledge changes as durable.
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
        _ members: NodeSet, remembering: NodeSet, on ring: NodeSet, isInstalledOnIt: Bool, isQuorate: Bool,
        othersAreOff: Bool
    ) -> Bool {
        let flags = (isInstalledOnIt ? 64 : 0) | (isQuorate ? 128 : 0) | (othersAreOff ? 256 : 0)
        return table[Int(members.bits) | Int(ring.bits) << 3 | flags | Int(remembering.bits) << 9]
    }

    /// Returns the rules that `CIBReplica` and `InitialSyncGate` implement. The flags disable individual safeguards:
    /// waiting for disks, waiting for the comparison of copies, and discounting nodes with new disks.
    static func present(
        nodeCount: Int, waitsForDisks: Bool = true, waitsForComparison: Bool = true, discountsNewDisks: Bool = true
    ) -> MergeRule {
        MergeRule(nodeCount: nodeCount, waitsForDisks: waitsForDisks, waitsForComparison: waitsForComparison) {
            members, remembering, ring, _, isQuorate, othersAreOff in
            let view = QuorumView(
                isQuorate: isQuorate, ring: RingID(representative: NodeID(1), sequence: 1), members: ring.ids,
                votes: ring.count, expectedVotes: nodeCount, quorum: nodeCount == 2 ? 1 : nodeCount / 2 + 1)
            return PrimaryMembership(
                nodes: members.ids, remembering: discountsNewDisks ? remembering.count : members.count, view: view,
                othersAreOff: othersAreOff
            ).isPrimary
        }
    }

    /// Returns the rules for two nodes with a quorum device. If `asksForOthers` is `false`, every primary membership
    /// may acknowledge changes as durable.
    static func withDevice(asksForOthers: Bool = true) -> MergeRule {
        @Sendable func membership(_ members: NodeSet, _ remembering: NodeSet, _ ring: NodeSet, _ isQuorate: Bool)
            -> PrimaryMembership
        {
            let deviceVotes = isQuorate ? 1 : 0
            var view = QuorumView(
                isQuorate: isQuorate, ring: RingID(representative: NodeID(1), sequence: 1), members: ring.ids,
                votes: ring.count + deviceVotes, expectedVotes: 3, quorum: 2)
            (view.deviceVotes, view.expectedDeviceVotes) = (deviceVotes, 1)
            return PrimaryMembership(
                nodes: members.ids, remembering: remembering.count, view: view, othersAreOff: false)
        }
        return MergeRule(
            nodeCount: 2,
            promises: { members, ring in !asksForOthers || membership(members, members, ring, true).isLasting },
            isPrimary: { members, remembering, ring, _, isQuorate, _ in
                membership(members, remembering, ring, isQuorate).isPrimary
            })
    }

    /// Returns the earlier rules, under which a stopped third node or a fenced peer could bring back an older CIB. Any
    /// quorate membership could acknowledge changes if it covered every node of the ring it was installed on, and
    /// two-node clusters did not use lineages.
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
