internal import HeapModule
internal import TransitionGraph

/// Yields the synapses of a transition graph in execution order. A synapse is an action together with its inputs, the
/// actions that must complete first.
///
/// The order is that of repeated passes over the graph from first to last, where each pass runs the synapses whose
/// inputs have all completed. The queue computes it without rescanning waiting synapses. When a synapse's last input
/// completes, the synapse runs in the same pass if it comes later in the graph, and otherwise in the next pass.
struct SynapseQueue {
    private let synapses: [TransitionGraph.Synapse]
    /// The number of incomplete inputs of each synapse.
    private var missing: [Int]
    /// The synapses that are waiting for each action.
    private var waiting: [TransitionGraph.ActionID: [Int]] = [:]
    /// The runnable synapses. Each key encodes the pass and then the position.
    private var ready = Heap<Int>()
    private var round = 0
    private var position = -1

    init(_ synapses: [TransitionGraph.Synapse]) {
        self.synapses = synapses
        missing = synapses.map(\.inputs.count)
        for (index, synapse) in synapses.enumerated() {
            for input in synapse.inputs { waiting[input, default: []].append(index) }
            if synapse.inputs.isEmpty { ready.insert(index) }
        }
    }

    /// The priority of synapses that run even after a failure.
    private static let infinity = 1_000_000

    static func survivesAbort(_ synapse: TransitionGraph.Synapse) -> Bool { synapse.priority >= infinity }

    /// Returns the next synapse to execute, or `nil` if none of the remaining ones can ever run.
    mutating func next() -> TransitionGraph.Synapse? {
        guard let key = ready.popMin() else { return nil }
        (round, position) = key.quotientAndRemainder(dividingBy: synapses.count)
        return synapses[position]
    }

    /// Marks an action as complete. If it failed, its dependents keep waiting unless they have infinite priority.
    mutating func markComplete(_ action: TransitionGraph.ActionID, hasFailed: Bool) {
        for index in waiting[action] ?? [] where !hasFailed || Self.survivesAbort(synapses[index]) {
            missing[index] -= 1
            if missing[index] == 0 { ready.insert((index > position ? round : round + 1) * synapses.count + index) }
        }
    }
}
