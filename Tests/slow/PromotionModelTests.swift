import Foundation
import PostgreSQLRules
import Testing

@Suite struct PromotionModelTests {
    /// `make test-long` sets this.
    private let isLarge = ProcessInfo.processInfo.environment["LOCKSTEP_LARGE_MODEL"] != nil

    @Test(arguments: [ReplicationPolicy.Mode.synchronous, .strict])
    func pairLosesNoAcknowledgedCommit(mode: ReplicationPolicy.Mode) {
        let result = PromotionModel(
            nodeCount: 2, mode: mode, commitLimit: isLarge ? 2 : 1, recordLimit: isLarge ? 3 : 2
        )
        .explore()
        print("pair, \(mode): \(result.states) states")
        #expect(result.counterexample == nil)
        #expect(result.states > 1000)
    }

    @Test func threeNodesLoseNoAcknowledgedCommit() {
        let result = PromotionModel(nodeCount: 3, faultLimit: 1, recordLimit: isLarge ? 2 : 1).explore()
        print("three nodes: \(result.states) states")
        #expect(result.counterexample == nil)
        #expect(result.states > 1000)
    }

    @Test(arguments: PromotionModel.Mutation.allCases)
    func checkFindsAReorderedOrMissingStep(mutation: PromotionModel.Mutation) {
        let result = PromotionModel(nodeCount: 2, commitLimit: 2, mutation: mutation).explore()
        print("\(mutation): \(result.counterexample?.joined(separator: "; ") ?? "")")
        #expect(result.counterexample != nil)
    }
}
