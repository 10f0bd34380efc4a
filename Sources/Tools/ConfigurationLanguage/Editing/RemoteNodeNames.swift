internal import CIB
internal import ClusterTypes
package import XMLTree

/// The names of nodes that are no members, each once: remote nodes and guests as resources name them, and whatever the status has
/// seen, as the containers of bundles. Only those with permanent attributes have an entry in `nodes`.
///
/// - Parameter elements: the section `resources`, the status, or parts of them.
package func remoteNodeNames(in elements: [XMLElement]) -> [String] {
    var names: [String] = []
    for element in elements {
        element.forEachDescendant { part in
            let name: String?
            switch part.name {
            case "primitive":
                let agent = [part["class"], part["provider"], part["type"]].map { $0?.lowercased() }
                name = agent == ["ocf", "pacemaker", "remote"] ? part.id : nil
            case "nvpair": name = part["name"] == "remote-node" ? part["value"] : nil
            case "node_state": name = part["remote_node"] == "true" ? part.id : nil
            default: name = nil
            }
            if let name, !names.contains(name) { names.append(name) }
        }
    }
    return names
}

extension ConfigurationDraft {
    /// The names of members and of all other nodes.
    package var allNodeNames: [String] {
        let listed = nodeNames
        return listed + remoteNames.filter { !listed.contains($0) }
    }

    /// What a remote node's entry is before it has attributes.
    func remoteNode(_ name: String) -> XMLElement? {
        remoteNames.first(where: NodeName(name).matches).map {
            XMLElement("node", ["id": $0, "type": "remote", "uname": $0])
        }
    }

    private var remoteNames: [String] {
        remoteNodeNames(in: [configuration.child("resources"), base.root.child("status")].compactMap { $0 })
    }
}
