internal import CIB
internal import ToolSupport
internal import XMLTree

/// Parses `role ID [description=TEXT] {read|write|deny} WHAT …`.
func parseRole(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    var role = XMLElement("acl_role", ["id": try reader.takeIdentifier("the ID of the new role")])
    if let description = reader.take(attribute: "description") { role["description"] = description.value }
    repeat { role.children += try parsePermissions(&reader) } while !reader.isAtEnd
    return ConfigurationStatement(.object(.accessRules), role)
}

/// Parses `acl_target USER ROLE …` and `acl_group GROUP ROLE …`.
func parseRoleHolder(_ reader: inout WordReader, elementName: String) throws(CommandFailure) -> ConfigurationStatement {
    let name = try reader.take(elementName == "acl_group" ? "a group name" : "a user name")
    reader.subject += " " + excerpt(name)
    let roles = reader.takeRest()
    if roles.isEmpty { throw reader.failure("no roles specified", expected: "one or more role IDs") }
    return ConfigurationStatement(
        .object(.accessRules),
        XMLElement(elementName, ["id": name], children: roles.map { XMLElement("role", ["id": $0]) }))
}

/// Parses `user NAME {role:ROLE … | {read|write|deny} WHAT …}`, which is valid only in schemas before pacemaker-2.
func parseLegacyUser(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    var user = XMLElement("acl_user", ["id": try reader.takeIdentifier("a user name")])
    repeat {
        if let word = reader.next, word.hasPrefix("role:") {
            _ = reader.take()
            user.children.append(XMLElement("role_ref", ["id": String(word.dropFirst(5))]))
        } else {
            user.children += try parsePermissions(&reader)
        }
    } while !reader.isAtEnd
    return ConfigurationStatement(.object(.accessRules), user)
}

/// Parses `read`, `write` or `deny` and its targets, returning one permission per target.
private func parsePermissions(_ reader: inout WordReader) throws(CommandFailure) -> [XMLElement] {
    guard let kind = reader.next?.lowercased(), ["read", "write", "deny"].contains(kind) else {
        throw reader.failure("invalid permission", expected: "read, write or deny")
    }
    _ = reader.take()
    var permission = XMLElement("acl_permission", ["kind": kind])
    if let id = reader.take(attribute: "id") { permission["id"] = id.value }
    if let description = reader.take(attribute: "description") { permission["description"] = description.value }
    while let word = reader.next, let (name, value) = try selection(word, reader) {
        guard permission[name] == nil else { throw reader.failure("\(name) is specified twice in one permission") }
        permission[name] = value
        _ = reader.take()
    }
    let places = ["xpath", "reference", "object-type"].filter { permission[$0] != nil }
    guard !places.isEmpty, permission["attribute"] == nil || permission["object-type"] != nil else {
        throw reader.failure(
            "missing or invalid target for \(kind)",
            expected: "one of xpath:EXPRESSION, ref:ID, type:ELEMENT [attr:ATTRIBUTE], "
                + AccessShortcut.all.map(\.word).joined(separator: ", "))
    }
    return places.map { place in
        var single = permission
        for other in places where other != place { single[other] = nil }
        if place != "object-type" { single["attribute"] = nil }
        return single
    }
}

/// Parses a permission target as an attribute name and value. Returns `nil` if the word is not a target.
private func selection(_ word: String, _ reader: WordReader) throws(CommandFailure) -> (name: String, value: String)? {
    let parts = word.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let name: String
    switch parts[0] {
    case "xpath": name = "xpath"
    case "ref", "reference": name = "reference"
    case "type", "tag": name = "object-type"
    case "attr", "attribute": name = "attribute"
    case let keyword:
        guard let shortcut = AccessShortcut.all.first(where: { $0.word == keyword }) else { return nil }
        let arguments =
            parts.count < 2 ? [] : parts[1].split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard let expression = shortcut.expression(arguments.map(String.init)) else {
            throw reader.failure("invalid arguments for the shortcut \(keyword)", expected: "\(keyword):ID[:…]")
        }
        return ("xpath", expression)
    }
    guard parts.count == 2, !parts[1].isEmpty else { throw reader.failure("missing value after \"\(parts[0]):\"") }
    return (name, parts[1])
}

extension XMLElement {
    /// This ACL element in the syntax of schemas before pacemaker-2, such as `<read ref="a"/>`.
    var withLegacyPermissions: XMLElement {
        var rule = self
        rule.children = children.map { permission in
            guard permission.name == "acl_permission" else { return permission }
            return XMLElement(
                permission["kind"] ?? "deny",
                [
                    "id": permission.id, "xpath": permission["xpath"], "ref": permission["reference"],
                    "tag": permission["object-type"], "attribute": permission["attribute"],
                ])
        }
        return rule
    }
}
