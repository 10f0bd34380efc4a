import Basics
import CIB
import CIBReading
import XMLTree

/// Tells the messaging layer of a pair with a witness what only the resource manager knows. See docs/how-to/witness.md.
struct WitnessHints: Sendable {
    /// Examining the resources takes time in proportion to their number. For each one above `cheapResourceCount`, the
    /// next examination of a running pair is put off by `pausePerResource`. A heartbeat triggers it at the latest.
    private static let cheapResourceCount = 30
    private static let pausePerResource = Duration.milliseconds(2)

    private var nextExamination = Instant.origin
    /// For each node, the last ring in which it was reported to have the CIB on disk.
    private var storedRings: [NodeID: RingID] = [:]
    private var isPreferred: Bool?
    /// The CIB version and the standing for which the resources were last examined.
    private var examined: (version: CIBVersion, standing: WitnessStanding)?

    /// Returns the hints that have become true. Call it after every event if the cluster has a witness.
    ///
    /// - Parameters:
    ///   - stored: The members that have the CIB on disk.
    ///   - isIdle: Whether the DC has nothing left to do.
    mutating func update(_ view: QuorumView, stored: [NodeID], isIdle: Bool, in cluster: ClusterView) -> [WitnessHint] {
        guard let standing = view.witness, cluster.isSettled, cluster.members.count == view.members.count else {
            return []
        }
        var hints: [WitnessHint] = []
        for node in stored where standing == .paired && storedRings[node] != view.ring {
            storedRings[node] = view.ring
            hints.append(node == cluster.settings.node ? .storedHere(view.ring) : .storedByPeer(view.ring))
        }
        // The preference must not wait for an idle DC, because one slow action can keep it busy for minutes.
        guard standing == .paired ? cluster.now >= nextExamination : standing == .lost && isIdle,
            examined.map({ $0 != (cluster.document.version, standing) }) ?? true
        else { return hints }
        examined = (cluster.document.version, standing)
        let count = cluster.document.histories(of: cluster.settings.node).count
        nextExamination = cluster.now + Self.pausePerResource * max(count - Self.cheapResourceCount, 0)
        let own = Self.weight(of: cluster.settings.node, in: cluster)
        if standing == .lost {
            let isStopped = own == (0, 0)
            return isStopped && cluster.options.knowsActiveResources ? [.resourcesStopped(view.ring)] : []
        }
        guard let peer = view.members.first(where: { $0 != cluster.settings.node }) else { return hints }
        let other = Self.weight(of: peer, in: cluster)
        let isPreferred = own == other ? cluster.settings.node < peer : own > other
        defer { self.isPreferred = isPreferred }
        return isPreferred == self.isPreferred ? hints : hints + [.preferred(isPreferred)]
    }

    /// Counts the promoted resources and all active resources of a node, including failed ones.
    private static func weight(of node: NodeID, in cluster: ClusterView) -> (promoted: Int, active: Int) {
        let active = cluster.document.activeResources(on: node).filter { !$0.isFenceDevice }
        return (active.count(where: \.mayBePromoted), active.count)
    }
}
