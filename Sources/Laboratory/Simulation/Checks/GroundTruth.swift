internal import ClusterTypes

/// What really happens to each node that others may take for its end, and since when it has been well.
///
/// Checkers judge by it what the cluster believed: nothing here comes from the code that they check.
struct GroundTruth {
    private struct State {
        var isUp = false
        /// The last thing that others may take for the node's end began before, and lasts until then.
        var troubledUntil = Instant.origin
        /// Disturbances that follow each other closely, as one.
        var disturbance: (from: Instant, until: Instant)?
        /// When the node was first with all others that are up, since its last trouble began.
        var metAllAt: Instant?
        var isWithAll = false
    }

    /// What is shorter is no reason to take a node for dead: well below the token timeout.
    private let patience: Duration
    /// Within which there is a ring again, or was one all the time.
    var ringFormation: Duration { patience * 5 }
    private var states: [NodeID: State]

    init(nodes: [NodeID], token: Duration) {
        patience = token * 3 / 5
        states = Dictionary(uniqueKeysWithValues: nodes.map { ($0, State()) })
    }

    mutating func started(_ node: NodeID) { states[node]?.isUp = true }

    /// The daemon is gone: killed, without power, fenced or asked to stop.
    mutating func ended(_ node: NodeID, at time: Instant) {
        states[node]?.isUp = false
        states[node]?.isWithAll = false
        trouble(node, until: time)
    }

    /// For some time the node does not hear somebody, is not heard, or does nothing.
    mutating func disturbed(_ node: NodeID, for duration: Duration, at time: Instant) {
        guard let state = states[node] else { return }
        var disturbance = (from: time, until: time + duration)
        if let last = state.disturbance, time - last.until < patience * 2 {
            disturbance = (last.from, max(last.until, disturbance.until))
        }
        states[node]?.disturbance = disturbance
        if disturbance.until - disturbance.from >= patience { trouble(node, until: disturbance.until) }
    }

    /// Whatever disturbed anybody is over.
    mutating func allMended(at time: Instant) {
        states = states.mapValues { state in
            var state = state
            state.troubledUntil = min(state.troubledUntil, time)
            return state
        }
    }

    private mutating func trouble(_ node: NodeID, until end: Instant) {
        let end = max(lastTrouble(node), end)
        states[node]?.troubledUntil = end
        states[node]?.metAllAt = nil
    }

    mutating func ringFormed(of members: [NodeID], on node: NodeID, at time: Instant) {
        guard var state = states[node] else { return }
        state.metAllAt = wellSince(node, at: time)
        state.isWithAll = states.allSatisfy { !$0.value.isUp || members.contains($0.key) }
        if state.metAllAt == nil, state.isWithAll { state.metAllAt = max(time, state.troubledUntil) }
        states[node] = state
    }

    /// Since when the node has known all others without giving any reason to be taken for dead; `nil` when that is not so.
    ///
    /// What the others believe of it does not matter: who is left out of a ring for nothing remains well.
    func wellSince(_ node: NodeID, at time: Instant) -> Instant? {
        guard let state = states[node], state.isUp, state.troubledUntil <= time else { return nil }
        return state.metAllAt.map { max($0, state.troubledUntil) } ?? (state.isWithAll ? state.troubledUntil : nil)
    }

    /// The end of the last trouble, which may be still to come.
    func lastTrouble(_ node: NodeID) -> Instant { states[node]?.troubledUntil ?? .origin }

    func isUp(_ node: NodeID) -> Bool { states[node]?.isUp ?? false }

    /// Whether all that are up, but for one, have been well since some moment.
    func areOthersWell(than node: NodeID? = nil, since start: Instant, at time: Instant) -> Bool {
        states.allSatisfy { other, state in
            other == node || !state.isUp || wellSince(other, at: time).map { $0 <= start } ?? false
        }
    }
}
