import Agents
import Basics
import CIBReading
import Executor
import Testing
import XMLTree

extension ExecutorHarness {
    /// Ends the daemon, and starts another with what the journal has.
    mutating func restart(commandProgram: String? = nil, isOfFormerCluster: Bool = false) {
        var settings = ExecutorSettings(nodeName: "a")
        settings.commandProgram = commandProgram
        settings.inventory = Inventory(journal: Array(journal.values), isOfFormerCluster: isOfFormerCluster)
        executor = OperationExecutor(settings: settings)
    }

    /// The operation and the exit code of each entry that the node would report.
    fileprivate var reported: [String] {
        executor.inventory.history { _ in nil }.flatMap(\.element.children).map {
            "\($0["operation"] ?? "") \($0["rc-code"] ?? "")"
        }
    }
}

@Suite struct InventoryTests {
    @Test func resourceIsInTheJournalBeforeItsAgentRunsAndUntilItHasStopped() throws {
        var bench = ExecutorHarness()
        bench.send(.executionRequested(request("start")))
        let note = bench.effects.firstIndex { if case .note(.active) = $0 { true } else { false } }
        let run = bench.effects.firstIndex { if case .run = $0 { true } else { false } }
        #expect(try #require(note) < #require(run))
        for run in bench.runs { bench.end(run.id, 0) }
        bench.end(try bench.begin(request("stop")), 1)
        #expect(bench.journal.count == 1, "a failed stop proves nothing")
        bench.end(try bench.begin(request("stop")), 0)
        var inherited = Inventory(journal: Array(bench.journal.values))
        #expect(!inherited.contains("d") && inherited.removeWhatEndsWithAnExit() == [.stopped("d")])
        bench.send(.historyForgotten(resource: "d"))
        #expect(bench.journal.isEmpty)
    }

    @Test func nextDaemonStopsWithTheOriginalParameters() throws {
        var bench = ExecutorHarness()
        let value = "two\nlines, <\"quoted\">"
        bench.end(try bench.begin(request("start", [.init("state", value)])), 0)
        bench.restart()
        bench.end(try bench.begin(request("stop", [.init("state", "new")])), 0)
        #expect(bench.results.map { $0.request["state"] } == [value])
    }

    @Test(
        arguments: [
            ("promote", 0, ["promote 0"]), ("stop", 1, ["monitor 1"]), ("start", nil, ["monitor 1"]),
            ("migrate_to", nil, ["migrate_to 1"]), ("reload-agent", nil, ["start 0"]),
        ] as [(String, Int32?, [String])])
    func nextDaemonReportsAnUnfinishedOrFailedActionAsDoubtful(operation: String, code: Int32?, expected: [String])
        throws
    {
        var bench = ExecutorHarness()
        bench.end(try bench.begin(request("start")), 0)
        bench.end(try bench.begin(request("monitor", interval: 10_000)), 0)
        let run = try bench.begin(request(operation))
        if let code { bench.end(run, code) }
        bench.restart()
        #expect(bench.reported == expected)
    }

    @Test func resourcesOfAFormerClusterAreNotReportedButStillCountAsRunning() throws {
        var bench = ExecutorHarness()
        bench.end(try bench.begin(request("start")), 0)
        bench.journal["damaged"] = "<lrm_resource"
        bench.restart(isOfFormerCluster: true)
        #expect(bench.reported.isEmpty && bench.executor.resourcesThatMayRun == ["d"])
        for case .active(let id, let item) in bench.executor.inventory.releases { bench.journal[id] = item }
        bench.restart()
        #expect(bench.reported.isEmpty)
    }
}
