internal import Basics
internal import CIB
internal import CIBReading
internal import ToolSupport
package import XMLTree

/// Returns the names of all remote and guest nodes, without duplicates.
///
/// The names come from resource definitions and from the status section, which also lists bundle nodes. The CIB's
/// `nodes` section is not enough, because a remote node appears there only if it has permanent attributes.
///
/// - Parameter elements: The `resources` section, the status section, or parts of them.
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
            default: name = RecordedNode(part).flatMap { $0.isRemote ? $0.id : nil }
            }
            if let name { names.append(name) }
        }
    }
    return names.uniqued
}

extension ConfigurationDraft {
    /// The names of all cluster, remote and guest nodes.
    package var allNodeNames: [String] {
        let listed = nodeNames
        return listed + remoteNames.filter { !listed.contains($0) }
    }

    /// Returns a `node` element for a remote node that has no entry in `nodes` yet.
    func remoteNode(_ name: String) -> XMLElement? {
        remoteNames.first(where: NodeName(name).matches).map {
            XMLElement("node", ["id": $0, "type": "remote", "uname": $0])
        }
    }

    var remoteNames: [String] {
        remoteNodeNames(in: [configuration.child("resources"), base.root.child("status")].compactMap { $0 })
    }
}
