import Agents
import Basics
import CIB
import CIBReading
import Executor
import Testing
import TransitionGraph
import XMLTree

@testable import ResourceManager

@Suite struct TransitionRunTests {
    private func graph(_ inputs: [[Int]], settings: [XMLElement.Attribute] = []) -> TransitionGraph {
        let actions = inputs.indices.map { index in
            TransitionGraph.Action(
                id: .init(index + 1), kind: .resource, operation: "start", operationKey: "r\(index + 1)_start_0",
                node: "n\(index % 2 + 1)")
        }
        let synapses = inputs.enumerated().map { index, inputs in
            TransitionGraph.Synapse(id: index, actions: [.init(index + 1)], inputs: inputs.map { .init($0) })
        }
        return TransitionGraph(settings: settings, actions: actions, synapses: synapses)
    }

    private func take(
        _ run: inout TransitionRun, loads: [String: LoadLevel] = [:], memberCount: Int = 2
    ) -> [Int] {
        var machines = NodeLoads()
        machines.levels = loads
        let limits = ActionLimits(run: run, options: ClusterOptions(), loads: machines, memberCount: memberCount)
        var taken: [Int] = []
        while let action = run.takeNext(within: limits) { taken.append(action.id.rawValue) }
        return taken
    }

    @Test func actionIsReadyWhenAllItsInputsAreDone() {
        var run = TransitionRun(id: 1, graph: graph([[], [], [1, 2], [3]]))
        #expect(take(&run) == [1, 2])
        run.confirm(.init(1))
        #expect(take(&run) == [])
        run.confirm(.init(2))
        #expect(take(&run) == [3])
        #expect(!run.isFinished)
        run.confirm(.init(3))
        #expect(take(&run) == [4])
        run.confirm(.init(4))
        #expect(run.isFinished)
        #expect(run.doneCount == 4)
    }

    /// In a switch of many services each would else be away for as long as the first monitors of all those before it take.
    @Test func startRunsBeforeRecurringMonitorThatWasQueuedEarlier() {
        var graph = graph([[], [], []])
        graph.actions[0].operation = "monitor"
        graph.actions[0].attributes = [.init("CRM_meta_interval", "10000")]
        var run = TransitionRun(id: 1, graph: graph)
        #expect(take(&run) == [2, 3, 1])
    }

    /// 2 and 3 tell that 1 is over, and 4 needs what 1 was to do.
    @Test func failedActionBlocksItsDependentsExceptNotifications() {
        var graph = graph([[], [1], [2], [2]])
        for index in 1...2 { graph.synapses[index].priority = 1_000_000 }
        var run = TransitionRun(id: 1, graph: graph)
        #expect(take(&run) == [1])
        run.fail(.init(1))
        for told in 2...3 {
            #expect(run.takeDueNotifications().map(\.id.rawValue) == [told])
            run.confirm(.init(told))
        }
        #expect(take(&run) == [] && run.isFinished)
    }

    @Test func failedActionBlocksItsDependents() {
        var run = TransitionRun(id: 1, graph: graph([[], [1], []]))
        #expect(take(&run) == [1, 3])
        run.fail(.init(1))
        run.confirm(.init(1))
        run.confirm(.init(3))
        #expect(run.isFinished)
        #expect(run.states == [.failed, .waiting, .done])
    }

    @Test func actionsBlockedByAnEarlierTransitionRunInOrderOnceUnblocked() {
        var run = TransitionRun(id: 1, graph: graph([[], [], []]))
        let limits = ActionLimits(run: run, options: ClusterOptions(), loads: NodeLoads(), memberCount: 2)
        let taken = run.takeNext(
            within: limits, obstacle: { $0.id.rawValue < 3 ? .earlierAction(transitionKey: "slow") : nil })
        #expect(taken?.id.rawValue == 3)
        run.confirm(.init(3))
        #expect(!run.isFinished)
        run.release { $0 == .earlierAction(transitionKey: "other") }
        #expect(take(&run) == [])
        run.release { $0 == .earlierAction(transitionKey: "slow") }
        #expect(take(&run) == [1, 2])
    }

    @Test func actionWithAnInputMissingFromTheGraphNeverRuns() {
        var run = TransitionRun(id: 1, graph: graph([[99]]))
        #expect(take(&run).isEmpty)
        #expect(run.isFinished)
        run.confirm(.init(99))
        #expect(take(&run).isEmpty)
    }

    @Test func batchLimitAndNodeActionLimitCapConcurrentActions() {
        var run = TransitionRun(
            id: 1, graph: graph(Array(repeating: [], count: 100), settings: [.init("batch-limit", "5")]))
        #expect(take(&run) == [1, 2, 3, 4, 5])
        run.confirm(.init(2))
        run.fail(.init(3))
        #expect(take(&run) == [6, 7])
        var unlimited = TransitionRun(id: 1, graph: graph(Array(repeating: [], count: 100)))
        let limit = ActionLimits.defaultNodeLimit()
        #expect(take(&unlimited) == Array(1...2 * limit))
        // A place is free on the first node only.
        unlimited.confirm(.init(1))
        #expect(take(&unlimited) == [2 * limit + 1])
    }

    @Test func nodeShutdownWaitsForAllOtherActionsOnThatNode() {
        var plan = graph([[], [], []])
        plan.actions[1].operation = "do_shutdown"
        plan.actions[1].kind = .cluster
        plan.actions[1].node = "n1"
        var run = TransitionRun(id: 1, graph: plan)
        #expect(take(&run) == [1, 3])
        run.confirm(.init(1))
        #expect(take(&run) == [])
        run.confirm(.init(3))
        #expect(take(&run) == [2])
    }

    @Test func dcShutdownRunsAfterAllOtherActions() {
        var plan = graph([[], [], [1]])
        plan.actions[1].operation = "do_shutdown"
        plan.actions[1].kind = .cluster
        plan.actions[1].node = "n2"
        var run = TransitionRun(id: 1, graph: plan, dcName: "n2")
        #expect(take(&run) == [1])
        run.confirm(.init(1))
        #expect(take(&run) == [3])
        run.confirm(.init(3))
        #expect(take(&run) == [2])
    }

    @Test func higherNodeLoadLowersTheActionLimit() {
        func count(_ loads: [String: LoadLevel], members: Int) -> Int {
            var run = TransitionRun(id: 1, graph: graph(Array(repeating: [], count: 100)))
            return take(&run, loads: loads, memberCount: members).count
        }
        let all = ActionLimits.defaultNodeLimit()
        #expect(count(["n1": .moderate], members: 2) == all / 4 + all)
        // One machine that can do no more slows the whole cluster down.
        #expect(count(["n1": .high], members: 4) == 2)
    }

    @Test(arguments: [(1.9, LoadLevel.negligible), (2, .noticeable), (2.6, .moderate), (3.3, .high)])
    func loadLevelComparesTheLoadAverageWithThresholdScaledByCPUCount(average: Double, level: LoadLevel) {
        #expect(LoadLevel(average: average, processors: 2, threshold: 0.8) == level)
        #expect(LoadLevel(average: average * 0.3, processors: 1, threshold: 0.8) == level)
    }
}

@Suite struct ControllerBookkeepingTests {
    @Test func relatedResourcesBelongToOneComponentOfTheDependencyGraph() throws {
        let configuration = try XMLElement(
            parsing: """
                <configuration><resources><primitive id="a"/><primitive id="b"/><primitive id="c"/>
                <group id="g"><primitive id="d"/><primitive id="e"/></group><clone id="cl"><primitive id="f"/></clone>
                <bundle id="web"/></resources><constraints><rsc_colocation id="x" rsc="a" with-rsc="b"/>
                <rsc_order id="y"><resource_set id="s"><resource_ref id="g"/><resource_ref id="cl"/></resource_set>
                </rsc_order><rsc_location id="l" rsc="c" node="n1"/></constraints></configuration>
                """)
        let dependencies = ResourceDependencies(configuration: configuration)
        #expect(dependencies.component(of: "a") == dependencies.component(of: "b"))
        #expect(dependencies.component(of: "d") == dependencies.component(of: "f:1"))
        #expect(dependencies.component(of: "a") != dependencies.component(of: "c"))
        #expect(dependencies.component(of: "a") != dependencies.component(of: "g"))
        #expect(dependencies.component(of: "web-podman-0") == dependencies.component(of: "web-ip-10.0.0.1"))
        #expect(dependencies.component(of: "deleted") == dependencies.component(of: "deleted"))
        #expect(dependencies.component(of: "deleted") != dependencies.component(of: "web"))
    }

    @Test func cibBootstrapOptionsOverrideOtherPropertySets() throws {
        let document = try CIBDocument(
            XMLElement(
                parsing: """
                    <cib><configuration><crm_config>
                    <cluster_property_set id="x"><nvpair id="1" name="cluster-delay" value="5s"/></cluster_property_set>
                    <cluster_property_set id="cib-bootstrap-options"><nvpair id="2" name="cluster-delay" value="7s"/>
                    <nvpair id="4" name="cluster-recheck-interval" value="PT5S"/><nvpair id="3" name="start-failure-is-fatal" value="no"/></cluster_property_set>
                    </crm_config></configuration></cib>
                    """))
        let options = ClusterOptions(ConfigurationReader(document.configuration).options)
        #expect(options.clusterDelay == .seconds(7))
        #expect(options.recheckInterval == .seconds(5))
        #expect(!options.startFailureIsFatal)
        #expect(options.fencingMaxAttempts == 10)
    }

    @Test func failCountIncrementsPerFailureAndSaturatesAtInfinity() throws {
        var document = CIBDocument()
        func fail(_ operation: String, _ interval: Duration, isFatal: Bool = true, ignored: Bool = false) throws {
            let report = ActionReport(
                node: NodeID(1), transitionKey: "1:1:0:u",
                key: OperationKey(resource: "web", operation: operation, interval: interval), status: .done,
                code: .genericError, expectedCode: .ok, exitReason: "", ignoresFailure: ignored, isCancellation: false)
            let changes = FailCountUpdates.changes(
                for: report, in: document, startFailureIsFatal: isFatal, wallTime: WallTime(seconds: 9))
            try document.apply(CIBChange(changes, origin: CIBOrigin(node: "n1", client: "t", user: "t", seconds: 9)))
        }
        func count(_ name: String) -> String? { document.transientAttribute("fail-count-web#\(name)", of: NodeID(1)) }
        try fail("monitor", .zero)
        #expect(document.nodeState(of: NodeID(1)) == nil)
        try fail("monitor", .seconds(10))
        try fail("monitor", .seconds(10))
        #expect(count("monitor_10000") == "2")
        #expect(document.transientAttribute("last-failure-web#monitor_10000", of: NodeID(1)) == "9")
        try fail("start", .zero, isFatal: false)
        #expect(count("start_0") == "1")
        try fail("start", .zero)
        #expect(count("start_0") == "INFINITY")
        try fail("start", .zero, isFatal: false)
        #expect(count("start_0") == "INFINITY")
        try fail("promote", .zero, ignored: true)
        #expect(count("promote_0") == nil)
        #expect(document.transientAttribute("last-failure-web#promote_0", of: NodeID(1)) == "9")
    }
}
