import ClusterTypes

/// Returns the IDs of the resources for which a Boolean meta-attribute is false, whether they set it themselves or
/// inherit it. Clone instances are listed under the ID of their primitive.
package func primitives(disabling flag: String, _ input: SchedulerInput) -> Set<String> {
    var shared = SharedPhaseState(input)
    let state = readCluster(input, &shared)
    let disabling = state.resourceByID.filter {
        state.resources[$0.value].meta[flag].flatMap { Bool(flagText: $0) } == false
    }
    return Set(disabling.keys.map { String($0.prefix { $0 != ":" }) })
}
