internal import XMLTree

/// Upgrades a CIB from pacemaker-3 to pacemaker-4, rewriting or dropping deprecated syntax.
///
/// - Source: The Pacemaker 3.0 release notes; the behavior of Pacemaker's upgrade from 3.10.
enum UpgradeTo4 {
    /// Rewrites the CIB and returns warnings about settings that were dropped or whose effect changed.
    ///
    /// - Parameter keepsLifetimes: Whether to keep constraint lifetimes, which the scheduler supports. The pacemaker-4
    ///   schema cannot express them for colocation and ordering constraints, and only approximately for location
    ///   constraints.
    static func rewrite(_ root: inout XMLElement, keepsLifetimes: Bool = false) -> [String] {
        var warnings: [String] = []
        ExpandedReferences.expand(&root)
        warnings += ValueUpgradeTo4.rewrite(&root)
        if let index = root.childIndex("configuration") {
            var configuration = root.children[index]
            banPingNodes(&configuration)
            if let resources = configuration.childIndex("resources"), hasMasters(configuration.children[resources]) {
                replaceMasters(&configuration.children[resources])
            }
            warnings += ConstraintUpgradeTo4.rewrite(&configuration, keepsLifetimes: keepsLifetimes)
            warnings += ObsoleteResourceRemoval.remove(from: &configuration)
            root.children[index] = configuration
        }
        ExpandedReferences.collapse(&root)
        neutralizeDanglingPermissions(&root)
        return warnings
    }

    /// Turns each ping node into a member that is banned from running all resources.
    private static func banPingNodes(_ configuration: inout XMLElement) {
        guard let nodes = configuration.childIndex("nodes") else { return }
        for index in configuration.children[nodes].children.indices
        where configuration.children[nodes].children[index]["type"] == "ping" {
            configuration.children[nodes].children[index]["type"] = "member"
            let name = configuration.children[nodes].children[index]["uname"] ?? ""
            configuration.withChild("constraints") {
                $0.children.append(
                    XMLElement(
                        "rsc_location",
                        [
                            "id": ExpandedReferences.prefix + "ping-node-ban-" + name, "rsc-pattern": ".*",
                            "node": name,
                            "score": "-INFINITY", "resource-discovery": "never",
                        ]))
            }
        }
    }

    private static func hasMasters(_ element: XMLElement) -> Bool {
        element.name == "master" || element["masters"] != nil || element.children.contains(where: hasMasters)
    }

    private static func replaceMasters(_ element: inout XMLElement) {
        for index in element.children.indices {
            if element.children[index].name == "master" {
                let id =
                    ExpandedReferences.prefix + "promotable-legacy-\(element.children[index].id ?? "")-meta_attributes"
                let pair = XMLElement("nvpair", ["id": id + "-promotable", "name": "promotable", "value": "true"])
                element.children[index].name = "clone"
                element.children[index].children.insert(
                    XMLElement("meta_attributes", ["id": id, "score": "INFINITY"], children: [pair]), at: 0)
            }
            if let position = element.children[index].attributes.firstIndex(where: { $0.name == "masters" }) {
                // If both attributes are set, the current name wins.
                if element.children[index]["promoted-max"] == nil {
                    element.children[index].attributes[position].name = "promoted-max"
                } else {
                    element.children[index]["masters"] = nil
                }
            }
            replaceMasters(&element.children[index])
        }
    }

    /// Replaces ACL references to removed elements with an XPath that matches nothing.
    private static func neutralizeDanglingPermissions(_ root: inout XMLElement) {
        guard let index = root.childIndex("configuration"), root.children[index].child("acls") != nil else { return }
        var ids: Set<String> = []
        root.forEachDescendant { if let id = $0.id { ids.insert(id) } }
        func loosen(_ element: inout XMLElement) {
            if element.name == "acl_permission", let reference = element["reference"], !ids.contains(reference) {
                element["reference"] = nil
                element["xpath"] = "/*[false()]"
            }
            for index in element.children.indices { loosen(&element.children[index]) }
        }
        loosen(&root.children[index])
    }
}
