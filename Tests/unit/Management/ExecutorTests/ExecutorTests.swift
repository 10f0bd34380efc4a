import Agents
import Basics
import Executor
import Testing
import XMLTree

/// A test harness that feeds events to an executor and records its effects.
struct ExecutorHarness {
    var executor = OperationExecutor(settings: ExecutorSettings(nodeName: "a"))
    var now = Instant.origin
    var effects: [OperationExecutor.Effect] = []
    var journal: [String: String] = [:]

    mutating func send(_ event: OperationExecutor.Event) {
        effects = executor.receive(
            event, at: now, wallTime: WallTime(seconds: 1_700_000_000 + now.nanoseconds / 1_000_000_000))
        executor.checkInvariants()
        for case .note(let note) in effects {
            if case .active(let resource, let item) = note { journal[resource] = item }
            if case .stopped(let resource) = note { journal[resource] = nil }
        }
    }

    mutating func pass(_ duration: Duration) { now = now + duration }

    /// The runs begun by the last event, with their first argument.
    var runs: [(id: AgentRunID, argument: String)] {
        effects.compactMap { if case .run(let id, let call) = $0 { (id, call.arguments.first ?? "") } else { nil } }
    }

    var results: [OperationResult] {
        effects.compactMap { if case .finished(let result) = $0 { result } else { nil } }
    }

    /// Begins an operation and answers the run of its agent's meta-data, if there is one; the operation's own run.
    mutating func begin(_ request: OperationRequest) throws -> AgentRunID {
        send(.executionRequested(request))
        let begun = runs
        for run in begun where run.argument == "meta-data" {
            send(.agentFinished(run.id, AgentOutcome(.exited(0), output: "<resource-agent/>")))
        }
        return try #require(begun.first { $0.argument == request.operation }).id
    }

    mutating func end(_ run: AgentRunID, _ code: Int32) { send(.agentFinished(run, AgentOutcome(.exited(code)))) }
}

let dummy = AgentReference(.ocf, provider: "pacemaker", "Dummy")

func request(
    _ operation: String, of resource: String = "d", interval: Int = 0, expected: Int = 0,
    _ more: [XMLElement.Attribute] = [], agent: AgentReference = dummy, transition: Int = 1
) -> OperationRequest {
    OperationRequest(
        resource: resource, agent: agent, operation: operation,
        attributes: [.init("CRM_meta_timeout", "20000"), .init("CRM_meta_interval", String(interval))] + more,
        transitionKey: "3:\(transition):\(expected):3b4f2b6e-0000-4000-8000-000000000000")
}

@Suite struct OperationOrderTests {
    @Test func operationsOnOneResourceRunSequentially() throws {
        var bench = ExecutorHarness()
        let start = try bench.begin(request("start"))
        bench.send(.executionRequested(request("monitor")))
        #expect(bench.runs.isEmpty)
        bench.pass(.milliseconds(30))
        bench.end(start, 0)
        let monitor = try #require(bench.runs.first)
        #expect(monitor.argument == "monitor")
        bench.pass(.milliseconds(5))
        bench.end(monitor.id, 0)
        #expect(bench.results.map(\.queueTime) == [.milliseconds(30)])
        #expect(bench.results.map(\.executionTime) == [.milliseconds(5)])
    }

    /// `record-pending` determines whether the history records an operation that is still running.
    @Test(arguments: [(nil, true), ("true", true), ("false", false)])
    func pendingOperationIsRecordedUnlessRecordPendingIsFalse(value: String?, isRecorded: Bool) {
        var bench = ExecutorHarness()
        bench.send(.executionRequested(request("start", value.map { [.init("CRM_meta_record_pending", $0)] } ?? [])))
        let isBegun = bench.effects.contains { if case .began = $0 { true } else { false } }
        #expect(isBegun == isRecorded && bench.runs.contains { $0.argument == "start" })
    }

    @Test func operationsOnDifferentResourcesRunConcurrently() throws {
        var bench = ExecutorHarness()
        _ = try bench.begin(request("start", of: "d"))
        bench.send(.executionRequested(request("start", of: "e")))
        #expect(bench.runs.map(\.argument) == ["start"])
    }

    @Test func recurringMonitorDoesNotReportAnUnchangedResult() throws {
        var bench = ExecutorHarness()
        let first = try bench.begin(request("monitor", interval: 10_000))
        bench.end(first, 0)
        let timer = OperationExecutor.Timer(OperationKey(resource: "d", operation: "monitor", interval: .seconds(10)))
        #expect(bench.results.map(\.code) == [.ok])
        #expect(bench.effects.last == .arm(timer, after: .seconds(10)))
        for (code, isReported) in [(Int32(0), false), (7, true), (7, false), (0, true)] {
            bench.pass(.seconds(10))
            bench.send(.timerFired(timer))
            let run = try #require(bench.runs.first)
            bench.end(run.id, code)
            #expect(bench.results.map(\.code.rawValue) == (isReported ? [code] : []))
            #expect(bench.effects.last == .arm(timer, after: .seconds(10)))
        }
    }

    @Test func stopTerminatesTheRunningMonitorAndDiscardsItsResult() throws {
        var bench = ExecutorHarness()
        let monitor = try bench.begin(request("monitor", interval: 10_000))
        bench.send(.executionRequested(request("stop")))
        #expect(bench.effects.first == .terminate(monitor))
        #expect(bench.runs.isEmpty)
        bench.send(.agentFinished(monitor, AgentOutcome(.terminated)))
        #expect(bench.results.isEmpty)
        #expect(bench.runs.map(\.argument) == ["stop"])
        #expect(bench.executor.recurringOperations(of: "d").isEmpty)
    }

    @Test func repeatedMonitorRequestIsAnsweredByTheMonitorAlreadyRunning() throws {
        var bench = ExecutorHarness()
        let run = try bench.begin(request("monitor", interval: 10_000))
        bench.send(.executionRequested(request("monitor", interval: 10_000, transition: 2)))
        #expect(bench.runs.isEmpty)
        bench.end(run, 0)
        #expect(bench.results.map(\.request.transitionKey) == [request("monitor", transition: 2).transitionKey])
        #expect(bench.results.map(\.callID) == [2])
    }

    @Test func idleRecurringMonitorRunsImmediatelyWhenRequestedAgain() throws {
        var bench = ExecutorHarness()
        bench.end(try bench.begin(request("monitor", interval: 10_000)), 0)
        bench.send(.executionRequested(request("monitor", interval: 10_000, transition: 2)))
        bench.end(try #require(bench.runs.first).id, 0)
        #expect(bench.results.count == 1)
        #expect(bench.executor.recurringOperations(of: "d").count == 1)
    }

    @Test func everyNonRecurringRequestGetsItsOwnResultInOrder() throws {
        var bench = ExecutorHarness()
        var run = try bench.begin(request("monitor", transition: 1))
        bench.send(.executionRequested(request("start", transition: 2)))
        bench.send(.executionRequested(request("start", transition: 3)))
        var keys: [String] = []
        while true {
            bench.end(run, 0)
            keys += bench.results.map(\.request.transitionKey)
            guard let next = bench.runs.first else { break }
            run = next.id
        }
        #expect(keys == [1, 2, 3].map { request("start", transition: $0).transitionKey })
    }

    @Test func cancelledRecurringMonitorDoesNotRunAgain() throws {
        var bench = ExecutorHarness()
        let key = OperationKey(resource: "d", operation: "monitor", interval: .seconds(10))
        bench.end(try bench.begin(request("monitor", interval: 10_000)), 0)
        bench.send(.cancellationRequested(key))
        #expect(bench.effects == [.cancel(OperationExecutor.Timer(key)), .cancelled(key)])
        bench.send(.timerFired(OperationExecutor.Timer(key)))
        #expect(bench.effects.isEmpty)
        let unknown = OperationKey(resource: "x", operation: "monitor", interval: .seconds(1))
        bench.send(.cancellationRequested(unknown))
        #expect(bench.effects == [.cancelled(unknown)])
    }

    @Test func operationRunsOnlyAfterItsStartDelay() throws {
        var bench = ExecutorHarness()
        bench.send(.executionRequested(request("monitor", interval: 10_000, [.init("CRM_meta_start_delay", "5000")])))
        let timer = OperationExecutor.Timer(OperationKey(resource: "d", operation: "monitor", interval: .seconds(10)))
        #expect(bench.effects.contains(.arm(timer, after: .seconds(5))))
        #expect(!bench.runs.contains { $0.argument == "monitor" })
        bench.send(.timerFired(timer))
        #expect(bench.runs.map(\.argument) == ["monitor"])
    }

    @Test func executorShutdownLetsOnlyTheRunningOperationFinish() throws {
        var bench = ExecutorHarness()
        let start = try bench.begin(request("start"))
        let monitor = request("monitor", interval: 10_000)
        bench.send(.executionRequested(monitor))
        bench.send(.stopped)
        #expect(bench.effects == [.cancelled(monitor.key), .abandoned(monitor)])
        bench.end(start, 0)
        #expect(bench.results.map(\.request.operation) == ["start"])
        #expect(bench.runs.isEmpty)
        #expect(!bench.executor.isBusy)
    }
}

@Suite struct OperationOutcomeTests {
    @Test(arguments: [
        (AgentOutcome.Ending.exited(0), ExecutionStatus.done, ResultCode.ok),
        (.exited(7), .done, .notRunning),
        (.signaled(11), .error, .genericError),
        (.timedOut, .timedOut, .genericError),
        (.notStarted(.missing("/x")), .notInstalled, .notInstalled),
        (.notStarted(.notExecutable("/x")), .notInstalled, .notInstalled),
        (.notStarted(.refused("no memory")), .notInstalled, .notInstalled),
    ])
    func agentOutcomeMapsToExecutionStatusAndResultCode(
        ending: AgentOutcome.Ending, status: ExecutionStatus, code: ResultCode
    ) throws {
        var bench = ExecutorHarness()
        let run = try bench.begin(request("start"))
        bench.send(.agentFinished(run, AgentOutcome(ending)))
        let result = try #require(bench.results.first)
        #expect(result.status == status && result.code == code)
        #expect(result.judgement.isFailure == (code != .ok))
    }

    @Test func exitReasonIsTheLastOCFExitReasonLineOnStandardError() throws {
        var bench = ExecutorHarness()
        let run = try bench.begin(request("start"))
        let words = "noise\nocf-exit-reason:first\nocf-exit-reason:no such device\nmore noise\n"
        bench.send(.agentFinished(run, AgentOutcome(.exited(1), errorOutput: words)))
        #expect(bench.results.map(\.exitReason) == ["no such device"])
    }

    @Test func unsafeAgentNameIsReportedAsNotInstalledAndNeverRun() {
        var bench = ExecutorHarness()
        for agent in [
            AgentReference(.ocf, provider: "..", "Dummy"), AgentReference(.ocf, provider: "x", "../../bin/sh"),
            AgentReference(.lsb, "a/b"), AgentReference(.ocf, "Dummy"), AgentReference(.systemd, "--now"),
        ] {
            bench.send(.executionRequested(request("start", agent: agent)))
            #expect(bench.runs.isEmpty)
            #expect(bench.results.map(\.code) == [.notInstalled])
        }
    }

    @Test func lsbStatusExitCodesAreMappedToOCFCodes() throws {
        var bench = ExecutorHarness()
        let script = AgentReference(.lsb, "apache2")
        for (code, expected) in [(Int32(0), ResultCode.ok), (1, .notRunning), (3, .notRunning), (4, .genericError)] {
            bench.send(.executionRequested(request("monitor", agent: script)))
            let run = try #require(bench.runs.first)
            #expect(run.argument == "status")
            bench.end(run.id, code)
            #expect(bench.results.map(\.code) == [expected])
        }
    }

    @Test(arguments: [AgentReference(.systemd, "nginx"), AgentReference(.service, "nginx.service")])
    func systemdOperationsAreHandedToSystemd(agent: AgentReference) throws {
        var bench = ExecutorHarness()
        for (operation, kind) in [("monitor", UnitOperation.Kind.probe), ("start", .start), ("stop", .stop)] {
            bench.send(.executionRequested(request(operation, agent: agent)))
            guard case .run(let id, let call)? = bench.effects.last else { return #expect(Bool(false)) }
            #expect(call.unitOperation?.kind == kind && call.unitOperation?.unit == "nginx.service")
            #expect((call.resourceAction != nil) == (kind != .probe))
            bench.send(.agentFinished(id, AgentOutcome(.exited(5), errorOutput: "why")))
            #expect(bench.results.map(\.code) == [.notInstalled] && bench.results.map(\.exitReason) == ["why"])
        }
        bench.send(.executionRequested(request("promote", agent: agent)))
        #expect(bench.results.map(\.code) == [.unimplemented])
    }

    @Test func fenceDeviceStopDoesNotWaitForItsRunningMonitor() throws {
        var bench = ExecutorHarness()
        let agent = AgentReference(.stonith, "fence_dummy")
        bench.send(.executionRequested(request("monitor", interval: 10_000, agent: agent)))
        guard case .operateDevice(let monitor, _)? = bench.effects.last else { return #expect(Bool(false)) }
        let stop = request("stop", agent: agent)
        bench.send(.executionRequested(stop))
        guard case .operateDevice(let run, stop)? = bench.effects.last else { return #expect(Bool(false)) }
        bench.send(.deviceOperationFinished(monitor, AgentOutcome(.terminated)))
        #expect(bench.effects.isEmpty)
        bench.send(.deviceOperationFinished(run, AgentOutcome(.exited(0))))
        #expect(bench.results.map(\.code) == [.ok])
    }

    @Test func fenceDeviceOperationsAreForwardedToTheFencer() throws {
        var bench = ExecutorHarness()
        let start = request("start", agent: AgentReference(.stonith, "fence_dummy"))
        bench.send(.executionRequested(start))
        guard case .operateDevice(let run, start)? = bench.effects.last else { return #expect(Bool(false)) }
        bench.send(.deviceOperationFinished(run, AgentOutcome(.exited(0))))
        #expect(bench.results.map(\.code) == [.ok])
    }

    @Test func failedFenceDeviceStartUsesTheLastErrorLineAsExitReason() {
        var bench = ExecutorHarness()
        bench.send(.executionRequested(request("start", agent: AgentReference(.stonith, "fence_dummy"))))
        guard case .operateDevice(let run, _)? = bench.effects.last else { return #expect(Bool(false)) }
        let words = "Connecting\nipmitool is missing\n"
        bench.send(.deviceOperationFinished(run, AgentOutcome(.exited(1), errorOutput: words)))
        #expect(bench.results.map(\.exitReason) == ["ipmitool is missing"])
    }
}
