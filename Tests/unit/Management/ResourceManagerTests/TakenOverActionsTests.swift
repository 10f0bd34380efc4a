import Agents
import Executor
import Testing
import TransitionGraph
import XMLTree

@testable import ResourceManager

/// Tests which operations from earlier transitions count toward the current one.
@Suite struct TakenOverActionsTests {
    private func action(
        _ id: Int, _ operation: String, _ attributes: [XMLElement.Attribute] = []
    ) -> TransitionGraph.Action {
        TransitionGraph.Action(
            id: .init(id), kind: .resource, operation: operation, operationKey: "r_\(operation)_0", node: "n1",
            resource: .init(id: "r", standard: "ocf", provider: "heartbeat", type: "Dummy"), attributes: attributes)
    }

    private func earlier(
        _ operation: String, _ attributes: [XMLElement.Attribute] = []
    ) -> TakenOverActions.EarlierOperation {
        let request = OperationRequest(
            resource: "r", agent: AgentReference(.ocf, provider: "heartbeat", "Dummy"), operation: operation,
            attributes: attributes, transitionKey: "old \(operation)")
        return .init(node: "n1", request: request, status: .isUnderWay)
    }

    private func taken(
        _ earlier: [TakenOverActions.EarlierOperation], _ actions: [TransitionGraph.Action]
    ) -> [Int] {
        let taken = TakenOverActions(earlier, in: TransitionGraph(settings: [], actions: actions, synapses: []))
        return actions.filter { taken.status(of: $0) != nil }.map(\.id.rawValue)
    }

    @Test func newTransitionTakesOverAnIdenticalInFlightOperation() {
        #expect(taken([earlier("start")], [action(1, "start")]) == [1])
        #expect(taken([earlier("stop")], [action(1, "start"), action(2, "stop")]) == [2])
        #expect(taken([earlier("stop"), earlier("start")], [action(1, "start"), action(2, "stop")]) == [1, 2])
    }

    @Test func newTransitionDoesNotTakeOverInFlightStartIfItRestartsTheResource() {
        #expect(taken([earlier("start")], [action(1, "start"), action(2, "stop")]) == [])
    }

    @Test func newTransitionDoesNotTakeOverOperationsThatAreUnsafeToReuse() {
        #expect(taken([earlier("start")], [action(1, "start", [.init("colour", "red")])]) == [])
        for name in ["CRM_meta_notify", "CRM_meta_master_max"] {
            let attributes = [XMLElement.Attribute(name, "true")]
            #expect(taken([earlier("start", attributes)], [action(1, "start", attributes)]) == [])
        }
        #expect(taken([earlier("migrate_to")], [action(1, "migrate_to")]) == [])
    }

    @Test func actionIsDoneWhenTheOperationItTookOverCompletes() {
        let plan = TransitionGraph(settings: [], actions: [action(1, "start")], synapses: [])
        var taken = TakenOverActions([earlier("start")], in: plan)
        #expect(taken.action("old start") == .init(1))
        taken.end("old start")
        #expect(taken.status(of: action(1, "start")) == .isDone)
        // A notification of the replaced transition may have the same ID.
        #expect(taken.status(of: action(1, "notify")) == nil)
        taken.forget("old start")
        #expect(taken.action("old start") == nil && taken.status(of: action(1, "start")) == nil)
    }
}
