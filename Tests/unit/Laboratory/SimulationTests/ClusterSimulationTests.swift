import Simulation
import TestSupport
import Testing

@Suite struct MessagingSimulationTests {
    @Test(arguments: sweep(UInt64(1)...3))
    func clusterConvergesAfterFaultsWithoutInvariantViolations(seed: UInt64) {
        var options = SimulationOptions(seed: seed)
        options.faultTime = .seconds(2)
        let outcome = simulate(options)
        #expect(outcome.violations == [])
        #expect(outcome.convergenceTime != nil)
    }

    @Test func sameSeedProducesTheSameTrace() {
        let lines = { () -> [String] in
            let collected = LineCollector()
            var options = SimulationOptions(seed: 3)
            options.faultTime = .seconds(1)
            options.trace = { collected.append($0) }
            _ = simulate(options)
            return collected.lines
        }
        let first = lines()
        #expect(first.count > 1000)
        #expect(first == lines())
    }
}

@Suite struct ClusterSimulationTests {
    private func options(_ seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        options.scope = .cluster
        options.nodeCount = 3
        options.faultTime = .seconds(3)
        return options
    }

    @Test(arguments: sweep(UInt64(1)...3))
    func clusterConvergesAfterFaultsWithoutInvariantViolations(seed: UInt64) {
        let outcome = simulate(options(seed))
        #expect(outcome.violations == [])
        #expect(outcome.settlingTime != nil)
        #expect(outcome.startCount > 0)
    }
}
