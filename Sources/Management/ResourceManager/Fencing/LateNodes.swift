import Basics
import Fencing

/// The grace period (`dc-deadtime`) for the nodes that are still absent when this node starts, or when quorum or
/// the network returns. After
/// a power failure or a switch reboot, they are probably just late, so they are not fenced at once.
///
/// A node loses its grace period when it joins, or when its fence device reports that it is off. A node that is lost
/// while the others stay in contact has none, so an ordinary failover never waits. Every member tracks this for its status,
/// but only the DC acts on it.
struct LateNodes: Sendable {
    private var start = Instant.origin
    /// The nodes that have not been members since `start`, and are not known to be off.
    private var absent: [NodeID] = []
    /// The nodes for which this node is waiting as the DC, and until when.
    private var wait: (nodes: [String], end: Instant)?

    /// When a network outage ended that was too short for this node to lose quorum, until the next ring is known.
    private var outageEnd: Instant?

    /// Whether `update` has anything to do.
    var isActive: Bool { !absent.isEmpty || wait != nil }

    /// Starts a grace period if the change from `previous` to `view` calls for one.
    mutating func quorumChanged(from previous: QuorumView?, to view: QuorumView, in cluster: ClusterView) {
        // A node of a pair with a witness gains quorum in every failover, when the witness chooses it.
        let hasReturned = view.isQuorate && previous?.isQuorate == false && view.witness == nil
        let outageEnd = view.ring == previous?.ring ? nil : outageEnd.take()
        guard let moment = previous == nil || hasReturned ? cluster.now : outageEnd else { return }
        start = moment
        absent = cluster.settings.nodes.map(\.id).filter { $0 != cluster.settings.node }
    }

    /// Records that members have returned from a network outage, so those missing from the next ring may follow.
    mutating func networkReturned(at now: Instant) { outageEnd = now }

    /// Ends the grace period of a node whose fence devices report that it is off.
    mutating func poweredOff(_ name: String, in cluster: ClusterView) -> [ComponentEffect] {
        absent.removeAll { cluster.name(of: $0) == name }
        return [.log(.info, "not waiting for \(name) to join: its fence device reports that it is off")]
    }

    /// Returns the time at which the grace period ends.
    func end(in cluster: ClusterView) -> Instant {
        start + (cluster.options.deadTime ?? cluster.settings.lateNodeGrace)
    }

    /// Returns the names of the nodes that must not be fenced yet. That excludes nodes that only a watchdog can fence,
    /// because waiting for a watchdog does nothing to a node.
    func awaited(_ fencer: Fencer, in cluster: ClusterView) -> [String] {
        guard cluster.options.isFencingEnabled, cluster.isQuorate || cluster.options.ignoresQuorum,
            cluster.now < end(in: cluster)
        else { return [] }
        return absent.filter { !cluster.isMember($0) }.compactMap(cluster.settings.name).filter { name in
            cluster.holdings[name]?.proof == nil && !fencer.isFencing(name)
                && !fencer.devices(thatCanFence: name).isEmpty
        }
    }

    /// Follows the membership and the clock. On the DC, it also keeps the timer and the power status queries up to date,
    /// and runs the scheduler when a node's grace period ends.
    ///
    /// - Parameter ring: The nodes in the Totem ring, which changes before the members do.
    mutating func update(ring: [NodeID], _ fencer: Fencer, in cluster: ClusterView) -> [ComponentEffect] {
        let end = end(in: cluster)
        absent.removeAll { end <= cluster.now || cluster.isMember($0) && ring.contains($0) }
        let nodes = cluster.isSettledDC || cluster.isControllerActive ? awaited(fencer, in: cluster) : []
        let previous = wait?.nodes ?? []
        guard nodes != previous || wait?.end ?? end != end else { return [] }
        wait = nodes.isEmpty ? nil : (nodes, end)
        var effects: [ComponentEffect] = [
            .emit(nodes.isEmpty ? .cancel(.lateNodes) : .arm(.lateNodes, after: end - cluster.now)),
            .fencer(.lateNodesChanged(nodes)),
        ]
        if previous.isEmpty {
            let seconds = ((end - cluster.now).milliseconds + 999) / 1000
            let names = nodes.joined(separator: ", ")
            effects.append(.log(.info, "waiting up to \(seconds)s for \(names) to join before fencing (dc-deadtime)"))
        } else if end <= cluster.now {
            effects.append(.log(.warning, "\(previous.joined(separator: ", ")) did not join within dc-deadtime"))
        }
        if !previous.allSatisfy(nodes.contains) {
            effects.append(.controller(.reconsider(reason: "the wait for a late node has ended", isUrgent: true)))
        }
        return effects
    }

    /// Records that the timer is no longer armed. Call `update` afterwards.
    mutating func timerFired() { wait?.end = start }
}
