import Basics
import CIB
import CIBReading
import Incidents
import XMLTree

extension Outages {
    /// Returns the changes that make each node's `LastRan` attribute agree with what runs now. An application that is
    /// down keeps its node. The DC calls this when it has become idle, so that recovery never waits for it.
    func lastRanCorrections(in cluster: ClusterView) -> [CIBOperation] {
        guard cluster.isSettledDC, cluster.isQuorate, cluster.witness != .undecided else { return [] }
        return cluster.settings.nodes.compactMap { node in
            guard let entry = cluster.document.nodeEntry(of: node.id) else { return nil }
            let pair = entry.child("instance_attributes")?.children.first { $0["name"] == LastRan.attribute }
            let recorded = Set(LastRan.applications(in: pair?["value"]))
            let wanted = catalog.applications.filter { id in
                let nodes = recorder.nodes(of: id)
                return nodes.count == 1 ? nodes == [cluster.name(of: node.id)] : recorded.contains(id)
            }
            guard wanted != recorded else { return nil }
            return NodeAttributeEdits(document: cluster.document).ownRecord(
                LastRan.attribute, wanted.isEmpty ? nil : wanted.sorted().joined(separator: " "), of: node)
        }
    }
}
