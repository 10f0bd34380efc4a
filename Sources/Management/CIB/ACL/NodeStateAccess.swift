internal import XMLTree

/// A user's access to each node's status. Access to a `node_state` also governs information about that node that is not
/// stored in the CIB.
package struct NodeStateAccess: Sendable {
    /// The access to the `status` section itself.
    package let section: AccessLevel
    /// The IDs of the resources for which ACLs hide some or all of the operation history from the user, on any node.
    package let hiddenResources: Set<String>
    private let levels: [String: AccessLevel]

    fileprivate init(section: AccessLevel, levels: [String: AccessLevel], hiddenResources: Set<String> = []) {
        self.hiddenResources = hiddenResources
        self.section = section
        self.levels = levels
    }

    /// The access to a node's state, by node name. A node without a `node_state` inherits the section's access.
    package subscript(node: String) -> AccessLevel { levels[node] ?? section }

    /// Whether the user may read the status of every node and resource.
    package var hidesNothing: Bool { section > .none && !levels.values.contains(.none) && hiddenResources.isEmpty }
}

extension ACLPermissions {
    /// Computes the user's access to the status of each node.
    ///
    /// - Throws: `.forbidden` if the user may not read any part of the CIB.
    package func accessToStates(in document: CIBDocument) throws(CIBFailure) -> NodeStateAccess {
        let access = try visibleAccess(to: document.root)
        guard let index = document.root.childIndex("status") else {
            return NodeStateAccess(section: .none, levels: [:])
        }
        let (status, states) = (access.children[index], document.root.children[index].children)
        let levels = zip(states, status.children).compactMap { state, access in
            state["uname"].map { ($0, access.level) }
        }
        var hidden: Set<String> = []
        var unseen = Array(zip(states, status.children))
        while let (element, access) = unseen.popLast() {
            guard element.name == "lrm_resource", let id = element.id else {
                unseen += zip(element.children, access.children)
                continue
            }
            if access.level == .none || access.children.contains(where: { $0.level == .none }) { hidden.insert(id) }
        }
        return NodeStateAccess(
            section: status.level, levels: Dictionary(levels) { min($0, $1) }, hiddenResources: hidden)
    }
}
