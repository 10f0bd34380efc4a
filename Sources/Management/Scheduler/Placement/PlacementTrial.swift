package import XMLTree

/// A cluster that has been unpacked once, to try out where different constraints would put its resources. That takes
/// about a fifth of a scheduler run, but does not tell which instances are promoted, or which actions can run.
package struct PlacementTrial {
    private let cluster: ClusterState
    private let shared: SharedPhaseState

    package init(_ input: SchedulerInput) {
        var input = input
        input.options.explains = false
        var shared = SharedPhaseState(input)
        cluster = readCluster(input, &shared)
        self.shared = shared
    }

    /// Returns the sorted names of the nodes to which the instances of each primitive would be assigned.
    ///
    /// - Parameters:
    ///   - primitives: Their IDs in the configuration.
    ///   - constraints: A `constraints` element, or `nil` for the CIB's own.
    package func nodes(of primitives: Set<String>, with constraints: XMLElement? = nil) -> [String: [String]] {
        var shared = shared
        let placement = place(cluster, readConstraints(cluster, &shared, in: constraints), &shared)
        var nodes: [String: [String]] = [:]
        for index in cluster.resources.indices where cluster.resources[index].isPrimitive {
            let id = cluster.resources[index].configurationID
            guard primitives.contains(id), let node = placement[index].assignedNode else { continue }
            nodes[id, default: []].append(cluster.nodes[node].name)
        }
        return nodes.mapValues { $0.sorted() }
    }
}
