import Testing

@testable import Simulation

/// Model checks all interleavings of partitions, changes, crashes, fencing and restarts. See
/// docs/explanation/cib-durability.md for the guarantees.
@Suite struct MergeModelTests {
    /// All states of a pair. Those of three nodes are millions: `make simulate` visits them.
    @Test func cibChangeAcknowledgedAsDurableIsNeverLostInTwoNodeCluster() {
        let exploration = MergeExploration(of: MergeModel(nodeCount: 2, rule: .present(nodeCount: 2)))
        #expect(exploration.fault == nil, "\(exploration.stateCount) states")
        #expect(exploration.stateCount > 1000)
    }
}
