internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

/// The parts of the CIB that only the cluster may change: node membership, node names and operation history.
///
/// A client may set transient attributes and tickets, delete the history of a configured resource (which is then probed
/// again), and remove a node that has left. Any other change to these parts is reverted as part of the same change,
/// identically on every member. The scheduler therefore never sees stale status, such as that in a restored backup.
///
/// Pacemaker differs for edits of part of the status section: it accepts them, and may then start a running resource a
/// second time on another node.
///
/// - Source: The state that Pacemaker 2.1.5 reaches some time after `cibadmin --replace`.
struct ProtectedStatus {
    private let before: CIBDocument

    init(_ document: CIBDocument) { before = document }

    /// Reverts any edits that a client made to node membership, node names or operation history, which only the cluster
    /// may change.
    func restore(in document: inout CIBDocument, _ trace: inout EditTrace) throws(CIBFailure) {
        for name in ["have-quorum", "dc-uuid"] where document.root[name] != before.root[name] {
            document.root[name] = before.root[name]
        }
        if trace.replacedStatus {
            let path = document.makePath(to: .status)
            document.root.edit(at: path[...]) { $0 = before.status }
        } else if trace.changedStatus {
            // A patch can change a node state's ID, in which case the trace lists only the new ID.
            let present = Set(document.recordedNodes.compactMap(\.id))
            let gone = before.recordedNodes.compactMap(\.id).filter { !present.contains($0) }
            // Each touched state requires a search through all states.
            try trace.budget.charge(
                trace.nodeStates.count * (document.status.children.count + before.status.children.count))
            restoreStates(in: &document, trace.nodeStates.union(gone))
        }
        if trace.changedConfiguration, document.section(.nodes) != before.section(.nodes) {
            for operation in document.corrections(of: memberNodesBeforeChange) { try document.edit(operation, &trace) }
        }
    }

    private var memberNodesBeforeChange: [NamedNode] {
        before.recordedNodes.compactMap { node in
            guard node.isMember, let id = node.nodeID, let name = node.name else { return nil }
            return NamedNode(id: id, name: name)
        }
    }

    // MARK: - Node states

    private func restoreStates(in document: inout CIBDocument, _ touched: Set<String>) {
        let path = document.makePath(to: .status)
        let resources = document.section(.resources)
        document.root.edit(at: path[...]) { status in
            for id in touched.sorted() {
                let known = before.recordedNode(id: id)?.element
                let index = status.childIndex(StatusElement.node.rawValue, id: id)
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

    /// Returns the `node_state` to store after a client's edit, with forbidden changes reverted. Throughout, `nil`
    /// means that the node has no `node_state`.
    ///
    /// - Parameters:
    ///   - known: The `node_state` before the edit.
    ///   - edited: The `node_state` as the client left it.
    ///   - resources: The CIB's `resources` section.
    private static func state(
        _ known: XMLElement?, after edited: XMLElement?, _ resources: XMLElement?
    ) -> XMLElement? {
        guard let edited else { return known.flatMap(RecordedNode.init)?.isMember == true ? known : nil }
        guard var state = known else {
            // For an unknown node, a client may set only transient attributes.
            var state = edited
            state.attributes.removeAll { !["id", "uname", "remote_node"].contains($0.name) }
            state.children.removeAll { !$0.isKind(.attributes) }
            return state
        }
        let attributes = edited.children(kind: .attributes)
        state.children = state.children.flatMap { child in
            switch StatusElement(rawValue: child.name) {
            case .history: [history(child, after: edited.child(kind: .history), resources)]
            case .attributes: attributes
            default: [child]
            }
        }
        if state.child(kind: .attributes) == nil { state.children += attributes }
        return state
    }

    /// Returns the operation history to store for a node after a client's edit. Only deletions are accepted.
    ///
    /// The history of a resource that is no longer configured is kept until the cluster has stopped that resource,
    /// because it would not be probed again.
    ///
    /// - Parameters:
    ///   - known: The node's `lrm` element before the edit.
    ///   - edited: The `lrm` element as the client left it, or `nil` if it was deleted.
    ///   - resources: The CIB's `resources` section.
    private static func history(
        _ known: XMLElement, after edited: XMLElement?, _ resources: XMLElement?
    ) -> XMLElement {
        if edited == known { return known }
        var history = known
        let remaining = Dictionary(grouping: edited?.child(kind: .resourceList)?.children ?? [], by: \.id)
        var configured: Set<String?> = []
        resources?.forEachDescendant { configured.insert($0.id) }
        history.withChild(StatusElement.resourceList.rawValue) { list in
            list.children = list.children.compactMap { resource in
                let name = baseName(resource.id ?? "")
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
