internal import Basics
package import XMLTree

/// A part of the configuration that lets a user who may write it run programs as root.
///
/// The warning about a role and the check of a change both use `granted(by:in:)`. Roles that cause no warning therefore
/// cannot change these parts, whatever their XPath expressions can be made to match.
///
/// - Source: docs/explanation/threat-model.md, "Permissions that equal root".
package enum RootPower: Comparable, CaseIterable, CustomStringConvertible {
    case resources, alerts, accessRules

    package var description: String {
        switch self {
        case .resources: "the agents, parameters, operations or guest nodes of resources"
        case .alerts: "alerts"
        case .accessRules: "the ACLs or enable-acl"
        }
    }

    /// Returns a warning for each role that has such a permission in the `cib` element `new`, but not in `old`, or has
    /// been assigned to someone else.
    package static func warnings(from old: XMLElement, to new: XMLElement) -> [String] {
        gained(from: old, to: new).map {
            "the role \($0.role) is equivalent to root access on every node, because it may change \($0.power)"
        }
    }

    /// Returns the roles that `warnings(from:to:)` names. A change outside the ACLs can make their expressions match more.
    static func gained(from old: XMLElement, to new: XMLElement) -> [(role: String, power: RootPower)] {
        let (before, after) = (ACLPermissions.entries(in: old), ACLPermissions.entries(in: new))
        return after.filter { $0.name == "acl_role" }.compactMap { role in
            func holders(_ entries: [XMLElement]) -> Set<String?> {
                Set(entries.filter { $0.childIndex("role", id: role.id) != nil }.map(\.id))
            }
            func power(in root: XMLElement) -> RootPower? {
                try? granted(by: ACLPermissions(role: role), in: root).min()
            }
            guard let first = power(in: new),
                !before.contains(role) || !holders(after).isSubset(of: holders(before)) || power(in: old) == nil
            else { return nil }
            return (role.id ?? "", first)
        }
    }

    /// Returns the parts that differ between two `cib` elements.
    static func used(from old: XMLElement, to new: XMLElement) -> Set<RootPower> {
        func settings(_ root: XMLElement) -> [RootPower: [Set<XMLElement.Attribute>]] {
            var found: [RootPower: [Set<XMLElement.Attribute>]] = [:]
            visit(root, nil) { power, element, _ in
                found[power, default: []].append(Set(element.attributes + [.init("", element.name)]))
            }
            return found
        }
        let (before, after) = (settings(old), settings(new))
        return Set(allCases.filter { before[$0] != after[$0] })
    }

    /// Returns the parts in which the rules permit writing something that exists, or that they evidently mean.
    static func granted(by rules: ACLPermissions, in root: XMLElement) throws(CIBFailure) -> Set<RootPower> {
        guard rules.highestLevel == .write else { return [] }
        let specimen = Specimen(rules).added(to: root)
        var found: Set<RootPower> = []
        visit(specimen, try rules.access(to: specimen)) { power, _, access in
            if access?.level == .write { found.insert(power) }
        }
        return found
    }

    /// Calls `body` for each descendant of an element that belongs to one of the parts.
    private static func visit(
        _ parent: XMLElement, _ access: AccessTree?, within enclosing: RootPower? = nil,
        _ body: (RootPower, XMLElement, AccessTree?) -> Void
    ) {
        for (index, element) in parent.children.enumerated() {
            var power = enclosing
            switch (parent.name, element.name) {
            case ("cib", "status"), (_, "utilization"): continue
            // Those of an operation reach the agent. `ChangeEffects` checks the few of a resource that do.
            case (_, "meta_attributes") where enclosing == .resources && !["op", "op_defaults"].contains(parent.name):
                continue
            case ("configuration", "resources"), ("configuration", "op_defaults"): power = .resources
            case ("configuration", "alerts"): power = .alerts
            case ("configuration", "acls"): power = .accessRules
            case ("cluster_property_set", _) where element["name"] == "enable-acl": power = .accessRules
            default: break
            }
            // The usual operator role for Hawk may set `record-pending`, and so create the elements around it.
            let isHarmless =
                element.name == "op_defaults" || (parent.name == "op_defaults" && element.isBare)
                || (parent.name == "meta_attributes" && element["name"] == "record-pending" && element["id-ref"] == nil)
            if let power, !isHarmless { body(power, element, access?.children[index]) }
            visit(element, access?.children[index], within: power, body)
        }
    }
}

/// The elements that a user could create with a permission that matches nothing yet.
private struct Specimen {
    /// The strings that the XPath expressions compare with a `name`, and those that they compare with anything else.
    private var (names, ids): (Set<String>, Set<String>) = ([""], [""])

    init(_ rules: ACLPermissions) {
        for permission in rules.permissions where permission.level == .write && !permission.isReference {
            let pieces = permission.xpath.split(omittingEmptySubsequences: false) { $0 == "'" || $0 == "\"" }
            for index in stride(from: 1, to: pieces.count, by: 2) {
                let text = String(pieces[index])
                if !pieces[index - 1].contains("@name") {
                    ids.insert(text)
                } else if permission.xpath.contains("instance_attributes") || permission.xpath.contains("op_defaults") {
                    // Otherwise, `//nvpair[@name='target-role']` would be taken for a permission to add a parameter.
                    names.insert(text)
                }
            }
        }
    }

    func added(to root: XMLElement) -> XMLElement {
        // Every member must reach the same verdict, and an XPath expression can test positions.
        let (names, ids) = (names.sorted(), ids.sorted())
        let pairs = names.map { XMLElement("nvpair", ["id": "", "name": $0, "value": ""]) }
        let sets = ["instance_attributes", "meta_attributes"].map { XMLElement($0, ["id": ""], children: pairs) }
        let parts = sets + [XMLElement("operations", children: [XMLElement("op", ["id": ""], children: sets)])]
        func objects(_ kinds: String..., with children: [XMLElement] = []) -> [XMLElement] {
            kinds.flatMap { kind in
                ids.map { XMLElement(kind, ["id": $0, "class": $0, "provider": $0, "type": $0], children: children) }
            }
        }
        var root = root
        root.withChild("configuration") { configuration in
            configuration.withChild("resources") {
                $0.children += objects("primitive", "template", "group", "clone", "bundle", with: parts)
            }
            configuration.withChild("op_defaults") { $0.children += sets.suffix(1) }
            configuration.withChild("alerts") { $0.children += objects("alert", with: sets) }
            configuration.withChild("acls") { $0.children += objects("acl_role", "acl_target", "acl_group") }
            configuration.withChild("crm_config") { options in
                guard !options.children.flatMap(\.children).contains(where: { $0["name"] == "enable-acl" }) else {
                    return
                }
                options.withChild("cluster_property_set", id: "cib-bootstrap-options") {
                    $0.children.append(XMLElement("nvpair", ["id": "", "name": "enable-acl"]))
                }
            }
        }
        return root
    }
}
