internal import Agents
internal import CIBReading
internal import XMLTree

/// A user's access to each node's status. Access to a `node_state` also governs information about that node that is not
/// stored in the CIB.
package struct StatusAccess: Sendable {
    /// The access to the `status` section itself.
    package let section: AccessLevel
    /// The IDs of the resources for which ACLs hide some or all of the operation history from the user, on any node.
    fileprivate let hiddenResources: Set<String>
    package let output: OutputAccess
    fileprivate let levels: [String: AccessLevel]

    /// The access to a node's state, by node name. A node without a `node_state` inherits the section's access.
    package subscript(node: String) -> AccessLevel { levels[node] ?? section }

    /// Returns whether the user may read the history of a primitive or clone instance.
    package func showsHistory(of resource: String) -> Bool { !hiddenResources.contains(baseName(resource)) }

    /// Whether the user may read the status of every node and resource.
    package var hidesNothing: Bool { section > .none && !levels.values.contains(.none) && hiddenResources.isEmpty }
}

extension ACLPermissions {
    /// Computes the user's access to the status of each node.
    ///
    /// - Throws: `.forbidden` if the user may not read any part of the CIB.
    package func accessToStates(in document: CIBDocument) throws(CIBFailure) -> StatusAccess {
        let access = try visibleAccess(to: document.root)
        let output = OutputAccess(document.root, access)
        guard let index = document.root.childIndex("status") else {
            return StatusAccess(section: .none, hiddenResources: [], output: output, levels: [:])
        }
        let (status, states) = (access.children[index], document.root.children[index].children)
        let levels = zip(states, status.children).compactMap { state, access in
            state["uname"].map { ($0, access.level) }
        }
        var hidden: Set<String> = []
        var unseen = Array(zip(states, status.children))
        while let (element, access) = unseen.popLast() {
            guard element.isKind(.resource), let id = element.id else {
                unseen += zip(element.children, access.children)
                continue
            }
            if access.level == .none || access.children.contains(where: { $0.level == .none }) {
                hidden.insert(baseName(id))
            }
        }
        return StatusAccess(
            section: status.level, hiddenResources: hidden, output: output, levels: Dictionary(levels) { min($0, $1) })
    }
}
