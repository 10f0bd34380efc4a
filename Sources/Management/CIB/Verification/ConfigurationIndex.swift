internal import Basics
internal import XMLTree

/// An index of the IDs in a configuration.
struct ConfigurationIndex {
    /// Maps each ID to the name of the XML element that has it, such as `primitive`.
    private(set) var elements: [String: String] = [:]
    private(set) var fencingDevices: Set<String> = []
    /// The names of all cluster, remote and guest nodes.
    private(set) var nodeNames: Set<NodeName> = []
    private(set) var hasNodes = false
    private(set) var duplicates: [CIBProblem] = []

    private static let references = ["resource_ref", "obj_ref", "role", "role_ref", "node", "acl_target"]

    init(_ configuration: XMLElement) {
        elements.reserveCapacity(configuration.children.reduce(0) { $0 + 4 * $1.children.count })
        configuration.forEachDescendant { element in
            if element.name == "node", let name = element["uname"] {
                nodeNames.insert(NodeName(name))
                hasNodes = true
            }
            if element.name == "primitive", element["class"] == "stonith", let id = element.id {
                fencingDevices.insert(id)
            }
            if element.name == "primitive", element["type"] == "remote", let id = element.id {
                nodeNames.insert(NodeName(id))
            }
            if element.name == "nvpair", element["name"] == "remote-node", let name = element["value"] {
                nodeNames.insert(NodeName(name))
            }
            guard let id = element.id, !Self.references.contains(element.name) else { return }
            if let first = elements.updateValue(element.name, forKey: id) {
                elements[id] = first
                duplicates.append(
                    CIBProblem(
                        .error, "\(element.title) has the same id as another element (\(first))",
                        line: Int(element.line),
                        elementID: id))
            }
        }
    }

    private static let resourceNames: Set<String> = [
        "primitive", "group", "clone", "master", "bundle", "template", "tag",
    ]

    /// Whether an ID names a resource, a template or a tag, so that a constraint may refer to it.
    func isResource(_ id: String) -> Bool { elements[id].map(Self.resourceNames.contains) ?? false }
}
