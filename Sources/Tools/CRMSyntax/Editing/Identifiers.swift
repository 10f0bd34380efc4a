package import XMLTree

/// Generates IDs for an object's child elements as crmsh does: `vip-instance_attributes`, `vip-monitor-10s`, …
///
/// If an ID is in use, the first free suffix of `-0`, `-1`, … is appended.
package struct IDGenerator {
    private var used: Set<String> = []

    /// Creates a generator that avoids the IDs already used in `configuration`.
    package init(_ configuration: XMLElement) {
        configuration.forEachDescendant { element in
            if let id = element.uniqueID { used.insert(id) }
        }
    }

    package func isUsed(_ id: String) -> Bool { used.contains(id) }

    /// Makes the IDs in a subtree available again.
    mutating func release(_ element: XMLElement) {
        element.forEachDescendant { if let id = $0.uniqueID { used.remove(id) } }
    }

    /// Assigns an ID to every element in the subtree that needs one.
    ///
    /// - Parameter prefix: The prefix for generated IDs: the ID of the nearest ancestor that has one.
    package mutating func fill(_ element: inout XMLElement, prefix: String) {
        // Reserve explicit IDs first, wherever they appear.
        element.forEachDescendant { part in
            if let id = part.uniqueID { used.insert(id) }
        }
        fillParts(&element, prefix: prefix)
    }

    private mutating func fillParts(_ element: inout XMLElement, prefix: String) {
        if isReference(element) || element["id-ref"] != nil { return }
        // Operation IDs derive from the resource ID, so the `operations` element itself gets no ID.
        if element.id == nil, partsWithIDs.contains(element.name) {
            element.attributes.insert(.init("id", free(name(of: element, prefix))), at: 0)
        }
        if let id = element.uniqueID { used.insert(id) }
        // IDs inside a node derive from the node name.
        let inner = element["uname"] ?? element.id ?? prefix
        for index in element.children.indices { fillParts(&element.children[index], prefix: inner) }
    }

    private func name(of element: XMLElement, _ prefix: String) -> String {
        // An XML ID cannot begin with a digit, but node IDs do.
        let prefix = prefix.utf8.first.map { (0x30...0x39).contains($0) } == true ? "num-" + prefix : prefix
        let name = element["name"] ?? ""
        switch element.name {
        case "nvpair": return prefix + "-" + identifierText(name)
        case "op":
            return "\(prefix)-\(identifierText(name))" + (element["interval"].map { "-" + identifierText($0) } ?? "")
        case "instance_attributes", "meta_attributes", "utilization", "rule", "expression", "duration", "date_spec":
            return prefix + "-" + element.name
        case "date_expression": return prefix + "-expression"
        case "fencing-level": return "fencing"
        case "read", "write", "deny": return prefix + "-" + element.name
        case "recipient":
            var number = 1
            while used.contains("\(prefix)-recipient-\(number)") { number += 1 }
            return "\(prefix)-recipient-\(number)"
        default: return prefix
        }
    }

    private func free(_ wanted: String) -> String {
        guard used.contains(wanted) else { return wanted }
        var number = 0
        while used.contains("\(wanted)-\(number)") { number += 1 }
        return "\(wanted)-\(number)"
    }
}

/// The child elements that need an ID. Others, such as a bundle's container, have none.
private let partsWithIDs: Set<String> = [
    "nvpair", "op", "instance_attributes", "meta_attributes", "utilization", "rule", "expression", "date_expression",
    "duration", "date_spec", "resource_set", "fencing-level", "acl_permission", "read", "write", "deny", "recipient",
    "attribute", "port-mapping", "storage-mapping",
]

/// Returns whether the element's `id` refers to another element.
func isReference(_ element: XMLElement) -> Bool {
    ["resource_ref", "obj_ref", "role", "role_ref"].contains(element.name)
}

/// Makes text valid in an ID as Pacemaker and crmsh do: `#` and `:` become `.`, and other invalid characters become
/// `_`.
private func identifierText(_ text: String) -> String {
    var result = ""
    for scalar in text.unicodeScalars {
        let fits =
            scalar.properties.isAlphabetic || scalar.properties.numericType != nil
            || "_-.".unicodeScalars.contains(scalar)
        result.unicodeScalars.append(fits ? scalar : scalar == "#" || scalar == ":" ? "." : "_")
    }
    return result
}

extension XMLElement {
    /// The ID, if no other element may have it. A remote node shares its name with its resource and its ACL user.
    var uniqueID: String? { isReference(self) || name == "node" || name == "acl_target" ? nil : id }

    /// Copies IDs and comments from the matching children of this object's previous version, so that an edit does not
    /// rename unchanged elements.
    mutating func adoptIdentifiers(from old: XMLElement) {
        if self.id == nil, let id = old.id { attributes.insert(.init("id", id), at: 0) }
        var taken: Set<Int> = []
        for index in children.indices where !isReference(children[index]) && children[index].id == nil {
            let match = old.children.indices.first {
                !taken.contains($0) && samePart(children[index], old.children[$0])
            }
            guard let match else { continue }
            taken.insert(match)
            children[index].commentsBefore = old.children[match].commentsBefore
            if children[index].name == "operations", old.children[match].id == nil {
                children[index].adoptParts(from: old.children[match])
            } else {
                children[index].adoptIdentifiers(from: old.children[match])
            }
        }
        commentsAtEnd = old.commentsAtEnd
    }

    private mutating func adoptParts(from old: XMLElement) {
        var shell = self
        shell["id"] = "-"
        shell.adoptIdentifiers(from: old)
        children = shell.children
    }
}

private func samePart(_ new: XMLElement, _ old: XMLElement) -> Bool {
    guard new.name == old.name else { return false }
    switch new.name {
    case "nvpair", "attribute": return new["name"] == old["name"]
    case "recipient": return new["value"] == old["value"]
    case "op": return new["name"] == old["name"] && new["interval"] == old["interval"] && new["role"] == old["role"]
    case "acl_permission", "read", "write", "deny", "port-mapping", "storage-mapping":
        return Set(new.attributes) == Set(old.attributes.filter { $0.name != "id" })
    default: return true
    }
}
