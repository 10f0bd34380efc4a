import Basics
import XMLTree

extension Placer {
    mutating func place() {
        showCapacities("Original")
        defer { showCapacities("Remaining") }
        if state.options.placementStrategy != .standard { sortResources() }
        if state.hasRemoteNodes {
            for resource in placement.topLevel where state.resources[resource].flags.contains(.remoteConnection) {
                _ = assign(resource, prefer: placement[resource].migrationTarget, stopIfFailed: true)
            }
        }
        for resource in placement.topLevel where !state.resources[resource].flags.contains(.remoteConnection) {
            _ = assign(resource, prefer: nil, stopIfFailed: true)
        }
    }

    /// Adds the node scores of a resource and its descendants to `SchedulerOutput.scores`, if scores were requested.
    /// `phase` is the Pacemaker function name that begins each line, such as `pcmk__primitive_assign`.
    mutating func showScores(_ index: ResourceIndex, _ phase: String) {
        guard state.input.options.collectsScores, !state.resources[index].flags.contains(.removed) else { return }
        let id = state.resources[index].id
        for node in state.nodeOrder where placement[index, node].isCandidate {
            let score = placement[index, node].score
            let name = state.nodes[node].name
            shared.scoreLines.append(
                ReportEntry(
                    "\(phase): \(id) allocation score on \(name): \(score)",
                    XMLElement(
                        "node_weight", ["function": phase, "node": name, "score": "\(score)", "id": id])))
        }
        for child in children(of: index) { showScores(child, phase) }
    }
}
