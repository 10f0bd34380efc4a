internal import Basics
internal import CIB
internal import ToolSupport
package import XMLTree

/// Finds and edits the objects of a draft without searching it, so that the time to load a file is proportional to its size.
///
/// A resource that moves leaves a gap, so that no other object changes its position. `closeGaps` removes them.
///
/// - Invariant: It describes the draft's configuration only as long as all edits go through it.
package struct ObjectIndex {
    /// Knows all IDs in the configuration.
    var identifiers: IDGenerator
    /// Includes every resource that a constraint refers to.
    private(set) var constrained: Set<String> = []
    /// The sets of options that statements have been merged into, by section and position.
    var optionSets: [CIBSection: [Int: SetIndex]] = [:]
    /// The ID of each node that has an entry.
    private var nodeIDs: [NodeName: String] = [:]
    /// Filled when it is first needed.
    private var remoteNodes: Set<NodeName>?
    /// The path of each object inside its section, by section and name.
    private var paths: [String: [String: XMLIndexPath]] = [:]
    /// The objects of the draft's base, by section and name.
    private var originals: [String: [String: XMLElement]] = [:]

    /// - Parameter statements: Those that will be added. No generated ID takes one of theirs.
    package init(_ draft: ConfigurationDraft, expecting statements: [LoadedStatement] = []) {
        identifiers = IDGenerator(draft.configuration)
        for loaded in statements {
            loaded.statement.element.forEachDescendant { if let id = $0.uniqueID { identifiers.reserved.insert(id) } }
        }
        for section in draft.configuration.children {
            for (position, child) in section.children.enumerated() { record(child, at: [position], in: section.name) }
        }
        for section in draft.base.configuration.children { originals[section.name] = section.objectsByName }
    }

    /// Catches up with edits that did not go through the index.
    package mutating func update(_ draft: ConfigurationDraft) {
        let reserved = identifiers.reserved
        self = ObjectIndex(draft)
        identifiers.reserved = reserved
    }

    /// Returns the ID that the cluster has recorded for a node.
    mutating func nodeID(of name: String, in draft: ConfigurationDraft) -> String? {
        if let id = nodeIDs[NodeName(name)] { return id }
        if paths["nodes"]?[name] != nil { return name }
        if remoteNodes == nil { remoteNodes = Set(draft.remoteNames.map { NodeName($0) }) }
        return remoteNodes?.firstIndex(of: NodeName(name)).flatMap { remoteNodes?[$0].description }
    }

    /// Returns the position in its section of an object that is not a member of another.
    func position(of name: String, in section: CIBSection) -> Int? { paths[section.rawValue]?[name]?.first }

    func original(_ name: String, in section: CIBSection) -> XMLElement? { originals[section.rawValue]?[name] }

    /// Returns an object, with the group, clone or bundle that directly contains it.
    func find(_ name: String, in section: CIBSection, of configuration: XMLElement) -> (
        element: XMLElement, container: XMLElement?
    )? {
        path(to: name, in: section, of: configuration).map {
            (configuration.element(at: $0), $0.count > 2 ? configuration.element(at: Array($0.dropLast())) : nil)
        }
    }

    /// Edits an object, and gives IDs to its new parts. Those of the parts that `body` removes can be used again.
    mutating func edit(
        _ name: String, in section: CIBSection, of configuration: inout XMLElement, _ body: (inout XMLElement) -> Void
    ) {
        guard let path = path(to: name, in: section, of: configuration) else { return }
        configuration.edit(at: path[...]) { element in
            identifiers.release(element)
            record(element, at: nil, in: section.rawValue)
            body(&element)
            identifiers.fill(&element, prefix: element.id ?? element.name)
            record(element, at: Array(path.dropFirst()), in: section.rawValue)
        }
    }

    mutating func append(operation: XMLElement, to id: String, of configuration: inout XMLElement) {
        guard let path = path(to: id, in: .resources, of: configuration) else { return }
        configuration.edit(at: path[...]) { resource in
            resource.withChild("operations") { operations in
                var operation = operation
                identifiers.fill(&operation, prefix: operations.id ?? id)
                operations.children.append(operation)
            }
        }
    }

    /// Takes a resource out, in order to put it elsewhere. Returns the position of its gap too, if that is at the top
    /// level.
    mutating func take(resource id: String, from configuration: inout XMLElement) -> (
        element: XMLElement, position: Int?
    )? {
        guard let path = path(to: id, in: .resources, of: configuration) else { return nil }
        let element = configuration.element(at: path).withoutCommentsBefore
        configuration.edit(at: path[...]) { $0.become(XMLElement(gapName)) }
        record(element, at: nil, in: "resources")
        return (element, path.count == 2 ? path[1] : nil)
    }

    /// Adds an object in a gap or at the end of a section, gives IDs to its parts, and returns its position.
    @discardableResult
    mutating func insert(
        _ element: XMLElement, inGap gap: Int? = nil, in section: CIBSection, of configuration: inout XMLElement
    ) -> Int {
        var element = element
        identifiers.fill(&element, prefix: element.id ?? element.name)
        return configuration.withChild(section.rawValue) { parent in
            let position = gap ?? parent.children.count
            record(element, at: [position], in: parent.name)
            if let gap { parent.children[gap].become(element) } else { parent.append(.element(element)) }
            return position
        }
    }

    private func path(to name: String, in section: CIBSection, of configuration: XMLElement) -> XMLIndexPath? {
        guard let path = paths[section.rawValue]?[name], let parent = configuration.childIndex(section.rawValue) else {
            return nil
        }
        return [parent] + path
    }

    /// - Parameter path: `nil` if the object has been removed.
    private mutating func record(_ element: XMLElement, at path: XMLIndexPath?, in section: String) {
        guard section != "fencing-topology" else { return }
        if let name = element.objectName { paths[section, default: [:]][name] = path }
        if section == "constraints" { constrained.formUnion(element.constrainedResources) }
        if section == "nodes", let name = element["uname"] { nodeIDs[NodeName(name)] = path == nil ? nil : element.id }
        for (position, member) in element.children.enumerated() where isResource(member) {
            record(member, at: path.map { $0 + [position] }, in: section)
        }
    }
}

private let gapName = "#gap"

extension ConfigurationDraft {
    /// Must be called after the last statement that was added with an `ObjectIndex`, which is then out of date.
    package mutating func closeGaps() {
        if let section = configuration.childIndex("resources") { configuration.children[section].closeGaps() }
    }
}

extension XMLElement {
    fileprivate mutating func closeGaps() {
        if children.contains(where: { $0.name == gapName }) {
            nodes = nodes.filter { if case .element(let child) = $0 { child.name != gapName } else { true } }
        }
        for index in children.indices where isResource(children[index]) { children[index].closeGaps() }
    }

    /// The objects in this section, including the members of groups, clones and bundles.
    fileprivate var objectsByName: [String: XMLElement] {
        var found: [String: XMLElement] = [:]
        func add(_ element: XMLElement) {
            if let name = element.objectName, found[name] == nil { found[name] = element }
            for member in element.children where isResource(member) { add(member) }
        }
        children.forEach(add)
        return found
    }
}

/// The resources and templates of a configuration by ID, for code that looks up many.
package struct ResourceTable {
    private let elements: [String: XMLElement]

    package init(_ configuration: XMLElement) { elements = configuration.child("resources")?.objectsByName ?? [:] }

    package subscript(id: String?) -> XMLElement? { id.flatMap { elements[$0] } }

    /// Returns the element that names a primitive's agent: its template, or else the primitive.
    package func agentSource(of primitive: XMLElement) -> XMLElement { self[primitive["template"]] ?? primitive }
}
