/// A merge model that lacks one rule, so that the model checker must find a lost change.
struct DefectiveMergeModel {
    /// What the nodes do wrong.
    let defect: String
    fileprivate let model: MergeModel
    fileprivate var isSymmetric = true

    /// Explores the model, and returns whether it has a counterexample.
    func isDetected() -> Bool { MergeExploration(of: model, usesSymmetryReduction: isSymmetric).fault != nil }

    static var all: [DefectiveMergeModel] {
        // Nodes 1 and 2 began a lineage together, and node 1 failed before it had written the number.
        var hungDisk = MergeModel(nodeCount: 3, rule: .present(nodeCount: 3, waitsForDisks: false))
        hungDisk.initialState.second.disk = MergeState.Copy(lineage: 2, reserved: 2)

        // Node 2 was away when the others chose their latest number, which a new disk has forgotten.
        var newDisk = MergeModel(
            nodeCount: 3, rule: .present(nodeCount: 3, discountsNewDisks: false), replacesDisk: true,
            initialState: .afterPreviousRun)
        for node in [0, 2] { newDisk.initialState[node].disk = MergeState.Copy(lineage: 4, reserved: 4) }

        let loneNode = MergeModel(nodeCount: 2, rule: .withDevice(asksForOthers: false), hasDevice: true)
        let noComparison = MergeModel(nodeCount: 2, rule: .present(nodeCount: 2, waitsForComparison: false))
        // This rule lost changes on real clusters.
        let legacy = [2, 3].map { MergeModel(nodeCount: $0, rule: .former(nodeCount: $0)) }
        return [
            Self(defect: "beginning a lineage before its number is on all disks", model: hungDisk),
            Self(defect: "counting a new disk toward the majority", model: newDisk),
            Self(defect: "acknowledging a change with only a quorum device", model: loneNode),
            Self(defect: "running alone before the CIBs have been compared", model: noComparison),
        ] + legacy.map { Self(defect: "the legacy rule with \($0.nodeCount) nodes", model: $0, isSymmetric: false) }
    }
}
