internal import ToolSupport
package import XMLTree

/// The syntax highlighting for configuration text.
package struct ConfigurationStyle: Sendable {
    package var keyword: @Sendable (String) -> String
    package var identifier: @Sendable (String) -> String
    package var attribute: @Sendable (String) -> String
    package var value: @Sendable (String) -> String
    package var score: @Sendable (String) -> String
    var hasColors = false

    /// No colors.
    package static let plain = ConfigurationStyle(
        keyword: { $0 }, identifier: { $0 }, attribute: { $0 }, value: { $0 }, score: { $0 })

    /// Colors for a terminal.
    package static let colored = ConfigurationStyle(
        keyword: { colored($0, 36) }, identifier: { colored($0, 1) }, attribute: { colored($0, 34) },
        value: { colored($0, 32) }, score: { colored($0, 33) }, hasColors: true)

    private static func colored(_ text: String, _ code: Int) -> String {
        text.isEmpty ? text : "\u{1b}[\(code)m\(text)\u{1b}[0m"
    }
}

/// Renders configuration objects in crmsh syntax, so that parsing the text gives the same objects.
///
/// Each statement is parsed again before it is returned. If that gives another object, the syntax cannot express it,
/// and it is rendered as an `xml` statement.
package struct ConfigurationText {
    private(set) var style: ConfigurationStyle
    /// The IDs that are referenced by an `id-ref` or an ACL, and so must appear in the output.
    let referenced: Set<String>
    package let nodeNames: [String]
    let breaksLines: Bool
    /// The separator between an object's clauses.
    package var separator: String { breaksLines ? " \\\n\t" : " " }
    /// Returns whether an agent type resolves to `ocf:heartbeat` when its provider is omitted.
    private let isFound: (String) -> Bool

    /// Creates a renderer for the objects of one configuration.
    ///
    /// - Parameters:
    ///   - configuration: The `configuration` element that contains the objects.
    ///   - breaksLines: Whether to put each clause on its own line.
    ///   - isFound: Returns whether `TYPE` alone resolves to `ocf:heartbeat:TYPE` on this node.
    package init(
        of configuration: XMLElement, style: ConfigurationStyle = .plain, breaksLines: Bool = true,
        isFound: @escaping (String) -> Bool = { _ in true }
    ) {
        self.style = style
        self.isFound = isFound
        self.breaksLines = breaksLines
        var referenced: Set<String> = []
        configuration.forEachDescendant {
            if let id = $0["id-ref"] ?? $0["reference"] ?? $0["ref"] { referenced.insert(id) }
        }
        self.referenced = referenced
        nodeNames = configuration.child("nodes")?.children("node").compactMap { $0["uname"] } ?? []
    }

    /// Whether both render every object in the same way, given the same style.
    package func hasSameContext(as other: ConfigurationText) -> Bool {
        referenced == other.referenced && nodeNames == other.nodeNames
    }

    /// Renders one object, without a final newline.
    ///
    /// - Parameter width: The width of the terminal, if long statements are to be wrapped.
    package func render(_ object: ConfigurationObject, width: Int? = nil) -> String {
        let comments = object.element.commentLines.map { $0 + "\n" }.joined()
        var plain = self
        plain.style = .plain
        guard let text = plain.renderStatement(object), readsBack(text, as: object.element) else {
            return comments + style.keyword("xml") + " " + xml(of: object)
        }
        let statement = style.hasColors ? renderStatement(object) ?? text : text
        return comments + (width.map { continued(statement, to: $0) } ?? statement)
    }

    /// Renders an object that is not a set of defaults.
    package func render(_ element: XMLElement) -> String { render(ConfigurationObject(section: "", element: element)) }

    /// Returns one line of XML. Members have statements of their own, so it only refers to them.
    private func xml(of object: ConfigurationObject) -> String {
        var element = object.element.withoutCommentsBefore
        element.comments = []
        element.children = element.children.map {
            isResource($0) ? XMLElement(memberReference, ["id": $0.id]) : $0.withCommentsOnOneLine
        }
        return (element.name == "meta_attributes" ? XMLElement(object.section, children: [element]) : element).compact()
    }

    func renderStatement(_ object: ConfigurationObject) -> String? {
        let element = object.element
        return switch element.name {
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
        case "meta_attributes": renderOptions(object.section, element)
        case "fencing-topology": renderTopology(element)
        default: nil
        }
    }

    /// Returns only the type (`IPaddr2`) for an installed `ocf:heartbeat` agent, and the full name otherwise.
    func agentName(_ element: XMLElement) -> String {
        let parts = [element["class"], element["provider"], element["type"]].compactMap { $0 }
        if parts.count == 3, parts[0] == "ocf", parts[1] == "heartbeat", isFound(parts[2]) { return parts[2] }
        return parts.joined(separator: ":")
    }

    package func joined(_ parts: [String]) -> String { parts.joined(separator: separator) }
}

/// Returns all objects in the order in which crmsh shows them: nodes, resources, tags, constraints, fencing topology,
/// options, ACLs and alerts. Each kind is sorted by ID, except for sets of options whose order decides which value is used.
///
/// Sets in `rsc_defaults` and `op_defaults` use their section name as the keyword.
package func orderedObjects(of configuration: XMLElement) -> [ConfigurationObject] {
    var objects: [ConfigurationObject] = []
    func add(_ section: String, _ names: [String]) {
        var found: [XMLElement] = []
        for element in configuration.children(section) { found += collect(names, in: element) }
        let hasOptions = ["crm_config", "rsc_defaults", "op_defaults"].contains(section)
        let options = hasOptions ? found.flatMap(\.children).compactMap { $0["name"] } : []
        if Set(options).count == options.count { found.sort { $0.id ?? "" < $1.id ?? "" } }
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

/// A configuration object and the CIB section that contains it.
package struct ConfigurationObject: Sendable, Equatable {
    package var section: String
    package var element: XMLElement

    package init(section: String, element: XMLElement) { (self.section, self.element) = (section, element) }

    /// The object's ID, or its section name if it has no ID.
    package var id: String { element.id ?? section }

    /// Like `id`, but different for a user and a resource of the same name.
    package var name: String { element.objectName ?? section }

    /// The crmsh keyword for the object.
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

extension XMLElement {
    /// The ID, or `acl_target:ID` for an ACL user. A user may be named like a resource, and that of a remote node is.
    package var objectName: String? { name == "acl_target" ? id.map { "acl_target:" + $0 } : id }

    /// The element's XML comments as crmsh comment lines, which precede the statement and begin with `#`.
    var commentLines: [String] {
        comments.flatMap { $0.unicodeScalars.split(whereSeparator: \.isLineEnd) }.map { line in
            let text = trimmed(String(line))
            return text.unicodeScalars.first == "#" ? text : trimmed("# " + text)
        }
    }

    fileprivate var withCommentsOnOneLine: XMLElement {
        func joined(_ text: String) -> String {
            String(String.UnicodeScalarView(text.unicodeScalars.map { $0 == "\n" ? " " : $0 }))
        }
        var element = self
        element.commentsBefore = commentsBefore.map(joined)
        element.commentsAtEnd = commentsAtEnd.map(joined)
        element.children = children.map(\.withCommentsOnOneLine)
        return element
    }
}
