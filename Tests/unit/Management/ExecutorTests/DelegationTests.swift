import Agents
import Basics
import Executor
import Testing

/// Operations that the executor delegates, and the ordering of results that arrive within the same second.
@Suite struct DelegationTests {
    private let connection = AgentReference(.ocf, provider: "pacemaker", "remote")

    private func delegated(_ bench: ExecutorHarness) -> [(run: AgentRunID, operation: String)] {
        bench.effects.compactMap {
            if case .delegate(let run, let request) = $0 { (run, request.operation) } else { nil }
        }
    }

    @Test func executorReportsTheResultOfDelegatedRemoteConnectionStart() throws {
        var bench = ExecutorHarness()
        bench.send(.executionRequested(request("start", of: "r1", agent: connection)))
        let start = try #require(delegated(bench).first)
        // What the agent says about itself may be read meanwhile.
        for run in bench.runs { bench.send(.agentFinished(run.id, AgentOutcome(.exited(1)))) }
        bench.send(
            .delegatedOperationFinished(
                start.run, DelegatedOutcome(.timedOut, .genericError, exitReason: "nobody is there")))
        #expect(bench.results.map(\.status) == [.timedOut])
        #expect(bench.results.first?.exitReason == "nobody is there")
    }

    @Test func executorForRemoteNodeDelegatesOperationsInsteadOfRunningAgents() throws {
        var settings = ExecutorSettings(nodeName: "r1")
        settings.isRemote = true
        var bench = ExecutorHarness(executor: OperationExecutor(settings: settings, lastCall: 41))
        bench.send(.executionRequested(request("monitor", interval: 1000)))
        #expect(bench.runs.isEmpty && delegated(bench).map(\.operation) == ["monitor", "meta-data"])
        let runs = delegated(bench).map(\.run)
        bench.send(.delegatedOperationFinished(runs[1], DelegatedOutcome(.done, .ok, output: "<resource-agent/>")))
        bench.send(.delegatedOperationFinished(runs[0], DelegatedOutcome(.done, .ok)))
        #expect(bench.results.map(\.callID) == [42])
        // One that is cancelled while it runs there ends unheard.
        bench.pass(.seconds(1))
        bench.send(.timerFired(.init(request("monitor", interval: 1000).key)))
        let run = try #require(delegated(bench).first?.run)
        bench.send(.cancellationRequested(request("monitor", interval: 1000).key))
        bench.send(.delegatedOperationFinished(run, DelegatedOutcome(.done, .notRunning)))
        #expect(bench.results.isEmpty)
    }

    @Test func twoMonitorResultsWithinOneSecondGetDistinctTimestamps() throws {
        var bench = ExecutorHarness()
        let first = try bench.begin(request("monitor", interval: 100))
        bench.end(first, 0)
        let before = try #require(bench.results.first?.lastChange.seconds)
        bench.pass(.milliseconds(100))
        bench.send(.timerFired(.init(request("monitor", interval: 100).key)))
        bench.end(try #require(bench.runs.first?.id), 7)
        #expect(bench.results.first?.lastChange.seconds == before + 1)
    }
}
