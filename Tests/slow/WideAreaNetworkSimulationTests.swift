import Simulation
import Testing

@Suite struct WideAreaNetworkSimulationTests {
    @Test func simulatedWideAreaNetworkCausesNoMembershipChange() {
        var options = SimulationOptions(seed: 1)
        options.scope = .wideArea
        options.nodeCount = 2
        options.faultTime = .seconds(600)
        let outcome = simulate(options)
        #expect(outcome.violations == [])
        #expect(outcome.deliveredCount > 1000)
    }
}
