/// One state of the CIB replication model for two or three nodes. It holds only what is needed to tell whether one
/// configuration change survives, namely the first change that is acknowledged as durable.
///
/// Other changes are not modeled individually. Instead, among CIB copies with the same lineage number (generation
/// number), any one may be the newest. Only the relative order of lineage numbers is kept, so that the number of states
/// is finite.
struct MergeState: Equatable, Sendable {
    enum Power: UInt8 {
        /// Powered off, or not in a ring yet.
        case off
        case on
        /// The resource manager has left, but the daemon is still in the ring.
        case leaving
    }

    /// A node's copy of the CIB, in memory or on disk.
    ///
    /// - `hasChange`: whether it contains the configuration change under test.
    /// - `lineage`: its generation number, which decides which copy wins when partitions merge.
    /// - `reserved`: the highest generation number that the node knows to have been reserved.
    struct Copy: Hashable, Sendable {
        var hasChange = false
        var lineage: UInt8 = 0
        var reserved: UInt8 = 0
        /// Whether the node's disk was replaced, so that it knows `lineage` and `reserved` only from other nodes.
        var isSecondHand = false

        func isWorse(than other: Copy) -> Bool { (lineage, reserved) < (other.lineage, other.reserved) }

        fileprivate var numbers: [UInt8] { [lineage, reserved] }

        fileprivate mutating func renumber(_ change: (UInt8) -> UInt8) {
            lineage = change(lineage)
            reserved = change(reserved)
        }
    }

    struct Node: Hashable, Sendable {
        var power = Power.off
        /// The members of the node's ring, as seen by this node.
        var ring = NodeSet.none
        /// The nodes whose resource managers are in the same CPG group as this node's.
        var members = NodeSet.none
        /// Whether `members` was formed in the current Totem ring and not carried over from an earlier one.
        var isInstalledHere = false
        /// Whether the node has yet to reserve a new lineage number (CIB generation number) since its last membership
        /// change.
        var mayReserve = false
        var memory = Copy()
        var disk = Copy()
        /// Whether the node has seen all nodes since it started, as `wait_for_all` requires.
        var hasMetAll = false
        /// The nodes that this node knows to be off. `unconfirmedFencing` holds those that it has fenced but has no
        /// result for yet.
        var knownOff = NodeSet.none
        var unconfirmedFencing = NodeSet.none
        /// Whether the node is isolated and has the quorum device's vote.
        var hasDeviceVote = false
    }

    var first = Node()
    var second = Node()
    var third = Node()
    var isMade = false
    var isAcknowledged = false
    /// Whether a disk has been replaced. This happens at most once per trace.
    var hasNewDisk = false

    /// An initial state for a cluster that has run before: all nodes are off, and their disks have the same nonzero
    /// lineage number (CIB generation number).
    static var afterPreviousRun: MergeState {
        var state = MergeState()
        for node in 0..<3 { state[node].disk = Copy(lineage: 2, reserved: 2) }
        return state
    }

    subscript(_ node: Int) -> Node {
        get { node == 0 ? first : node == 1 ? second : third }
        set {
            switch node {
            case 0: first = newValue
            case 1: second = newValue
            default: third = newValue
            }
        }
    }

    /// Returns a canonical form of this state. States that differ only in how the nodes are numbered have the same
    /// canonical form, so the model checker needs to visit only one of them.
    func canonical(nodeCount: Int) -> MergeState {
        var least = self
        if nodeCount == 2 {
            least.takeLesser(of: reordered(1, 0, 2))
        } else {
            least.takeLesser(of: reordered(0, 2, 1))
            least.takeLesser(of: reordered(1, 0, 2))
            least.takeLesser(of: reordered(1, 2, 0))
            least.takeLesser(of: reordered(2, 0, 1))
            least.takeLesser(of: reordered(2, 1, 0))
        }
        return least
    }

    private mutating func takeLesser(of other: MergeState) { if other.key < key { self = other } }

    /// Returns the state with the given nodes renumbered as 0, 1 and 2.
    private func reordered(_ first: Int, _ second: Int, _ third: Int) -> MergeState {
        func renamed(_ set: NodeSet) -> NodeSet {
            let bits = set.bits
            return NodeSet(
                bits >> UInt8(first) & 1 | (bits >> UInt8(second) & 1) << 1 | (bits >> UInt8(third) & 1) << 2)
        }
        func renamed(_ node: Node) -> Node {
            var node = node
            node.ring = renamed(node.ring)
            node.members = renamed(node.members)
            node.knownOff = renamed(node.knownOff)
            node.unconfirmedFencing = renamed(node.unconfirmedFencing)
            return node
        }
        var result = self
        result.first = renamed(self[first])
        result.second = renamed(self[second])
        result.third = renamed(self[third])
        return result
    }

    private var key: (UInt64, UInt64, UInt64) { (first.key, second.key, third.key) }

    /// Renumbers the lineage numbers (CIB generation numbers) as 2, 4, 6 and so on, keeping their order. The gaps leave
    /// room for a new number between any two.
    mutating func normalize() {
        var known: UInt64 = 0
        for node in 0..<3 {
            for copy in [self[node].memory, self[node].disk] {
                for number in copy.numbers where number > 0 { known |= 1 << UInt64(number) }
            }
        }
        /// Returns the new value of a lineage number: twice its rank among the numbers in use.
        func rank(_ number: UInt8) -> UInt8 { UInt8((known & ((2 << UInt64(number)) - 1)).nonzeroBitCount) * 2 }
        for node in 0..<3 {
            var changed = self[node]
            changed.memory.renumber(rank)
            changed.disk.renumber(rank)
            self[node] = changed
        }
    }
}

extension MergeState: Hashable {
    func hash(into hasher: inout Hasher) {
        let (first, second, third) = key
        hasher.combine(first)
        hasher.combine(second)
        hasher.combine(third)
    }
}

extension MergeState.Node {
    /// The node's state packed into one integer.
    fileprivate var key: UInt64 {
        var key: UInt64 = 0
        func add(_ value: UInt8, bits: UInt64) { key = key << bits | UInt64(value) }
        add(power.rawValue, bits: 2)
        add(ring.bits, bits: 3)
        add(members.bits, bits: 3)
        for copy in [memory, disk] {
            add(copy.hasChange ? 1 : 0, bits: 1)
            add(copy.lineage, bits: 6)
            add(copy.reserved, bits: 6)
            add(copy.isSecondHand ? 1 : 0, bits: 1)
        }
        add(isInstalledHere ? 1 : 0, bits: 1)
        add(mayReserve ? 1 : 0, bits: 1)
        add(hasMetAll ? 1 : 0, bits: 1)
        add(hasDeviceVote ? 1 : 0, bits: 1)
        add(knownOff.bits, bits: 3)
        add(unconfirmedFencing.bits, bits: 3)
        return key
    }
}
