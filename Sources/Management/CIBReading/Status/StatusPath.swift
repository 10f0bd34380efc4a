/// Builds the XPath expressions that select parts of the status section, for queries and deletions.
///
/// Clients choose the IDs in that section, and no schema restricts them. A result is `nil` if an ID contains both kinds
/// of quotes, which XPath cannot express.
package enum StatusPath {
    package static let nodes = "/cib/status/\(StatusElement.node.rawValue)"
    package static let remoteNodes = nodes + "[@remote_node='true']"

    private static let resources = [StatusElement.history, .resourceList, .resource].map { "/" + $0.rawValue }.joined()

    /// Selects a resource's history on the node with this ID, or on all nodes.
    package static func history(of resource: String, onNode node: String? = nil) -> String? {
        guard let start = node.map(Self.node) ?? nodes, let name = literal(resource) else { return nil }
        return "\(start)\(resources)[@id=\(name)]"
    }

    /// Selects the histories of a resource and of its instances on all nodes, or all histories.
    package static func histories(ofInstancesOf resource: String?) -> String? {
        guard let resource else { return nodes + resources }
        guard let name = literal(resource), let prefix = literal(resource + ":") else { return nil }
        return "\(nodes)\(resources)[@id=\(name) or starts-with(@id, \(prefix))]"
    }

    package static func operation(_ id: String, of resource: String, onNode node: String) -> String? {
        guard let history = history(of: resource, onNode: node), let id = literal(id) else { return nil }
        return "\(history)/\(StatusElement.operation.rawValue)[@id=\(id)]"
    }

    /// Selects a transient attribute. IDs need not be unique here, so the path starts at the node, and prefers the name.
    package static func attribute(_ attribute: RecordedAttribute, ofNode node: String) -> String? {
        let byName = literal(attribute.name).map { "@name=" + $0 }
        guard let test = byName ?? attribute.id.flatMap(literal).map({ "@id=" + $0 }), let start = Self.node(node),
            let set = attribute.set.flatMap(literal)
        else { return nil }
        return "\(start)/\(StatusElement.attributes.rawValue)/\(attribute.setKind)[@id=\(set)]/nvpair[\(test)]"
    }

    private static func node(_ id: String) -> String? { literal(id).map { "\(nodes)[@id=\($0)]" } }

    private static func literal(_ text: String) -> String? {
        if !text.utf8.contains(UInt8(ascii: "'")) { return "'\(text)'" }
        return text.utf8.contains(UInt8(ascii: "\"")) ? nil : "\"\(text)\""
    }
}
