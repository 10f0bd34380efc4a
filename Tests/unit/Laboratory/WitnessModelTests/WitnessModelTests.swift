import Testing

@testable import WitnessModel

/// The small models of a pair with a witness. `make test-long` checks the large ones.
@Suite struct WitnessModelTests {
    @Test(arguments: WitnessModelTool.small.map(\.name))
    func witnessProtocolSatisfiesSafetyAndLiveness(name: String) throws {
        let model = try #require(WitnessModelTool.small.first { $0.name == name }).model
        let exploration = PairExploration(of: model)
        #expect(exploration.counterexample == nil)
        #expect(exploration.stateCount > 100)
    }

    /// The counterexamples for these rules take more than 10,000 states.
    private static let slowRules: Set<PairRule> = [
        .leaseCoversPings, .armedWatchdogMeansResources, .settingsAreCompared, .requestsEndWithRecord,
        .disagreementIsOnDisk,
    ]

    @Test(arguments: PairRule.allCases.filter { !slowRules.contains($0) })
    func modelCheckerFindsCounterexampleWhenProtocolRuleIsRemoved(rule: PairRule) {
        #expect(PairExploration(of: rule.modelWithoutRule).counterexample != nil)
    }
}
