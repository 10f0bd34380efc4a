import Testing
import XMLTree

@testable import TransitionGraph

@Suite struct StalledSynapsesTests {
    private typealias ActionID = TransitionGraph.ActionID

    /// One action a synapse: what it waits for, by number.
    private func graph(_ inputs: [Int: [Int]]) -> TransitionGraph {
        let ids = inputs.keys.sorted()
        return TransitionGraph(
            actions: ids.map {
                .init(id: .init($0), kind: .pseudo, operation: "start", operationKey: "r\($0)_start_0")
            },
            synapses: ids.enumerated().map { position, id in
                .init(id: position, actions: [.init(id)], inputs: (inputs[id] ?? []).map { .init($0) })
            })
    }

    @Test func acyclicGraphHasNoStalledSynapses() {
        #expect(graph([1: [], 2: [1], 3: [1, 2], 4: []]).stalledSynapses() == [])
        #expect(TransitionGraph().stalledSynapses() == [])
    }

    @Test func sparseAndNegativeActionIDsAreSupported() {
        let far = 9_000_000_000
        let graph = graph([-5: [], 7: [-5], far: [7, far + 1], far + 1: [far]])
        #expect(graph.stalledSynapses() == [2, 3])
        #expect(graph.document() == Array(graph.xml.formatted().utf8))
    }

    @Test func orderingCycleStallsTheActionsThatDependOnIt() {
        let graph = graph([1: [], 2: [1, 4], 3: [2], 4: [3], 5: [4], 6: [1]])
        let stalled = graph.stalledSynapses()
        #expect(stalled == [1, 2, 3, 4])
        #expect(graph.obstacles(of: stalled) == [.cycle([ActionID(2), ActionID(4), ActionID(3)])])
    }

    @Test func actionThatWaitsForItselfIsReportedAsCycle() {
        #expect(graph([1: [1]]).obstacles(of: [0]) == [.cycle([ActionID(1)])])
    }

    @Test func missingInputActionDoesNotStallUnrelatedActions() {
        var graph = graph([1: [9], 2: [1], 3: []])
        let stalled = graph.stalledSynapses()
        #expect(graph.obstacles(of: stalled) == [.absent(ActionID(9), neededBy: ActionID(1))])
        graph.removeSynapses(stalled)
        #expect(graph.actions.map(\.id) == [ActionID(3)])
        #expect(graph.synapses == [.init(id: 0, actions: [ActionID(3)], inputs: [])])
    }

    @Test func actionRoutedThroughOfflineNodeStallsWithItsDependents() {
        var graph = graph([1: [], 2: [1], 3: []])
        graph.actions[0].routerNode = "down"
        graph.actions[2].routerNode = "up"
        let unreachable = graph.synapses(routedThrough: ["down"])
        let stalled = graph.stalledSynapses(unreachable: unreachable)
        #expect(stalled == [0, 1])
        #expect(graph.obstacles(of: stalled, unreachable: unreachable) == [.unreachable(ActionID(1))])
        #expect(graph.synapses(routedThrough: []) == [])
    }

    @Test func parserRejectsGraphWithMissingInputActionByDefault() throws {
        var graph = graph([1: [9]])
        graph.absentActions = [
            .init(id: .init(9), kind: .resource, operation: "stop", operationKey: "r9_stop_0", node: "a")
        ]
        #expect(graph.document() == Array(graph.xml.formatted().utf8))
        #expect(try TransitionGraph(xml: graph.xml, allowsAbsent: true) == graph)
        #expect(throws: (any Error).self) { try TransitionGraph(xml: graph.xml) }
    }
}
