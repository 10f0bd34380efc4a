import Agents
import Basics
import Testing

@testable import ResourceHost

/// A unit whose states the test announces, as systemd's signals would.
private struct Unit {
    var history = UnitHistory()
    var now = Instant.origin

    init(_ active: String) {
        let properties: [String: BusValue] = [
            "LoadState": .string("loaded"),
            "DropInPaths": .array(of: "s", [.string("/run/a.d/zz-lockstep-runs-this.conf")]),
            "TimeoutStartUSec": .uint64(90_000_000), "TimeoutStopUSec": .uint64(90_000_000),
        ]
        become(active, isNext: false, properties)
    }

    mutating func become(
        _ active: String, job: Bool = false, result: String = "success", isNext: Bool = true,
        _ others: [String: BusValue] = [:]
    ) {
        var state = history.state
        state.update([
            "ActiveState": .string(active), "SubState": .string(""), "Result": .string(result),
            "Job": .structure([.uint32(job ? 7 : 0)]),
        ])
        state.update(others)
        history.record(state, isNext: isNext, at: now)
    }

    mutating func pass(_ seconds: Int) { now = now + .seconds(seconds) }

    func begin(_ kind: UnitOperation.Kind, usesUnitTimeout: Bool = false) -> UnitProcedure {
        let operation = UnitOperation(kind, unit: "app.service", usesUnitTimeout: usesUnitTimeout)
        return UnitProcedure(operation, timeout: .seconds(20), usesDropIn: true, at: now)
    }

    /// Describes the procedure's next step, as in "stop", "wait" or "7 orderlyStop".
    func step(_ procedure: inout UnitProcedure) -> String {
        switch procedure.next(history, at: now) {
        case .wait: return "wait"
        case .call(let request): return "\(request)"
        case .finish(let outcome):
            let ending = if case .exited(let code) = outcome.ending { "\(code)" } else { "\(outcome.ending)" }
            return ending + (outcome.activity.map { " \($0)" } ?? "")
        }
    }

    func first(_ kind: UnitOperation.Kind) -> String {
        var procedure = begin(kind)
        return step(&procedure)
    }
}

@Suite struct UnitProcedureTests {
    @Test(arguments: ["success", "signal"]) func crashIsReportedBeforeTheOtherProcessesHaveEnded(result: String) {
        var unit = Unit("active")
        unit.become("deactivating", result: result)
        #expect(unit.first(.monitor) == "7")
        // systemd forgets the result of a unit that it has unloaded.
        unit.become("inactive", isNext: false)
        #expect(unit.first(.monitor) == "7")
    }

    @Test(arguments: [("inactive", "success"), ("failed", "exit-code")])
    func stopOnRequestIsOrderlyHoweverTheServiceExits(state: String, result: String) {
        var unit = Unit("active")
        unit.become("deactivating", job: true)
        #expect(unit.first(.monitor) == "wait" && unit.history.outage == nil)
        unit.become(state, result: result)
        #expect(unit.first(.monitor) == "7 orderlyStop")
    }

    @Test func monitorWaitsForARestartUntilItsTimeout() {
        var unit = Unit("active")
        unit.become("inactive", job: true)
        var (patient, impatient) = (unit.begin(.monitor, usesUnitTimeout: true), unit.begin(.monitor))
        unit.pass(21)
        #expect([unit.step(&patient), unit.step(&impatient)] == ["wait", "timedOut systemdJob"])
        unit.become("active")
        #expect(unit.step(&patient) == "0")
    }

    @Test func restartLoopIsAFailureEvenWhileTheUnitIsActive() {
        var unit = Unit("active")
        unit.become("active", ["NRestarts": .uint32(1)])
        #expect(unit.first(.monitor) == "0")
        unit.become("active", ["NRestarts": .uint32(3)])
        #expect(unit.first(.monitor) == "1")
        unit.pass(61)
        #expect(unit.first(.monitor) == "0")
        unit.become("activating", result: "exit-code", ["SubState": .string("auto-restart")])
        #expect([unit.first(.monitor), unit.first(.probe)] == ["7", "1"])
    }

    @Test(arguments: [("activating", true), ("deactivating", false), ("inactive", true)])
    func probeNeverCallsAUnitStoppedThatIsOnItsWay(state: String, job: Bool) {
        var unit = Unit("active")
        unit.become(state, job: job)
        var probe = unit.begin(.probe)
        #expect(unit.step(&probe) == "wait")
        unit.pass(16)
        #expect(unit.step(&probe) == "0 systemdJob")
    }

    @Test(arguments: [(Int32(1), Int32(1), "wait"), (2, 9, "0")])
    func startWaitsOnlyAfterTheUnitHasDiedJustAfterStarting(code: Int32, status: Int32, second: String) {
        var unit = Unit("inactive")
        for expected in ["0", second] {
            var start = unit.begin(.start)
            #expect(unit.step(&start) == "start")
            unit.become("active")
            #expect(unit.step(&start) == expected)
            unit.become(
                "failed", result: "exit-code", ["ExecMainCode": .int32(code), "ExecMainStatus": .int32(status)])
            if expected == "wait" { #expect(unit.step(&start) == "1") }
        }
    }

    @Test(arguments: [("simple", "wait"), ("notify", "0")])
    func startWaitsIfNoMonitorFollows(type: String, expected: String) {
        var (unit, operation) = (Unit("inactive"), UnitOperation(.start, unit: "app.service"))
        operation.isMonitored = false
        var start = UnitProcedure(operation, timeout: .seconds(20), usesDropIn: true, at: unit.now)
        #expect(unit.step(&start) == "start")
        unit.become("active", ["Type": .string(type)])
        #expect(unit.step(&start) == expected)
        unit.pass(2)
        #expect(unit.step(&start) == "0")
    }

    @Test func canceledStartIsRepeated() {
        var unit = Unit("inactive")
        var start = unit.begin(.start)
        #expect(unit.step(&start) == "start")
        unit.history.jobEnded(result: "canceled")
        #expect(unit.step(&start) == "wait")
        unit.pass(5)
        #expect(unit.step(&start) == "start")
    }

    @Test func missingUnitFailsToStartButStopsSuccessfully() {
        var unit = Unit("inactive")
        unit.become("inactive", ["LoadState": .string("not-found")])
        var (start, stop) = (unit.begin(.start), unit.begin(.stop))
        #expect([unit.step(&start), unit.step(&start), unit.step(&stop)] == ["reload", "5", "stop"])
        stop.refused(.stop, name: "NoSuchUnit", message: "not loaded")
        #expect([unit.step(&stop), unit.first(.probe)] == ["0", "7"])
    }

    @Test func stopReloadsOnlyIfItsJobIsHeldUp() {
        var unit = Unit("active")
        var stop = unit.begin(.stop)
        #expect(unit.step(&stop) == "stop")
        unit.become("active", job: true)
        #expect(unit.step(&stop) == "wait")
        unit.pass(1)
        #expect(unit.step(&stop) == "reload")
    }

    @Test func stopIsNotCompleteWhileProcessesSurviveIt() {
        var unit = Unit("active")
        var stop = unit.begin(.stop)
        #expect(unit.step(&stop) == "stop")
        unit.become("failed", result: "timeout", ["TasksCurrent": .uint64(3)])
        #expect(unit.step(&stop) == "wait")
        unit.become("failed", result: "timeout", ["TasksCurrent": .uint64(.max)])
        // Without the pids controller, systemd does not count them.
        #expect(unit.step(&stop) == "listProcesses")
        stop.answered(.listProcesses, with: [.structure([.string("/app.service"), .uint32(7), .string("app")])])
        #expect(unit.step(&stop) == "wait")
        #expect(unit.step(&stop) == "listProcesses")
        stop.answered(.listProcesses, with: [])
        #expect(unit.step(&stop) == "0")
    }

    @Test func stopIgnoresTheOrderOfUnitsOnlyIfEveryJobWaitsForTheDaemon() {
        func stopping(_ units: String...) -> [BusValue] {
            units.map { .structure([.uint32(1), .string($0), .string("stop"), .string("running")]) }
        }
        var unit = Unit("active")
        var stop = unit.begin(.stop)
        #expect(unit.step(&stop) == "stop")
        unit.become("active", job: true, ["DropInPaths": .array(of: "s", [])])
        unit.pass(2)
        for (jobs, step) in [
            (stopping("lockstepd.service", "client.service"), "wait"),
            (stopping("lockstepd.service", "lockstep-handover.service"), "stopOutOfOrder"),
        ] {
            #expect(unit.step(&stop) == "listJobs")
            stop.answered(.listJobs, with: jobs)
            #expect(unit.step(&stop) == step)
        }
    }

    @Test func stopDoesNotTimeOutWhileAnotherUnitIsStoppingBeforeIt() {
        var unit = Unit("active")
        var stop = unit.begin(.stop, usesUnitTimeout: true)
        #expect(unit.step(&stop) == "stop")
        unit.become("active", job: true, ["DropInPaths": .array(of: "s", [])])
        for _ in 0..<5 {
            unit.pass(200)
            #expect(unit.step(&stop) == "listJobs")
            stop.answered(
                .listJobs,
                with: [.structure([.uint32(1), .string("slow.service"), .string("stop"), .string("running")])])
            #expect(unit.step(&stop) == "wait")
        }
    }

    @Test func stoppingProbeReportsAUnitThatItCannotStopAsRunning() {
        let unit = Unit("active")
        var probe = unit.begin(.stoppingProbe)
        #expect(unit.step(&probe) == "stop")
        probe.refused(.stop, name: "OnlyByDependency", message: "refused")
        #expect(unit.step(&probe) == "0")
    }
}
