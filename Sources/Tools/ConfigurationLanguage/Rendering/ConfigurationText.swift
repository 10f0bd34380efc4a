internal import CIB
internal import CommandLineSupport
package import XMLTree

/// How configuration text looks: plain, or with colours for its parts.
package struct ConfigurationStyle: Sendable {
    package var keyword: @Sendable (String) -> String
    package var identifier: @Sendable (String) -> String
    package var attribute: @Sendable (String) -> String
    package var value: @Sendable (String) -> String
    package var score: @Sendable (String) -> String

    /// No colours.
    package static let plain = ConfigurationStyle(
        keyword: { $0 }, identifier: { $0 }, attribute: { $0 }, value: { $0 }, score: { $0 })

    /// Colours for a terminal.
    package static let coloured = ConfigurationStyle(
        keyword: { coloured($0, 36) }, identifier: { coloured($0, 1) }, attribute: { coloured($0, 34) },
        value: { coloured($0, 32) }, score: { coloured($0, 33) })

    private static func coloured(_ text: String, _ code: Int) -> String {
        text.isEmpty ? text : "\u{1b}[\(code)m\(text)\u{1b}[0m"
    }
}

/// Renders objects of a configuration in the crm shell's language, so that reading the text again gives the same objects.
///
/// Objects that the language cannot express become `xml` lines.
package struct ConfigurationText {
    let style: ConfigurationStyle
    /// Ids that something in the configuration refers to by `id-ref`: they must be shown.
    let referenced: Set<String>
    package let nodeNames: [String]
    /// What stands between the parts of an object.
    package let separator: String
    /// Whether a type of agent without its provider is found again when the text is read.
    private let isFound: (String) -> Bool

    /// - Parameters:
    ///   - configuration: the element `configuration` that the objects are part of.
    ///   - breaksLines: whether each part of an object has a line of its own.
    ///   - isFound: whether `TYPE` alone is read as `ocf:heartbeat:TYPE` on this machine.
    package init(
        of configuration: XMLElement, style: ConfigurationStyle = .plain, breaksLines: Bool = true,
        isFound: @escaping (String) -> Bool = { _ in true }
    ) {
        self.style = style
        self.isFound = isFound
        separator = breaksLines ? " \\\n\t" : " "
        var referenced: Set<String> = []
        configuration.forEachDescendant { if let id = $0["id-ref"] { referenced.insert(id) } }
        self.referenced = referenced
        nodeNames = configuration.child("nodes")?.children("node").compactMap { $0["uname"] } ?? []
    }

    /// One object; without final newline.
    package func render(_ element: XMLElement) -> String {
        guard isExpressible(element), let statement = renderStatement(element) else {
            return style.keyword("xml") + " " + element.compact()
        }
        return element.commentLines.map { $0 + "\n" }.joined() + statement
    }

    private func renderStatement(_ element: XMLElement) -> String? {
        switch element.name {
        case "node": renderNode(element)
        case "primitive", "template": renderPrimitive(element)
        case "group", "clone", "master": renderContainer(element)
        case "bundle": renderBundle(element)
        case "rsc_location": renderLocation(element)
        case "rsc_colocation", "rsc_order", "rsc_ticket": renderRelation(element)
        case "tag": renderTag(element)
        case "acl_role": renderAccessRule(element, keyword: "role")
        case "acl_target", "acl_group": renderAccessRule(element, keyword: element.name)
        case "acl_user": renderAccessRule(element, keyword: "user")
        case "alert": renderAlert(element)
        case "cluster_property_set": renderOptions("property", element)
        case "fencing-topology": renderTopology(element)
        default: nil
        }
    }

    /// Whether the language has words for everything in the element: not for rules on agents and operations, nor for
    /// rules within rules.
    private func isExpressible(_ element: XMLElement) -> Bool {
        if ["rsc_expression", "op_expression"].contains(element.name) { return false }
        if element.name == "rule", element.child("rule") != nil { return false }
        return element.children.allSatisfy(isExpressible)
    }

    /// `IPaddr2` for agents of `ocf:heartbeat` that are here, else class, provider and type.
    func agentName(_ element: XMLElement) -> String {
        let parts = [element["class"], element["provider"], element["type"]].compactMap { $0 }
        if parts.count == 3, parts[0] == "ocf", parts[1] == "heartbeat", isFound(parts[2]) { return parts[2] }
        return parts.joined(separator: ":")
    }

    package func joined(_ parts: [String]) -> String { parts.joined(separator: separator) }
}

/// Every object of a configuration in the order in which the crm shell shows them: nodes, resources, tags, constraints, fencing, options,
/// access rules, alerts; each kind sorted by id.
///
/// Sets of `rsc_defaults` and `op_defaults` are named by their section.
package func orderedObjects(of configuration: XMLElement) -> [ConfigurationObject] {
    var objects: [ConfigurationObject] = []
    func add(_ section: String, _ names: [String]) {
        var found: [XMLElement] = []
        for element in configuration.children(section) { found += collect(names, in: element) }
        found.sort { $0.id ?? "" < $1.id ?? "" }
        objects += found.map { ConfigurationObject(section: section, element: $0) }
    }
    add("nodes", ["node"])
    for name in ["template", "primitive", "bundle", "group", "master", "clone"] { add("resources", [name]) }
    add("tags", ["tag"])
    add("constraints", ["rsc_location", "rsc_colocation", "rsc_order"])
    if let topology = configuration.child("fencing-topology"), !topology.children.isEmpty {
        objects.append(ConfigurationObject(section: "fencing-topology", element: topology))
    }
    add("constraints", ["rsc_ticket"])
    add("crm_config", ["cluster_property_set"])
    add("rsc_defaults", ["meta_attributes"])
    add("op_defaults", ["meta_attributes"])
    for names in [["acl_role"], ["acl_target", "acl_group", "acl_user"]] { add("acls", names) }
    add("alerts", ["alert"])
    return objects
}

private func collect(_ names: [String], in element: XMLElement) -> [XMLElement] {
    var found: [XMLElement] = []
    for child in element.children {
        if names.contains(child.name) { found.append(child) }
        if isResource(child), child.name != "primitive" { found += collect(names, in: child) }
    }
    return found
}

/// An object and the section it stands in.
package struct ConfigurationObject: Sendable, Equatable {
    package var section: String
    package var element: XMLElement

    /// The word that shows and deletes it: its id, or for a node also its name.
    package var id: String { element.id ?? section }

    /// The keyword of its line.
    package var keyword: String {
        switch element.name {
        case "template": "rsc_template"
        case "master": "ms"
        case "rsc_location": "location"
        case "rsc_colocation": "colocation"
        case "rsc_order": "order"
        case "cluster_property_set": "property"
        case "meta_attributes": section
        case "fencing-topology": "fencing_topology"
        case "acl_role": "role"
        case "acl_user": "user"
        default: element.name
        }
    }
}

extension ConfigurationText {
    package func render(_ object: ConfigurationObject) -> String {
        guard object.element.name == "meta_attributes" else { return render(object.element) }
        guard isExpressible(object.element) else {
            return style.keyword("xml") + " " + XMLElement(object.section, children: [object.element]).compact()
        }
        return object.element.commentLines.map { $0 + "\n" }.joined() + renderOptions(object.section, object.element)
    }
}

extension XMLElement {
    /// The comments directly in the element as lines of the crm shell, where they stand before it and begin with `#`.
    var commentLines: [String] {
        comments.flatMap { $0.split(separator: "\n") }.map { line in
            let text = trimmed(String(line))
            return text.hasPrefix("#") ? text : "# " + text
        }
    }
}
