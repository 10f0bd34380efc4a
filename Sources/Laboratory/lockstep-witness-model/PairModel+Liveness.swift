internal import Basics
internal import WitnessProtocol

// Liveness: from a given state, the faults end and the nodes take turns. The bounds do not apply to these steps.
extension PairModel {
    /// The number of exchanges with the witness that each node gets.
    private static let rounds = 5

    /// Returns the state once both daemons run without defects, the ring has broken, and no message is on its way.
    /// Many states have the same result, so liveness is checked far less often than safety.
    func calmed(_ state: PairState) -> PairState {
        var state = state
        (state.strayRequest, state.handover) = (nil, nil)
        for index in 0...1 {
            if state[index].departure != .none || state[index].defect != .none { apply(.of(index, .exit), to: &state) }
            if state[index].arbiter == nil { apply(.of(index, .start(.none)), to: &state) }
            talk(.reachWitness, on: index, &state)
            talk(.receiveReply(hasLease: false), on: index, &state)
        }
        return PairState(
            first: NodeState(arbiter: state.first.arbiter), second: NodeState(arbiter: state.second.arbiter),
            record: state.record, ring: state.ring)
    }

    /// Returns the liveness property that a result of `calmed` violates, if any.
    func deadlock(in state: PairState) -> String? {
        for nodes in [[0], [1], [0, 1]] where nodes.contains(where: { mayWin($0, in: state) }) {
            var state = state
            for _ in 0..<Self.rounds { for index in nodes { talk(.exchange(hasLease: false), on: index, &state) } }
            let hasWinner = nodes.contains { index in
                state[index].arbiter.map { $0.standing(hasWaited: true) == .peerDown && $0.needsNoLease } ?? false
            }
            if !hasWinner { return "no node takes over, although one that may claim the record reaches the witness" }
        }
        var state = state
        var model = self
        model.faults = []
        model.reunite(&state)
        for _ in 0..<Self.rounds { for index in 0...1 { model.talk(.exchange(hasLease: true), on: index, &state) } }
        let isReady = [state.first, state.second].allSatisfy { $0.arbiter?.isOpen == true && $0.standing == .undecided }
        return isReady && state.record?.owner == nil ? nil : "the reunited nodes do not open the record"
    }

    /// Whether a node is entitled to take over: it has been synchronized since it last handed over or disagreed, and
    /// the record is intact and not its peer's.
    private func mayWin(_ index: Int, in state: PairState) -> Bool {
        guard let memory = state[index].arbiter?.memory, let record = state.record else { return false }
        return memory.mayClaim && !record.isRestored && record.version >= memory.version
            && record.owner != NodeID(index: 1 - index)
    }
}
