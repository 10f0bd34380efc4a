internal import ClusterTypes

/// Delays merging with nodes that this node can reach but another member of its ring cannot.
///
/// Without this backoff, a node with partial connectivity would make the rings around it re-form continuously. The
/// delay doubles with each failed merge, and is reset when the links to the node change.
struct MergeBackoff: Sendable, Equatable {
    private struct Entry: Sendable, Equatable {
        let node: NodeID
        var until: Instant
        var count: Int
    }

    /// How often the delay may double. Doubling 200 ms eight times gives 51 s, so a permanent link fault causes about
    /// one membership change per minute.
    private static let doublingLimit = 8
    private var entries: [Entry] = []

    func isInBackoff(_ node: NodeID, now: Instant) -> Bool {
        entries.contains { $0.node == node && now < $0.until }
    }

    /// Starts or doubles the backoff for `nodes`, which are reachable but were left out of the new ring, and clears it
    /// for the ring's `members`. `base` is the initial delay.
    mutating func ringInstalled(without nodes: NodeSet, members: NodeSet, base: Duration, now: Instant) {
        entries.removeAll { members.contains($0.node) }
        for node in nodes.nodes {
            let index = entries.firstIndex { $0.node == node }
            let count = index.map { min(entries[$0].count + 1, Self.doublingLimit) } ?? 0
            let entry = Entry(node: node, until: now + base * (1 << count), count: count)
            if let index { entries[index] = entry } else { entries.append(entry) }
        }
    }

    mutating func linksChanged(to node: NodeID) { entries.removeAll { $0.node == node } }
}
