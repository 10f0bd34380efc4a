internal import CIB
internal import ClusterTypes

/// The decisions that `MergeModel` asks for: those of the product, or those that once lost acknowledged changes.
struct MergeRule: Sendable {
    /// Whether a membership may promise that its changes last.
    ///
    /// - Parameters: the nodes of the membership, those of them that remember, those of their ring, whether the ring is the one on which the membership was
    ///   installed, whether it is quorate, whether all others are known to be off.
    typealias Primacy =
        @Sendable (
            _ members: NodeSet, _ remembering: NodeSet, _ ring: NodeSet, _ isInstalledOnIt: Bool, _ isQuorate: Bool,
            _ othersAreOff: Bool
        ) -> Bool

    /// By all arguments of `Primacy` as one number.
    private let table: [Bool]
    /// Whether a membership that may promise gives its copy a lineage of its own.
    let raisesLineage: Bool
    /// Whether the members take a lineage only when all of them have its number on disk.
    let waitsForDisks: Bool
    /// Whether a node of a pair must have compared its copy before it acts alone, not only been in a ring with the other.
    let waitsForComparison: Bool
    /// Whether it matters on which ring a membership was installed.
    let asksForInstallation: Bool
    /// Whether a primary membership on this ring may promise that its changes last.
    let promises: @Sendable (_ members: NodeSet, _ ring: NodeSet) -> Bool

    init(
        nodeCount: Int, raisesLineage: Bool = true, waitsForDisks: Bool = true, waitsForComparison: Bool = true,
        asksForInstallation: Bool = false, promises: @escaping @Sendable (NodeSet, NodeSet) -> Bool = { _, _ in true },
        isPrimary: Primacy
    ) {
        self.promises = promises
        self.waitsForComparison = waitsForComparison
        self.raisesLineage = raisesLineage
        self.waitsForDisks = waitsForDisks
        self.asksForInstallation = asksForInstallation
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

    /// What `CIBReplica` and `InitialSyncGate` do; or what they would do if they did not wait for the disks, or for a comparison.
    /// Or if a node with a new disk counted like the others.
    static func present(
        nodeCount: Int, waitsForDisks: Bool = true, waitsForComparison: Bool = true, asksForMemory: Bool = true
    ) -> MergeRule {
        MergeRule(nodeCount: nodeCount, waitsForDisks: waitsForDisks, waitsForComparison: waitsForComparison) {
            members, remembering, ring, _, isQuorate, othersAreOff in
            let view = QuorumView(
                isQuorate: isQuorate, ring: RingID(representative: NodeID(1), sequence: 1), members: ring.ids,
                votes: ring.count, expectedVotes: nodeCount, quorum: nodeCount == 2 ? 1 : nodeCount / 2 + 1)
            return PrimaryMembership(
                nodes: members.ids, remembering: asksForMemory ? remembering.count : members.count, view: view,
                othersAreOff: othersAreOff
            ).isPrimary
        }
    }

    /// The same for a pair with a quorum device; `asksForOthers`: or what it would do if every primary membership could promise.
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

    /// What it did until a stopped third node, or a fenced partner, could bring back an older CIB: any quorate membership made
    /// promises that had a member on every node of the ring it was installed on, and on pairs no lineage stood behind them.
    static func former(nodeCount: Int) -> MergeRule {
        MergeRule(nodeCount: nodeCount, raisesLineage: nodeCount > 2, asksForInstallation: true) {
            members, _, ring, isInstalledOnIt, isQuorate, _ in
            isQuorate && isInstalledOnIt && ring.isSubset(of: members)
        }
    }
}

/// Some of at most three nodes, numbered from 0.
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
