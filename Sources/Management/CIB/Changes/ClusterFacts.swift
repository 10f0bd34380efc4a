internal import ClusterTypes
internal import XMLTree

/// What the cluster itself knows and no person's document does: which nodes live, what they are called, and what runs there.
///
/// A client may set transient attributes and tickets, forget the history of a configured resource (the nodes are then asked again), and
/// forget a node that is gone. Whatever else its change did to these facts is undone together with the change, at the same place of the agreed
/// order on every member; so no schedule ever sees a restored backup's belief.
///
/// - Source: what Pacemaker 2.1.5 arrives at some time after `cibadmin --replace`; it believes smaller changes, and then starts a
///   running service again elsewhere.
struct ClusterFacts {
    private let before: CIBDocument

    init(_ document: CIBDocument) { before = document }

    /// Puts the facts back where a client's edits touched them.
    func restore(in document: inout CIBDocument, _ trace: inout EditTrace) throws(CIBFailure) {
        for name in ["have-quorum", "dc-uuid"] where document.root[name] != before.root[name] {
            document.root[name] = before.root[name]
        }
        if trace.replacedStatus {
            let path = document.makePath(to: .status)
            document.root.edit(at: path[...]) { $0 = before.status }
        } else if trace.changedStatus {
            // A patch can change the id of a state, which then is touched under its new id only.
            let present = Set(document.status.children("node_state").compactMap(\.id))
            let gone = before.status.children("node_state").compactMap(\.id).filter { !present.contains($0) }
            // Each is looked for among all states.
            try trace.budget.charge(
                trace.nodeStates.count * (document.status.children.count + before.status.children.count))
            restoreStates(in: &document, trace.nodeStates.union(gone))
        }
        if trace.changedConfiguration, document.section(.nodes) != before.section(.nodes) {
            for operation in document.corrections(of: livingNodes) { try document.edit(operation, &trace) }
        }
    }

    private var livingNodes: [NamedNode] {
        before.status.children("node_state").compactMap { state in
            guard state.isMember, let id = state.id.flatMap({ UInt32($0) }), let name = state["uname"] else {
                return nil
            }
            return NamedNode(id: NodeID(id), name: name)
        }
    }

    // MARK: - States

    private func restoreStates(in document: inout CIBDocument, _ touched: Set<String>) {
        let path = document.makePath(to: .status)
        let resources = document.section(.resources)
        document.root.edit(at: path[...]) { status in
            for id in touched.sorted() {
                let known = before.status.children.first { $0.name == "node_state" && $0.id == id }
                let index = status.childIndex("node_state", id: id)
                let state = Self.state(known, after: index.map { status.children[$0] }, resources)
                switch (index, state) {
                case (let index?, let state?): status.children[index] = state
                case (let index?, nil): status.children.remove(at: index)
                case (nil, let state?): status.children.append(state)
                case (nil, nil): break
                }
            }
        }
    }

    /// What becomes of a node's state when a client made `edited` of it.
    private static func state(
        _ known: XMLElement?, after edited: XMLElement?, _ resources: XMLElement?
    ) -> XMLElement? {
        guard let edited else { return known.flatMap { $0.isMember ? $0 : nil } }
        guard var state = known else {
            // Of a node that nothing is known about a client may set attributes.
            var state = edited
            state.attributes.removeAll { !["id", "uname", "remote_node"].contains($0.name) }
            state.children.removeAll { $0.name != "transient_attributes" }
            return state
        }
        let attributes = edited.children("transient_attributes")
        state.children = state.children.flatMap { child in
            switch child.name {
            case "lrm": [history(child, after: edited.child("lrm"), resources)]
            case "transient_attributes": attributes
            default: [child]
            }
        }
        if state.child("transient_attributes") == nil { state.children += attributes }
        return state
    }

    /// The recorded history without what the client deleted of it. Nobody would look again for what is not configured: it stays
    /// until the cluster has stopped it.
    private static func history(
        _ known: XMLElement, after edited: XMLElement?, _ resources: XMLElement?
    ) -> XMLElement {
        if edited == known { return known }
        var history = known
        let remaining = Dictionary(grouping: edited?.child("lrm_resources")?.children ?? [], by: \.id)
        var configured: Set<String?> = []
        resources?.forEachDescendant { configured.insert($0.id) }
        history.withChild("lrm_resources") { list in
            list.children = list.children.compactMap { resource in
                let name = String((resource.id ?? "").prefix { $0 != ":" })
                guard let left = remaining[resource.id]?.first else {
                    return configured.contains(name) ? nil : resource
                }
                let ids = Set(left.children.compactMap(\.id))
                var resource = resource
                resource.children.removeAll { !ids.contains($0.id ?? "") }
                return resource
            }
        }
        return history
    }
}

extension XMLElement {
    /// Whether a `node_state` is that of a member.
    fileprivate var isMember: Bool { self["in_ccm"] == "true" }
}
