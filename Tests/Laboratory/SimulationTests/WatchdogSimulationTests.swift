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
    func noNodeCountsAsFencedBeforeItsReset(hasDevice: Bool) {
        let isAnyFenced = (UInt64(1)...20).contains { seed in
            let outcome = simulate(options(seed, hasDevice: hasDevice))
            #expect(outcome.violations == [])
            return outcome.fencingCount > 0
        }
        #expect(isAnyFenced)
    }

    @Test(arguments: [(CheckerSelfTest.jamWatchdog, false), (.shortenWatchdogWait, true)])
    func aNodeThatIsStillRunningIsNoticed(lie: CheckerSelfTest, hasDevice: Bool) {
        let isNoticed = (UInt64(1)...100).contains { seed in
            var options = options(seed, hasDevice: hasDevice)
            options.selfTest = lie
            options.stopAtCheck = .fencedMeansOff
            return simulate(options).violations.contains { $0.promise == .fencedMeansOff }
        }
        #expect(isNoticed)
    }

    @Test(arguments: [CheckerSelfTest.jamWatchdog, .acceptEveryClaim])
    func aBrokenWatchdogOrWitnessOfAPairIsNoticed(lie: CheckerSelfTest) {
        let isNoticed = (UInt64(1)...100).contains { seed in
            var options = SimulationOptions(seed: seed)
            (options.scope, options.hasWitness, options.selfTest, options.stopAtCheck) = (
                .cluster, true, lie, .fencedMeansOff
            )
            return !simulate(options).violations.isEmpty
        }
        #expect(isNoticed)
    }
}
