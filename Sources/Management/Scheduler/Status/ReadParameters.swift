/// Returns a resource's effective agent parameters, including those from its template, its parent and rules.
///
/// - Parameters:
///   - resource: The resource's `id` in the configuration.
///   - node: The name of the node for which to evaluate rules, or `nil` for the resource's current node.
/// - Returns: `nil` if the resource does not exist.
package func readParameters(_ input: SchedulerInput, of resource: String, on node: String? = nil) -> [String: String]? {
    var shared = SharedPhaseState(input)
    let state = readCluster(input, &shared)
    var reader = StatusReader(state, shared)
    guard let index = state.resources.indices.first(where: { state.resources[$0].configurationID == resource }) else {
        return nil
    }
    let wanted = node.flatMap { name in state.nodeOrder.first { state.nodes[$0].name == name } }
    let place = node == nil ? reader.currentNode(of: index) : wanted
    return reader.parameters(of: index, on: place)
}
