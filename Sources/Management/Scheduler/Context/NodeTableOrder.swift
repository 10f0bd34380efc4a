/// Reproduces the order in which Pacemaker iterates over nodes in a GLib hash table.
///
/// If nodes tie on free capacity, or the comparison is not transitive, the chosen node depends on the order in which
/// they are compared. Using the same order gives the same choice as Pacemaker.
///
/// - Source: GLib's open addressing (power-of-two sizes, the largest prime below the size as modulus, growing steps),
///   with the multiply-by-31 string hash.
struct NodeTableOrder {
    private var slots: [NodeIndex?] = Array(repeating: nil, count: 8)
    private var count = 0

    /// Returns the order in which Pacemaker would iterate over `nodes` after inserting them into a hash table in the
    /// given order.
    ///
    /// - Parameter hashes: Returns the hash of a node's ID, as calculated by `hash(_:)`.
    static func of(_ nodes: [NodeIndex], hashes: (NodeIndex) -> UInt32) -> [NodeIndex] {
        var table = NodeTableOrder()
        for node in nodes { table.insert(node, hashes) }
        return table.slots.compactMap { $0 }
    }

    /// Returns the hash of a node ID.
    static func hash(_ id: String) -> UInt32 {
        id.utf8.reduce(0) { $0 &* 31 &+ UInt32(bitPattern: Int32(Int8(bitPattern: $1))) }
    }

    private mutating func insert(_ node: NodeIndex, _ hashes: (NodeIndex) -> UInt32) {
        slots[freeSlot(from: home(hashes(node))) { slots[$0] != nil }] = node
        count += 1
        if slots.count <= count + count / 16 { grow(hashes) }
    }

    private func home(_ hash: UInt32) -> Int {
        // The values 0 and 1 are reserved for free slots.
        let hash = hash < 2 ? 2 : hash
        return Int((hash &* 11) % UInt32(Self.modulus(slots.count)))
    }

    private func freeSlot(from home: Int, isTaken: (Int) -> Bool) -> Int {
        var (slot, step) = (home, 0)
        while isTaken(slot) {
            step += 1
            slot = (slot + step) & (slots.count - 1)
        }
        return slot
    }

    /// Grows the table and rehashes in place. Each node takes its new slot, displacing any node there that has not
    /// moved yet.
    private mutating func grow(_ hashes: (NodeIndex) -> UInt32) {
        let old = slots.count
        var wanted = 8
        while wanted <= count * 4 / 3 { wanted *= 2 }
        slots += Array(repeating: nil, count: max(0, wanted - old))
        var hasMoved = [Bool](repeating: false, count: slots.count)
        for start in 0..<old where !hasMoved[start] {
            var moving = slots[start]
            slots[start] = nil
            while let node = moving {
                let slot = freeSlot(from: home(hashes(node))) { hasMoved[$0] }
                hasMoved[slot] = true
                moving = slots[slot]
                slots[slot] = node
            }
        }
    }

    /// Returns the largest prime below a power of two.
    private static func modulus(_ size: Int) -> Int {
        let primes = [7, 13, 31, 61, 127, 251, 509, 1021, 2039, 4093, 8191, 16381, 32749, 65521]
        return primes.last { $0 < size } ?? 7
    }
}
