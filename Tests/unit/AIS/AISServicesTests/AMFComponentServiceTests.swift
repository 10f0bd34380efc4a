import AISServices
import Basics
import JSONText
import Testing

struct AMFComponentServiceTests {
    let test = ComponentHarness()

    /// Starts the components of service unit "u", and makes them active for the workload "w".
    private func activate(_ configure: (inout ComponentDefinition) -> Void = { _ in }) {
        for name in ["u1", "u2"] { test.start(name, configure) }
        test.assign("w", .active, to: ["u1", "u2"])
        #expect(test.respond() == ["w.u1 active", "w.u2 active"])
    }

    private func startCheck(isInvokedByAMF: Bool, recovery: Recovery = .componentRestart) -> AISError? {
        test.call(.startHealthCheck, "u1") { writer in
            writer.write("key")
            writer.write(isInvokedByAMF)
            writer.write(recovery.rawValue)
        }?.error
    }

    @Test func demotionQuiescesComponentsInReverseOrderAndWaitsForAllResponses() {
        activate()
        let request = test.assign("w", .standby, to: ["u1", "u2"])
        #expect(test.replies[request] == nil)
        #expect(test.respond() == ["w.u2 quiesced", "w.u1 quiesced", "w.u1 standby", "w.u2 standby"])
        #expect(test.replies[request] != nil)
        test.assign("w", nil, to: ["u1", "u2"])
        #expect(test.respond() == ["w.u2 removed", "w.u1 removed"])
    }

    @Test func serviceUnitThatBecomesActiveDropsItsStandbyAssignments() {
        test.start("u1")
        for resource in ["v", "w"] { test.assign(resource, .standby, to: ["u1"]) }
        test.respond()
        test.assign("w", .active, to: ["u1"])
        #expect(test.respond() == ["v.u1 removed", "w.u1 active"])
    }

    @Test func restartedComponentGetsItsAssignmentsBack() throws {
        activate()
        test.crash("u1")
        #expect(try test.status("u1").reason == "its process exited or closed its AMF handle")
        #expect(try !test.mustFailOver("w"))
        test.start("u1")
        #expect(test.respond() == ["w.u1 active"])
    }

    @Test func unresponsiveComponentDoesNotBlockTheRemovalOfAnAssignment() throws {
        activate()
        let request = test.assign("w", nil, to: ["u1", "u2"])
        test.advance(.seconds(10))
        test.respond()
        #expect(test.replies[request] != nil)
        #expect(try test.status("u2").phase == .failed)
        #expect(try test.status("u1").phase == .registered)
    }

    @Test func componentMustRegisterBeforeTheTimeoutAndOnlyOnce() throws {
        test.start("u1")
        #expect(test.call(.register, "u1")?.error == .exist)
        #expect(test.call(.register, "unknown")?.error == .invalidParameter)
        test.start("u2", registers: false)
        test.advance(.seconds(10))
        #expect(try test.status("u2").phase == .failed)
    }

    @Test(arguments: [true, false]) func terminationIsCleanOnlyIfTheComponentConfirmsIt(confirms: Bool) throws {
        activate { $0.recovery = .componentFailover }
        test.call(.terminate, "u1")
        #expect(test.respond(succeeded: confirms) == ["u1 terminate"])
        test.crash("u1")
        #expect(try test.status("u1").phase == (confirms ? .terminated : .failed))
        #expect(try !test.mustFailOver("w"))
    }

    @Test func missedHealthCheckTriggersTheRecommendedRecovery() throws {
        activate()
        #expect(startCheck(isInvokedByAMF: true, recovery: .componentFailover) == nil)
        #expect(startCheck(isInvokedByAMF: true) == .exist)
        test.advance(.seconds(1))
        #expect(test.respond() == ["u1 healthCheck"])
        for _ in 0..<2 { test.advance(.seconds(1)) }
        #expect(try !test.mustFailOver("w"))
        test.advance(.seconds(1))
        #expect(try test.mustFailOver("w"))
        // The new process must not become active on the node that the workload is leaving.
        test.respond()
        test.start("u1")
        #expect(test.respond().isEmpty)
    }

    @Test func componentInvokedHealthCheckMustBeConfirmedInEachPeriod() throws {
        activate()
        #expect(startCheck(isInvokedByAMF: false) == nil)
        for _ in 0..<3 {
            test.advance(.milliseconds(900))
            test.call(.confirmHealthCheck, "u1") { writer in
                writer.write("key")
                writer.write(true)
            }
        }
        #expect(try test.status("u1").phase == .registered)
        test.advance(.seconds(1))
        #expect(try test.status("u1").phase == .failed)
    }

    @Test func repeatedFailuresEscalateToServiceUnitRestartAndThenFailover() throws {
        let limits = { (definition: inout ComponentDefinition) in
            definition.componentRestarts = EscalationLimit(count: 1, probation: .seconds(60))
            definition.unitRestarts = EscalationLimit(count: 1, probation: .seconds(60))
        }
        activate(limits)
        var outcomes: [String] = []
        for delay in [0, 60, 0, 0, 0] {
            test.advance(.seconds(delay))
            test.crash("u1")
            let restartsUnit = try test.status("u2").phase == .failed
            outcomes.append(try test.mustFailOver("w") ? "failover" : restartsUnit ? "unit" : "component")
            for name in restartsUnit ? ["u1", "u2"] : ["u1"] { test.start(name, limits) }
            test.respond()
        }
        #expect(outcomes == ["component", "component", "unit", "component", "failover"])
    }

    @Test(arguments: [UInt32(0), 1]) func exceedingTheFailoverLimitEscalatesToNodeFailover(limit: UInt32)
        throws
    {
        activate { $0.unitFailovers = EscalationLimit(count: limit, probation: .seconds(60)) }
        test.start("x1")
        test.assign("other", .active, to: ["x1"])
        test.call(.reportError, "u1") { $0.write(Recovery.componentFailover.rawValue) }
        #expect(try test.mustFailOver("w"))
        #expect(try test.mustFailOver("other") == (limit == 0))
    }

    @Test(arguments: 1...3) func randomRequestsNeverCrashAndEveryAssignmentCompletes(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let names = ["u1", "u2", "x1"]
        var requests: [UInt64] = []
        for _ in 0..<500 {
            let name = names[random.below(3)]
            switch random.below(8) {
            case 0: test.start(name, registers: random.chance(0.9))
            case 1, 2:
                let state = [HAState.active, .standby, nil][random.below(3)]
                requests.append(test.assign("w\(random.below(3))", state, to: [name]))
            case 3: #expect(test.respond(succeeded: random.chance(0.9)).count < 50)
            case 4: test.advance(.seconds(random.below(8)))
            case 5: if random.chance(0.3) { test.crash(name) }
            default:
                test.send(UInt16(random.below(40))) { writer in
                    if random.chance(0.8) { writer.write(name) }
                    for _ in 0..<random.below(60) {
                        writer.write(([0, 0, 1, 3, 127, 255] as [UInt8])[random.below(6)])
                    }
                }
            }
        }
        test.respond()
        #expect(requests.allSatisfy { test.replies[$0] != nil })
    }

    @Test func demotionResponseIsRejectedUnlessItComesFromTheComponentsProcess() throws {
        let harness = ComponentHarness()
        harness.start("a1")
        harness.assign("w", .active, to: ["a1"])
        harness.respond()
        let demotion = harness.assign("w", .standby, to: ["a1"])
        let invocation = try #require(harness.pending.first).invocation
        let stranger = SessionID(node: NodeID(1), number: 999, processID: 8)
        let forged = harness.send(ComponentOperation.respond.rawValue, from: stranger) { writer in
            writer.write(invocation)
            writer.write(true)
        }
        #expect(harness.replies[forged]?.error == .invalidParameter)
        #expect(harness.pending.count == 1)
        harness.respond()
        #expect(harness.replies[demotion] != nil)
    }
}
