internal import ClusterTypes

/// Tracks which other nodes the transport reports as reachable.
struct PeerLinks: Sendable {
    /// The nodes with at least one working link.
    private(set) var reachable: NodeSet
    /// The nodes whose links were up and have gone down. This excludes nodes whose links have never come up.
    private(set) var lost = NodeSet()

    init(reachable: NodeSet) { self.reachable = reachable }

    /// Sets the reachable nodes for a transport that does not report link changes.
    mutating func assumeReachable(_ nodes: NodeSet) { reachable = nodes }

    /// Records a link change, and returns false if the node was already in that state.
    mutating func change(_ node: NodeID, isReachable: Bool) -> Bool {
        guard reachable.contains(node) != isReachable else { return false }
        if isReachable { reachable.insert(node) } else { reachable.remove(node) }
        if isReachable { lost.remove(node) } else { lost.insert(node) }
        return true
    }
}
