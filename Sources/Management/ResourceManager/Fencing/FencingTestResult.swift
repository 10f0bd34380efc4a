internal import APIMessages
import Basics
import CIB
import Fencing
import XMLTree

/// What the DC writes to the CIB after a successful fencing test: that the devices work, how long they took, and the
/// head start that follows from that in a pair.
struct FencingTestResult {
    private let outcome: FencingOutcome
    private let node: NodeID

    init(_ outcome: FencingOutcome, node: NodeID) { (self.outcome, self.node) = (outcome, node) }

    func effects(_ fencing: FencingConfiguration, in cluster: ClusterView) -> [ComponentEffect] {
        let record = FencingTestRecord(
            time: cluster.wallTime.seconds, devices: fencing.devicesDigest(of: outcome.target))
        var effects: [ComponentEffect] = [.change([set(FencingTestRecord.attribute, record.text, in: cluster)])]
        guard let race = FencingRace(fencing), let took = outcome.duration else { return effects }
        effects.append(.change([set(FencingRace.durationAttribute, "\(took.milliseconds)ms", in: cluster)]))
        guard let (device, delay) = race.adjustment(afterTesting: outcome.target, took: took),
            let element = cluster.document.section(.resources)?.firstDescendant(id: device)
        else { return effects }
        var edits: [CIBOperation] = []
        element.forEachDescendant { pair in
            guard ["pcmk_delay_base", FencingRace.automaticDelayAttribute].contains(pair["name"]) else { return }
            let changed = XMLElement("nvpair", ["id": pair.id, "value": delay])
            edits.append(.modify(changed, in: .section(.resources), allowsCreation: false))
        }
        let text =
            "fencing \(outcome.target) took \(took.milliseconds) ms, so pcmk_delay_base of \(device) is now \(delay)"
        return effects + [.change(edits), .log(.info, text)]
    }

    private func set(_ name: String, _ value: String, in cluster: ClusterView) -> CIBOperation {
        let change = NodeAttributeChange(node: outcome.target, name: name, value: value, lifetime: .forever)
        return NodeAttributeEdits(document: cluster.document).permanent(change, id: node.description)
    }
}
