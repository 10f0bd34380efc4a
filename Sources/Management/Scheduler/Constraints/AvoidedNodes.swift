import ClusterTypes

/// Returns, for each resource, the nodes that location constraints ban it from. These are the nodes with a negative
/// total score and, in an asymmetric cluster, those with no score.
///
/// Other influences on placement, such as failures, are ignored.
package func avoidedNodes(of names: [String], _ input: SchedulerInput) -> [String: [String]] {
    var shared = SharedPhaseState(input)
    let state = readCluster(input, &shared)
    var reader = ConstraintReader(state: state, placement: state.present, shared: shared)
    reader.readConstraints()
    var result: [String: [String]] = [:]
    for name in names {
        guard let resource = state.resourceByID[name] else { continue }
        var scores: [NodeIndex: Score] = [:]
        for location in reader.constraints.locations
        where location.resource == resource || location.resource == state.resources[resource].root {
            // A constraint for the promoted role does not ban the resource itself.
            if location.role > .started { continue }
            for (node, score) in location.nodes { scores[node] = (scores[node] ?? .zero) + score }
        }
        result[name] = state.nodes.indices.filter { node in
            scores[node].map { $0 < .zero } ?? !state.options.isSymmetric
        }.map { state.nodes[$0].name }
    }
    return result
}
