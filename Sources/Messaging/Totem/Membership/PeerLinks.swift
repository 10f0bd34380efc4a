internal import ClusterTypes

/// Tracks which other nodes the transport reports as reachable. It also decides when to act on a report that a node's
/// host refused a packet (ICMP port unreachable).
struct PeerLinks: Sendable {
    /// How long reports of refused packets (ICMP port unreachable) are ignored after a configuration reload. After this
    /// time, all nodes either know each other's new addresses or have timed out.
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

    /// Returns whether a refused packet (ICMP port unreachable) currently indicates that the peer's daemon has exited.
    ///
    /// The result is false shortly after a configuration reload, because Corosync and libknet close the socket of an
    /// old address before the other nodes know the new address.
    func trustsRefusals(at now: Instant) -> Bool { addressesSettleAt <= now }

    /// Returns whether a refused packet (ICMP port unreachable) may make this node start forming a new ring now. This
    /// is allowed once per second, because such errors can be forged. An attacker can therefore cause at most one new
    /// ring per second, and its members stay the same.
    mutating func admitRefusalGather(at now: Instant) -> Bool {
        guard nextRefusalGather <= now else { return false }
        nextRefusalGather = now + .seconds(1)
        return true
    }
}
