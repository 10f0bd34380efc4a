import Basics
import Foundation
import Scheduler
import TestSupport
import Testing
import TransitionGraph
import XMLTree

/// A directory in `Scenarios`, with a cluster state and the expected scheduler output.
struct Scenario: CustomTestStringConvertible {
    let directory: URL
    var testDescription: String { directory.lastPathComponent }

    static let all: [Scenario] = {
        let top = URL(filePath: checkout + "/Tests/unit/Management/SchedulerTests/Scenarios")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: top.path())) ?? []
        return names.filter { !$0.hasPrefix(".") }.sorted().map { Scenario(directory: top.appending(path: $0)) }
    }()

    func text(_ name: String) throws -> String {
        try String(contentsOf: directory.appending(path: name), encoding: .utf8)
    }

    /// The CIB, evaluated at its own `execution-date`.
    func input() throws -> SchedulerInput {
        let cib = try XMLElement(parsing: Array(text("cib.xml").utf8))
        let now = try #require(cib["execution-date"].flatMap { Int64($0) })
        return SchedulerInput(cib: cib, now: WallTime(seconds: now))
    }
}

@Suite struct ScenarioTests {
    @Test(arguments: Scenario.all)
    func scenarioProducesItsExpectedSummaryAndGraph(scenario: Scenario) throws {
        let output = schedule(try scenario.input())
        #expect(output.summary.text == (try scenario.text("expected.summary.txt")))
        let expected = try TransitionGraph(xml: XMLElement(parsing: Array(scenario.text("expected.graph.xml").utf8)))
        #expect(describe(output.graph) == describe(expected))
    }

    @Test(arguments: Scenario.all)
    func schedulerIsDeterministicForEveryScenario(scenario: Scenario) throws {
        let input = try scenario.input()
        let (first, second) = (schedule(input), schedule(input))
        #expect(first.graph == second.graph)
        #expect(first.summary == second.summary)
        #expect(first.placement == second.placement)
    }

    @Test(arguments: Scenario.all, ["0", "1"])
    func unfenceableNodesAreThoseOfAWholeSchedule(scenario: Scenario, quorum: String) throws {
        var input = try scenario.input()
        input.cib["have-quorum"] = quorum
        #expect(findUnfenceableNodes(input) == schedule(input).unfenceable)
    }

    @Test(arguments: Scenario.all)
    func transitionGraphRoundTripsThroughXML(scenario: Scenario) throws {
        let graph = schedule(try scenario.input()).graph
        #expect(try TransitionGraph(xml: graph.xml) == graph)
    }

    @Test(arguments: Scenario.all)
    func everyScenarioHasReadmeWithTitle(scenario: Scenario) throws {
        #expect(try scenario.text("README.md").hasPrefix("# "))
    }

    /// The actions by name with what they wait for: what a graph means, whatever its numbers.
    private func describe(_ graph: TransitionGraph) -> [String] {
        var names: [TransitionGraph.ActionID: String] = [:]
        for action in graph.actions {
            names[action.id] = [action.operationKey, action.internalOperationKey ?? "", action.node ?? ""]
                .joined(separator: " ")
        }
        var inputs: [TransitionGraph.ActionID: [String]] = [:]
        for synapse in graph.synapses {
            for action in synapse.actions { inputs[action] = synapse.inputs.compactMap { names[$0] }.sorted() }
        }
        return graph.actions.map { action in
            let attributes = action.attributes.map { "\($0.name)=\($0.value)" }.joined(separator: " ")
            return "\(action.kind) \(names[action.id] ?? "") [\(attributes)] after \(inputs[action.id] ?? [])"
        }.sorted()
    }
}
