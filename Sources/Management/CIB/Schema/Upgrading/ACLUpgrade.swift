internal import XMLTree

/// Upgrades ACLs from pacemaker-1 to pacemaker-2, which puts all permissions in roles and uses a single element for
/// them.
///
/// - Source: Pacemaker Explained, "Access Control Lists"; the behavior of Pacemaker's upgrade from 1.3.
enum ACLUpgrade {
    static func rewrite(_ root: inout XMLElement) {
        guard let configuration = root.childIndex("configuration"),
            let index = root.children[configuration].childIndex("acls")
        else { return }
        var acls = root.children[configuration].children[index]
        acls.children = rewritten(acls.children)
        root.children[configuration].children[index] = acls
    }

    /// Converts the children of `acls` to the newer syntax. Those that already use it are unchanged.
    static func rewritten(_ rules: [XMLElement]) -> [XMLElement] { rules.flatMap(rewritten) }

    private static func rewritten(_ element: XMLElement) -> [XMLElement] {
        var element = element
        switch element.name {
        case "acl_user":
            element.name = "acl_target"
            let permissions = element.children.filter { $0.name != "role_ref" }
            guard !permissions.isEmpty else {
                element.children = element.children.map { renamed($0, "role") }
                return [element]
            }
            // A user's own permissions become a role for that user.
            let id = "auto-" + (element.id ?? "")
            element.children = [XMLElement("role", ["id": id])]
            return [element, XMLElement("acl_role", ["id": id], children: permissions.map(permission))]
        case "acl_role":
            element.children = element.children.map { $0.name == "acl_permission" ? $0 : permission($0) }
            return [element]
        default: return [element]
        }
    }

    private static func renamed(_ element: XMLElement, _ name: String) -> XMLElement {
        var element = element
        element.name = name
        return element
    }

    private static func permission(_ old: XMLElement) -> XMLElement {
        var new = XMLElement("acl_permission", ["id": old.id, "kind": old.name])
        new.line = old.line
        if let reference = old["ref"] {
            new["reference"] = reference
        } else if let type = old["tag"] {
            new["object-type"] = type
            new["attribute"] = old["attribute"]
        } else {
            new["xpath"] = (old["xpath"] ?? "") + (old["attribute"].map { "[@\($0)]" } ?? "")
        }
        return new
    }
}
