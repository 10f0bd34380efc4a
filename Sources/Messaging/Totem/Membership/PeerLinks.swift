internal import ClusterTypes

/// The transport's view of the other nodes, and the limits on how far the ring protocol trusts it.
struct PeerLinks: Sendable {
    /// Within this time after a configuration reload, all nodes know each other's new addresses or have timed out.
    private static let addressChangeTime: Duration = .seconds(10)

    /// The nodes with at least one working link.
    private(set) var reachable: NodeSet
    /// The nodes whose links have gone down. The links of other unreachable nodes may not have come up yet.
    private(set) var lost = NodeSet()
    private var addressesSettleAt = Instant.origin
    private var nextRefusalGather = Instant.origin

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

    mutating func addressesMayChange(at now: Instant) { addressesSettleAt = now + Self.addressChangeTime }

    /// Returns whether a refused packet is a sign that a daemon has exited. After a reload it is not, because Corosync
    /// and libknet close an old address before the other nodes know the new one.
    func trustsRefusals(at now: Instant) -> Bool { addressesSettleAt <= now }

    /// Returns whether a refused packet may start a new ring now. Refusals can be forged; with this limit, an attacker
    /// causes at most one new ring per second, with the same members.
    mutating func admitRefusalGather(at now: Instant) -> Bool {
        guard nextRefusalGather <= now else { return false }
        nextRefusalGather = now + .seconds(1)
        return true
    }
}
