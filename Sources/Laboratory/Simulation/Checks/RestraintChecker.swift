internal import Basics
internal import CIBReading
internal import TransitionGraph
internal import XMLTree

/// Checks that a wrong agent does not get a healthy node fenced.
///
/// A failed stop justifies fencing only if the node has really run that resource, and the agent could be launched. So does
/// an action that may outlive a crashed daemon, as guarantees.md says.
struct RestraintChecker {
    /// For each node's name, the resources whose last failed stop was no reason to fence it.
    private var harmlessFailures: [String: Set<String>] = [:]
    private(set) var violations: [Violation] = []

    mutating func stopFailed(_ resource: String, on node: String, justifiesFencing: Bool) {
        if justifiesFencing {
            harmlessFailures[node]?.remove(resource)
        } else {
            harmlessFailures[node, default: []].insert(resource)
        }
    }

    /// Notes that an agent has really begun to work on a resource, so that earlier failures say nothing more.
    mutating func activated(_ resource: String, on node: String) { harmlessFailures[node]?.remove(resource) }

    /// Checks the scheduler's decision to fence members, given the CIB that it has read.
    mutating func scheduled(_ graph: TransitionGraph, for cib: XMLElement, at time: Instant) {
        // Without quorum, a node may be told to fence itself.
        guard !harmlessFailures.isEmpty, cib["have-quorum"] == "1" else { return }
        for action in graph.actions where action.operation == "stonith" && action["CRM_meta_stonith_action"] != "on" {
            guard let node = action.node,
                let state = cib.child("status")?.children.first(where: { $0["uname"] == node }),
                state["in_ccm"] == "true", state["join"] == "member"
            else { continue }
            let failed = (state.child("lrm")?.child("lrm_resources")?.children ?? []).filter { history in
                history.children.contains {
                    $0["operation"] == "stop" && $0["op-status"] != "-1" && $0["rc-code"] != "0"
                }
            }.compactMap(\.id)
            var isInterrupted = false
            state.forEachDescendant {
                if $0["operation"] == "stop", $0["exit-reason"]?.hasPrefix("lockstepd ended during") == true {
                    isInterrupted = true
                }
            }
            guard !failed.isEmpty, !isInterrupted, harmlessFailures[node]?.isSuperset(of: failed) == true else {
                continue
            }
            let text = "\(node) is to be fenced for \(failed), which it has never run or whose agent it cannot launch"
            violations.append(Violation(.restraint, at: time, text))
        }
    }
}
