internal import Basics

/// Tracks which other nodes the transport reports as reachable, and which of them the link matrix says to avoid.
struct PeerLinks: Sendable {
    /// The nodes with at least one working link.
    private(set) var reachable: NodeSet
    /// When each node's last link went down. This excludes nodes whose links are up, or have never come up.
    private(set) var lostAt: [NodeID: Instant] = [:]
    /// Since when each node has been avoided; see `Connectivity.avoided`.
    private(set) var avoidedSince: [NodeID: Instant] = [:]

    init(reachable: NodeSet) { self.reachable = reachable }

    /// Sets the reachable nodes for a transport that does not report link changes.
    mutating func assumeReachable(_ nodes: NodeSet) { reachable = nodes }

    func avoids(_ node: NodeID) -> Bool { avoidedSince[node] != nil }

    var avoided: NodeSet { NodeSet(Array(avoidedSince.keys)) }

    /// Replaces the avoided nodes, and returns those that are no longer avoided.
    mutating func avoid(_ nodes: [NodeID], now: Instant) -> NodeSet {
        let previous = avoidedSince
        avoidedSince = Dictionary(nodes.map { ($0, previous[$0] ?? now) }) { first, _ in first }
        return NodeSet(previous.keys.filter { !avoids($0) })
    }

    /// Records a link change, and returns false if the node was already in that state.
    mutating func change(_ node: NodeID, isReachable: Bool, at now: Instant) -> Bool {
        guard reachable.contains(node) != isReachable else { return false }
        if isReachable { reachable.insert(node) } else { reachable.remove(node) }
        lostAt[node] = isReachable ? nil : now
        return true
    }
}
