import Simulation
import Testing

/// Clusters that rely on their watchdogs, with and without a quorum device that stalls.
@Suite struct WatchdogSimulationTests {
    private func options(_ seed: UInt64, hasDevice: Bool) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        options.scope = .cluster
        options.nodeCount = hasDevice ? 2 : 3
        options.hasWatchdogs = true
        options.hasQuorumDevice = hasDevice
        return options
    }

    @Test(arguments: [false, true])
    func noNodeCountsAsFencedBeforeItsWatchdogResetsIt(hasDevice: Bool) {
        let isAnyFenced = (UInt64(1)...20).contains { seed in
            let outcome = simulate(options(seed, hasDevice: hasDevice))
            #expect(outcome.violations == [])
            return outcome.fencingCount > 0
        }
        #expect(isAnyFenced)
    }
}
