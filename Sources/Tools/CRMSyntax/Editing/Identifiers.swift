package import XMLTree

/// Generates IDs for an object's child elements as crmsh does: `vip-instance_attributes`, `vip-monitor-10s`, …
///
/// If an ID is in use, the first free suffix of `-0`, `-1`, … is appended.
package struct IDGenerator {
    private var used: Set<String> = []
    /// IDs that later statements give explicitly.
    var reserved: Set<String> = []
    /// For each stem, a number below which no suffix is free.
    private var firstFree: [String: Int] = [:]

    /// Creates a generator that avoids the IDs already used in `configuration`.
    package init(_ configuration: XMLElement) {
        configuration.forEachDescendant { element in
            if let id = element.uniqueID { used.insert(id) }
        }
    }

    package func isUsed(_ id: String) -> Bool { used.contains(id) }

    /// Makes the IDs in a subtree available again.
    mutating func release(_ element: XMLElement) {
        element.forEachDescendant { part in
            guard let id = part.uniqueID, used.remove(id) != nil, let dash = id.utf8.lastIndex(of: UInt8(ascii: "-")),
                let number = Int(id[id.utf8.index(after: dash)...]), let first = firstFree[String(id[..<dash])]
            else { return }
            firstFree[String(id[..<dash])] = min(first, number)
        }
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
            let wanted = name(of: element, prefix)
            let id =
                element.name == "recipient" ? numbered(wanted, from: 1) : isFree(wanted) ? wanted : numbered(wanted)
            element.attributes.insert(.init("id", id), at: 0)
        }
        if let id = element.uniqueID { used.insert(id) }
        // IDs inside a node derive from the node name.
        let inner = element["uname"] ?? element.id ?? prefix
        for index in element.children.indices { fillParts(&element.children[index], prefix: inner) }
    }

    private func name(of element: XMLElement, _ prefix: String) -> String {
        // Every part repeats the prefix, so a huge one would multiply.
        var prefix = identifierText(prefix.utf8.count > 255 ? String(prefix.unicodeScalars.prefix(255)) : prefix)
        // An XML ID must begin with a letter, but node IDs and names need not.
        if !prefix.isEmpty, !isIdentifier(prefix) { prefix = "num-" + prefix }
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
        case "recipient": return prefix + "-recipient"
        default: return prefix
        }
    }

    private func isFree(_ id: String) -> Bool { !used.contains(id) && !reserved.contains(id) }

    private mutating func numbered(_ stem: String, from lowest: Int = 0) -> String {
        var number = max(lowest, firstFree[stem] ?? 0)
        while !isFree("\(stem)-\(number)") { number += 1 }
        firstFree[stem] = number
        return "\(stem)-\(number)"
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
    if text.unicodeScalars.allSatisfy(\.isPlain) { return text }
    var result = ""
    for scalar in text.unicodeScalars {
        result.unicodeScalars.append(scalar.isPlain ? scalar : scalar == "#" || scalar == ":" ? "." : "_")
    }
    return result
}

extension XMLElement {
    /// The ID, if no other element may have it. A remote node shares its name with its resource and its ACL user.
    var uniqueID: String? { isReference(self) || name == "node" || name == "acl_target" ? nil : id }

    /// Copies IDs and comments from the matching children of this object's previous version, so that an edit does not
    /// rename unchanged elements.
    mutating func adoptIdentifiers(from old: XMLElement) {
        if self.id == nil, self["id-ref"] == nil, let id = old.id { attributes.insert(.init("id", id), at: 0) }
        let stated = Set(children.compactMap(\.id))
        var byID: [String: Int] = [:]
        // The last in each list is the first among the children.
        var byKey: [[String?]: [Int]] = [:]
        for (index, part) in old.children.enumerated().reversed() where !isReference(part) && !isResource(part) {
            if let id = part.id, stated.contains(id) {
                byID[id] = index
            } else {
                byKey[part.matchingKey, default: []].append(index)
            }
        }
        for index in children.indices {
            let match =
                if let id = children[index].id { byID[id] } else { byKey[children[index].matchingKey]?.popLast() }
            guard let match else { continue }
            if children[index].commentsBefore.isEmpty {
                children[index].commentsBefore = old.children[match].commentsBefore
            }
            children[index].adoptIdentifiers(from: old.children[match])
        }
        if commentsAtEnd.isEmpty { commentsAtEnd = old.commentsAtEnd }
    }

    /// What an element has in common with its previous version.
    private var matchingKey: [String?] {
        switch name {
        case "nvpair", "attribute": [name, self["name"]]
        case "recipient": [name, self["value"]]
        case "op": [name, self["name"], self["interval"], self["role"]]
        case "acl_permission", "read", "write", "deny", "port-mapping", "storage-mapping", "fencing-level":
            [name] + attributes.filter { $0.name != "id" }.map { $0.name + "=" + $0.value }.sorted()
        default: [name, self["id-ref"]]
        }
    }
}
