internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

extension ConfigurationReview {
    /// Reports status entries for nodes and resources that are not in the configuration.
    mutating func reviewStates(_ status: XMLElement) {
        let configured = configuration.child("nodes")?.children("node") ?? []
        let (nodes, ids) = (Set(configured.compactMap { $0["uname"] }), Set(configured.compactMap(\.id)))
        let bundles = configuration.child("resources")?.children("bundle").compactMap(\.id) ?? []
        for state in status.children.compactMap(RecordedNode.init) {
            let name = state.name ?? state.id ?? ""
            let isKnown =
                nodes.contains(name) || state.id.map(ids.contains) ?? false || index.nodeNames.contains(NodeName(name))
                || state.isRemote
            guard isKnown else {
                warn(
                    "unpack_node_state",
                    "Ignoring recorded node state for '\(name)' because it is no longer in the configuration",
                    state.element)
                continue
            }
            for history in state.resources {
                reviewHistory(history, on: name, bundles)
            }
        }
    }

    /// Reports an orphaned resource that is still active.
    private mutating func reviewHistory(_ history: RecordedResource, on node: String, _ bundles: [String]) {
        guard let id = history.id else { return }
        let base = baseName(id)
        guard !index.isResource(base), !index.nodeNames.contains(NodeName(base)),
            !bundles.contains(where: { base.hasPrefix($0 + "-") }), history.operations.mayBeActive
        else { return }
        if flag("stop-orphan-resources") == false {
            warn(
                "process_rsc_state",
                "Resource '\(id)' must be stopped manually on \(node) because cluster is configured not to stop active orphans",
                history.element)
        } else {
            warn("process_rsc_state", "Detected active orphan \(id) running on \(node)", history.element)
        }
    }

}
