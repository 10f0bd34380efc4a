import Testing

@testable import Simulation

/// Model checks all interleavings of partitions, changes, crashes, fencing and restarts. See
/// docs/explanation/cib-durability.md for the guarantees.
@Suite struct MergeModelTests {
    /// All states of a pair. Those of three nodes are millions: `make simulate` visits them.
    @Test func aChangeThatAPairAcknowledgedAsDurableIsNeverLost() {
        let exploration = MergeExploration(of: MergeModel(nodeCount: 2, rule: .present(nodeCount: 2)))
        #expect(exploration.fault == nil, "\(exploration.stateCount) states")
        #expect(exploration.stateCount > 1000)
    }

    /// With a quorum device, each of two nodes can run alone in turn. Changes made by a lone node may be lost, and are not reported as durable.
    /// `make simulate` visits all states.
    @Test func withAQuorumDeviceOnlyBothNodesTogetherPromise() {
        var model = MergeModel(nodeCount: 2, rule: .withDevice(), hasDevice: true)
        #expect(MergeExploration(of: model, limit: 20_000).fault == nil)
        model = MergeModel(nodeCount: 2, rule: .withDevice(asksForOthers: false), hasDevice: true)
        #expect(MergeExploration(of: model).fault != nil)
    }

    /// Who takes a lineage before all members have its number on disk draws one that others have already, because a disk hung.
    @Test func notWaitingForTheDisksIsCaught() {
        var model = MergeModel(nodeCount: 3, rule: .present(nodeCount: 3, waitsForDisks: false))
        // Node 1 and node 2 took it together, and node 1 died with its write.
        model.initialState.second.disk = MergeState.Copy(lineage: 2, reserved: 2)
        let exploration = MergeExploration(of: model)
        #expect(exploration.fault != nil, "\(exploration.stateCount) states")
    }

    /// A node with a new disk has forgotten which numbers were drawn, and so makes no majority with one that was not there.
    @Test func countingANewDiskIsCaught() {
        var model = MergeModel(nodeCount: 3, rule: .present(nodeCount: 3, discountsNewDisks: false), replacesDisk: true)
        model.initialState = .afterPreviousRun
        // Node 2 was away when the others drew their last number.
        for node in [0, 2] { model.initialState[node].disk = MergeState.Copy(lineage: 4, reserved: 4) }
        let exploration = MergeExploration(of: model)
        #expect(exploration.fault != nil, "\(exploration.stateCount) states")
    }

    /// Who has been in a ring with its partner, and no more, lacks what the partner did alone.
    @Test func notWaitingForTheComparisonIsCaught() {
        let rule = MergeRule.present(nodeCount: 2, waitsForComparison: false)
        let exploration = MergeExploration(of: MergeModel(nodeCount: 2, rule: rule))
        #expect(exploration.fault != nil, "\(exploration.stateCount) states")
    }

    /// With the rule as it was, the model finds what happened on real clusters.
    @Test(arguments: [2, 3]) func theFormerRuleIsCaught(nodeCount: Int) {
        let exploration = MergeExploration(
            of: MergeModel(nodeCount: nodeCount, rule: .former(nodeCount: nodeCount)), usesSymmetryReduction: false)
        #expect(exploration.fault != nil, "\(exploration.stateCount) states")
    }
}
