internal import CIBReading
internal import XMLTree

/// Identifies an element among its siblings by its name and its `id` or `id-ref`.
struct ElementKey: Hashable {
    let name: String
    let id: String?
    let reference: String?

    init(_ element: XMLElement) {
        name = element.name
        id = element.id
        reference = element.id == nil ? element["id-ref"] : nil
    }

    init(name: String, id: String) {
        self.name = name
        self.id = id
        reference = nil
    }

    /// Whether an element has this key. It reads as few attributes as possible, because it runs once for every sibling.
    func matches(_ element: XMLElement) -> Bool {
        guard element.name == name, element.id == id else { return false }
        return id != nil || element["id-ref"] == reference
    }
}

extension XMLElement {
    /// Returns the path to the first element that satisfies `condition`, searching this element and its descendants.
    /// Children are tested before deeper descendants, because the target is usually near the top.
    ///
    /// - Parameter steps: The cost of one test of `condition`, which is deducted from `budget`.
    func firstPath(
        steps: Int = 1, _ budget: inout WorkBudget, where condition: (XMLElement) -> Bool
    ) throws(CIBFailure) -> XMLIndexPath? {
        var tests = 0
        let path = firstPath { element in
            tests += 1
            return condition(element)
        }
        try budget.charge(tests * steps)
        return path
    }

    private func firstPath(where condition: (XMLElement) -> Bool) -> XMLIndexPath? {
        if condition(self) { return [] }
        if let index = children.firstIndex(where: condition) { return [index] }
        for (index, child) in children.enumerated() {
            if let path = child.firstPath(where: condition) { return [index] + path }
        }
        return nil
    }

    /// Whether the element has the name and all attributes of `pattern`.
    func satisfies(_ pattern: XMLElement) -> Bool {
        name == pattern.name && pattern.attributes.allSatisfy { self[$0.name] == $0.value }
    }
}

extension XMLElement {
    /// The name of the element in messages, such as `primitive id="a"`.
    var title: String { name + (id.map { " " + quotedSetting("id", $0) } ?? "") }
}

extension CIBSection {
    /// Returns the CIB section in which elements of this name belong, such as `resources` for `primitive`. Returns
    /// `nil` if they are not direct children of any section.
    static func home(ofElementNamed name: String) -> CIBSection? {
        switch name {
        case "cluster_property_set": .clusterOptions
        case "node": .nodes
        case "primitive", "group", "clone", "master", "bundle", "template": .resources
        case "rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket": .constraints
        case "fencing-level": .fencingTopology
        case "acl_role", "acl_target", "acl_group": .accessRules
        case "tag": .tags
        case "alert": .alerts
        case StatusElement.node.rawValue, "tickets": .status
        default: CIBSection(rawValue: name)?.parent
        }
    }

    /// The section that contains this one.
    private var parent: CIBSection? {
        switch self {
        case .configuration, .status: nil
        case .clusterOptions, .nodes, .resources, .constraints, .fencingTopology, .accessRules, .tags, .alerts,
            .resourceDefaults, .operationDefaults:
            .configuration
        }
    }
}
