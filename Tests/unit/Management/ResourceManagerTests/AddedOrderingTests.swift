import Basics
import CIB
import CIBReading
import Executor
import Fencing
import Scheduler
import Testing
import TransitionGraph

@testable import ResourceManager

/// The orderings that are added to a finished graph: for probes by the scheduler, for actions in flight by the controller.
@Suite struct AddedOrderingTests {
    private func action(_ id: Int, _ resource: String, _ operation: String = "start") -> TransitionGraph.Action {
        TransitionGraph.Action(
            id: .init(id), kind: .resource, operation: operation, operationKey: "\(resource)_\(operation)_0",
            node: "n1", resource: .init(id: resource, standard: "ocf", provider: "heartbeat", type: "Dummy"))
    }

    private func graph(_ actions: [TransitionGraph.Action], _ inputs: [Int: [Int]] = [:]) -> TransitionGraph {
        TransitionGraph(
            actions: actions,
            synapses: actions.map { action in
                let inputs = (inputs[action.id.rawValue] ?? []).map { TransitionGraph.ActionID($0) }
                return .init(id: action.id.rawValue, actions: [action.id], inputs: inputs)
            })
    }

    private func inputs(_ graph: TransitionGraph) -> [[Int]] { graph.synapses.map { $0.inputs.map(\.rawValue) } }

    /// The database starts, then the shop, then the mail.
    private var former: TransitionRun {
        let point = TransitionGraph.Action(
            id: .init(9), kind: .pseudo, operation: "running", operationKey: "database-group_running_0")
        let actions = [action(1, "database"), point, action(2, "shop"), action(3, "mail")]
        return TransitionRun(id: 1, graph: graph(actions, [9: [1], 2: [9], 3: [2]]))
    }

    @Test func orderingAfterInFlightActionCarriesOverToTheNextTransition() {
        #expect(Set(former.operations(after: .init(1)).map(\.operationKey)) == ["shop_start_0", "mail_start_0"])
        #expect(former.operations(after: .init(3)).isEmpty)
        // For the new schedule the database runs already: the shop would start at once.
        var next = graph([action(4, "shop"), action(5, "database"), action(6, "other")])
        next.keepOrder(after: [.init(action: .init(5), later: former.operations(after: .init(1)))])
        #expect(inputs(next) == [[5], [], []])
        next.keepOrder(after: [.init(action: .init(5), later: former.operations(after: .init(1)))])
        #expect(inputs(next) == [[5], [], []])
    }

    @Test func orderingIsNotCarriedOverIfTheNewTransitionReversesIt() {
        var next = graph([action(4, "shop"), action(5, "database")], [5: [4]])
        next.keepOrder(after: [.init(action: .init(5), later: former.operations(after: .init(1)))])
        #expect(inputs(next) == [[], [4]])
    }

    /// A database was refreshed: the shop on the other node, which needs it, was to be restarted at once.
    @Test func restartOfDependentResourceWaitsForTheProbeOfItsDependency() {
        let probe = action(1, "database", "monitor")
        let shop = [action(3, "shop", "stop"), action(4, "shop")]
        var plan = graph([probe, action(2, "database")] + shop, [2: [1], 4: [2, 3]])
        plan.holdRestartsForProbes()
        #expect(inputs(plan) == [[], [1], [1], [2, 3]])
        // One that fails is stopped at once, although another node is asked whether it runs there.
        let database = [action(2, "database"), action(5, "database", "stop")]
        var recovery = graph([probe] + database + shop, [2: [1, 5], 4: [2], 5: [3]])
        let before = recovery
        recovery.holdRestartsForProbes()
        #expect(recovery == before)
    }

    /// A node is back from maintenance, where the database may still be promoted.
    @Test(arguments: [("database", "database"), ("database:0", "database:1")])
    func promotionWaitsForProbesOfTheSameResource(probed: String, promoted: String) {
        let probes = [action(1, "storage", "monitor"), action(2, probed, "monitor")]
        var plan = graph(probes + [action(3, promoted, "promote")], [2: [1]])
        plan.holdPromotionsForProbes()
        #expect(inputs(plan) == [[], [1], [2]])
    }

    /// The graph lacks both probe orderings. If the controller added them, it would start only the probes.
    @Test func controllerAddsNoOrderingWhileNoActionIsInFlight() throws {
        let probes = [action(1, "database", "monitor"), action(2, "queue", "monitor")]
        let changes = [
            action(3, "database"), action(4, "shop", "stop"), action(5, "shop"), action(6, "queue", "promote"),
        ]
        let plan = graph(probes + changes, [3: [1], 5: [3, 4]])
        let context = Controller.Context(
            settings: ManagerSettings(
                member: GroupMember(node: NodeID(1), processID: 1), nodeName: "n1",
                nodes: [NamedNode(id: NodeID(1), name: "n1")]),
            document: CIBDocument(), options: ClusterOptions(), dependencies: ResourceDependencies(),
            inFlight: InFlightActions(), backoff: FencingBackoff(), now: .origin, wallTime: WallTime(seconds: 0),
            isSettled: true, awaitsChanges: false)
        var controller = Controller()
        var effects: [Controller.Effect] = []
        controller.receive(.activated(transitionUUID: "uuid"), in: context, into: &effects)
        let id = try #require(controller.pendingSchedule)
        controller.receive(.computed(id, .computed(ComputedSchedule(graph: plan))), in: context, into: &effects)
        let started = effects.compactMap { if case .execute(let order) = $0 { order.action } else { nil } }
        #expect(started == [1, 2, 4, 6])
    }

    @Test func promotionDoesNotWaitForProbesIfThatWouldCreateAnOrderingCycle() {
        let promotions = [action(1, "storage", "promote"), action(2, "database", "promote")]
        let probes = [action(3, "storage", "monitor"), action(4, "database", "monitor")]
        var plan = graph(promotions + probes, [3: [2], 4: [1]])
        let before = plan
        plan.holdPromotionsForProbes()
        #expect(plan == before)
    }
}
