/// Returns the value of a meta-attribute for each primitive that sets or inherits it, by the primitive's ID.
package func primitiveValues(ofMetaAttribute name: String, _ input: SchedulerInput) -> [String: String] {
    var shared = SharedPhaseState(input)
    let state = readCluster(input, &shared)
    var values: [String: String] = [:]
    for (id, resource) in state.resourceByID {
        if let value = state.resources[resource].meta[name] { values[String(id.prefix { $0 != ":" })] = value }
    }
    return values
}
