internal import Basics

/// Delays attempts to merge with a node that this node can reach, but that another member of the ring cannot.
///
/// Such a merge fails. Without this backoff, a node with partial connectivity would make the other nodes form new rings
/// continuously. The delay doubles with each failed merge, and is reset when the links to the node change.
struct MergeBackoff: Sendable, Equatable {
    private struct Entry: Sendable, Equatable {
        let node: NodeID
        var until: Instant
        var count: Int
    }

    /// The maximum number of times that the merge backoff doubles. With the default initial delay of 200 ms, the
    /// longest delay is 51 s, so a permanent link fault causes about one membership change per minute.
    private static let doublingLimit = 8
    private var entries: [Entry] = []

    func isInBackoff(_ node: NodeID, now: Instant) -> Bool {
        entries.contains { $0.node == node && now < $0.until }
    }

    /// Updates the merge backoff after a new ring was installed.
    ///
    /// - Parameters:
    ///   - nodes: The nodes that are reachable but were left out of the new ring. Their backoff starts or doubles.
    ///   - members: The members of the new ring. Their backoff is cleared.
    ///   - base: The initial delay.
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
