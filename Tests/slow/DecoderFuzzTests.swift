import Simulation
import Testing

/// Runs a few seeds of `lockstep-simulator --scope decoders`.
@Suite struct DecoderFuzzTests {
    @Test(arguments: UInt64(1)...40) func corruptedPacketsAndRequestsCauseNoCrash(seed: UInt64) {
        var options = SimulationOptions(seed: seed)
        options.scope = .decoders
        let outcome = simulate(options)
        #expect(outcome.violations == [])
        #expect(outcome.packetCount > 100)
    }

    @Test(arguments: UInt64(1)...20) func corruptedKronosnetPacketsCauseNoCrash(seed: UInt64) {
        var options = SimulationOptions(seed: seed)
        options.scope = .transport
        let outcome = simulate(options)
        #expect(outcome.violations == [])
        #expect(outcome.packetCount > 200)
    }

    @Test(arguments: UInt64(1)...20) func corruptedDaemonRepliesDoNotCrashCommandLineTools(seed: UInt64) {
        var options = SimulationOptions(seed: seed)
        options.scope = .tools
        let outcome = simulate(options)
        #expect(outcome.violations == [])
        #expect(outcome.packetCount > 100)
    }
}
