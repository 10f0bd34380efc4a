import Simulation
import Testing

@Suite struct AISSimulationTests {
    private func options(seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        options.scope = .cluster
        options.usesAIS = true
        return options
    }

    @Test func applicationsMakeProgressWithoutViolations() {
        let outcome = simulate(options(seed: 1))
        #expect(outcome.violations == [])
        #expect(outcome.aisRequestCount > 20)
    }

    /// The search starts at a seed that is known to show the defect.
    @Test(arguments: [
        (CheckerSelfTest.fenceNothing, Violation.Promise.oneHolder, UInt64(26)), (.forgetTokens, .growingTokens, 8),
        (.alterWrite, .equalAISState, 1), (.dropWrites, .writesSurvive, 1), (.dropWrites, .messagesOnce, 1),
        (.repeatMessages, .messagesOnce, 1),
    ])
    func eachCheckerDetectsItsDefect(defect: CheckerSelfTest, check: Violation.Promise, firstSeed: UInt64) {
        let isDetected = (firstSeed..<firstSeed + 100).contains { seed in
            var options = options(seed: seed)
            options.selfTest = defect
            options.stopAtCheck = check
            return simulate(options).violations.contains { $0.promise == check }
        }
        #expect(isDetected)
    }
}
