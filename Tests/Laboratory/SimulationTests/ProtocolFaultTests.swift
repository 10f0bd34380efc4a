import Testing

@testable import Simulation

@Suite struct ProtocolFaultTests {
    @Test(arguments: [
        (CheckerSelfTest.hidePayloadLimit, Violation.Promise.messagesFit), (.waitForSilentMember, .noMemberBlocks),
    ])
    func theCheckerCanFail(selfTest: CheckerSelfTest, promise: Violation.Promise) {
        let seeds = (UInt64(1)...40).filter { seed in
            let faults = ProtocolFaults(seed: seed, isHard: true)
            return promise == .messagesFit ? faults.payloadLimit < 1000 : faults.hangsManagers
        }
        let isNoticed = seeds.contains { seed in
            var options = SimulationOptions(seed: seed)
            options.scope = .cluster
            options.isMild = false
            options.nodeCount = 2
            options.faultTime = .seconds(1)
            options.selfTest = selfTest
            return simulate(options).violations.contains { $0.promise == promise }
        }
        #expect(isNoticed)
    }
}
