internal import ClusterTypes

/// The reachability of the other nodes as the transport reports it, and the limits on how far the ring protocol trusts
/// those reports.
struct PeerLinks: Sendable {
    /// How long refused packets are ignored after a configuration reload. By then, all nodes know each other's new
    /// addresses or have timed out.
    private static let addressChangeTime: Duration = .seconds(10)

    /// The nodes with at least one working link.
    private(set) var reachable: NodeSet
    /// The nodes whose links were up and have gone down. This excludes nodes whose links have never come up.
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
