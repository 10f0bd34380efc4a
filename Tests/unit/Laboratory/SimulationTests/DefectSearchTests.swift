import Testing

@testable import Simulation

/// The searches themselves take minutes in a debug build, so `make simulate` runs them.
@Suite struct DefectSearchTests {
    @Test func everyInjectableDefectIsCoveredByCheckerSelfTest() {
        #expect(Set(DefectSearch.all.map(\.defect)) == Set(CheckerSelfTest.allCases))
    }

    @Test func injectedDefectCountsAsDetectedOnlyIfTheExpectedInvariantFails() {
        #expect(DefectSearch(.suspendNode, fails: .noFalseAlarm, in: .wideArea).detectingSeed() == 1)
        #expect(DefectSearch(.suspendNode, fails: .durability, in: .wideArea).detectingSeed() == nil)
    }
}
