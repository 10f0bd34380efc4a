import Agents
import Basics
import CIB
import CIBReading

/// What a node does about a copy of a resource that the cluster has not started there.
enum SecondCopyResponse {
    /// The node stops its own copy, because the scheduler would restart the healthy one too.
    case stop
    /// The node records a probe, and the scheduler decides.
    case report

    /// A node on which the history shows a resource to be active.
    struct Place {
        let node: String
        let isOnline: Bool
        let hasFailed: Bool
    }

    /// Returns the places of all active resources, by the ID of the primitive.
    static func places(in cluster: ClusterView) -> [String: [Place]] {
        var places: [String: [Place]] = [:]
        for state in cluster.document.recordedNodes {
            for each in state.activeResources {
                places[baseName(each.id), default: []].append(
                    Place(node: state.name ?? "", isOnline: state.isMember, hasFailed: each.hasFailed))
            }
        }
        return places
    }

    /// Fails if the node must leave the copy alone.
    ///
    /// - Parameter isProbed: Whether one of the scheduler's probes has found the copy.
    init?(to primitive: ConfiguredPrimitive, at places: [Place], isProbed: Bool, in cluster: ClusterView) {
        let (reader, own) = (cluster.reader, cluster.settings.nodeName)
        guard primitive.isManaged, cluster.isMember(cluster.settings.node), !reader.isInMaintenance(node: own),
            isProbed || TextValue.boolean(primitive.meta["monitor-on-event"]) != false,
            !places.contains(where: { $0.node == own }),
            primitive.isCloned || !places.contains(where: { $0.isOnline && reader.isInMaintenance(node: $0.node) })
        else { return nil }
        let isHealthy = places.count == 1 && places.allSatisfy { $0.isOnline && !$0.hasFailed }
        let policy = primitive.meta["multiple-active"]?.lowercased() ?? "stop_unexpected"
        self = !primitive.isCloned && isHealthy && policy == "stop_unexpected" ? .stop : .report
    }
}
