internal import Basics

/// Records the faults that could make each node appear dead, and how long each node has been healthy.
///
/// Checkers compare the cluster's decisions with this record. None of it comes from the code under test.
struct GroundTruth {
    private struct State {
        var isUp = false
        /// The end of the most recent fault that could make the node appear dead.
        var faultyUntil = Instant.origin
        /// The latest period in which the node was suspended or partly unreachable. Periods in quick succession are
        /// merged into one.
        var disturbance: (from: Instant, until: Instant)?
        /// When this node first joined a Totem ring that contained all running nodes, counting from the start of its
        /// last fault. `nil` if that has not happened yet.
        var inFullRingSince: Instant?
        var isInFullRing = false
    }

    /// The shortest suspension or network disturbance that justifies declaring a node dead. It is three fifths of the
    /// token timeout, plus the consensus timeout if all nodes wait for it.
    private let faultThreshold: Duration
    /// The time allowed for the nodes to form a new Totem ring after a failure: four token timeouts.
    let ringFormation: Duration
    private var states: [NodeID: State]

    init(nodes: [NodeID], token: Duration, isPatient: Bool) {
        faultThreshold = token * (isPatient ? 9 : 3) / 5
        ringFormation = token * 4
        states = Dictionary(uniqueKeysWithValues: nodes.map { ($0, State()) })
    }

    mutating func started(_ node: NodeID) { states[node]?.isUp = true }

    /// Records that the daemon is gone: it was killed, lost power, was fenced or was shut down.
    mutating func ended(_ node: NodeID, at time: Instant) {
        states[node]?.isUp = false
        states[node]?.isInFullRing = false
        trouble(node, until: time)
    }

    /// Records that the node is temporarily suspended, or cannot send to or receive from some peer.
    mutating func disturbed(_ node: NodeID, for duration: Duration, at time: Instant) {
        guard let state = states[node] else { return }
        var disturbance = (from: time, until: time + duration)
        if let last = state.disturbance, time - last.until < faultThreshold * 2 {
            disturbance = (last.from, max(last.until, disturbance.until))
        }
        states[node]?.disturbance = disturbance
        if disturbance.until - disturbance.from >= faultThreshold { trouble(node, until: disturbance.until) }
    }

    /// Ends the disturbances of all nodes.
    mutating func allRepaired(at time: Instant) {
        states = states.mapValues { state in
            var state = state
            state.faultyUntil = min(state.faultyUntil, time)
            return state
        }
    }

    private mutating func trouble(_ node: NodeID, until end: Instant) {
        let end = max(lastFaultEnd(node), end)
        states[node]?.faultyUntil = end
        states[node]?.inFullRingSince = nil
    }

    mutating func ringFormed(of members: [NodeID], on node: NodeID, at time: Instant) {
        guard var state = states[node] else { return }
        state.inFullRingSince = healthySince(node, at: time)
        state.isInFullRing = states.allSatisfy { !$0.value.isUp || members.contains($0.key) }
        if state.inFullRingSince == nil, state.isInFullRing { state.inFullRingSince = max(time, state.faultyUntil) }
        states[node] = state
    }

    /// Returns the time since which the node has been in contact with all running nodes and free of faults, or `nil` if
    /// it is not healthy now.
    ///
    /// The other nodes' view is irrelevant: a node that is wrongly excluded from a ring is still healthy.
    func healthySince(_ node: NodeID, at time: Instant) -> Instant? {
        guard let state = states[node], state.isUp, state.faultyUntil <= time else { return nil }
        return state.inFullRingSince.map { max($0, state.faultyUntil) }
            ?? (state.isInFullRing ? state.faultyUntil : nil)
    }

    /// Returns when the node's last fault ends, which may be in the future.
    func lastFaultEnd(_ node: NodeID) -> Instant { states[node]?.faultyUntil ?? .origin }

    func isUp(_ node: NodeID) -> Bool { states[node]?.isUp ?? false }

    /// Returns whether all running nodes other than `node` have been healthy since `start`.
    func areOthersHealthy(than node: NodeID? = nil, since start: Instant, at time: Instant) -> Bool {
        states.allSatisfy { other, state in
            other == node || !state.isUp || healthySince(other, at: time).map { $0 <= start } ?? false
        }
    }
}
