import Simulation
import Testing

@Suite struct AISSimulationTests {
    private func options(seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        options.scope = .cluster
        options.usesAIS = true
        return options
    }

    @Test func aisClientsMakeProgressWithoutInvariantViolations() {
        let outcome = simulate(options(seed: 1))
        #expect(outcome.violations == [])
        #expect(outcome.aisRequestCount > 20)
    }
}
