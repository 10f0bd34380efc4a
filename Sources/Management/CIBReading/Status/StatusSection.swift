internal import Basics
package import XMLTree

/// The CIB's status section, indexed by node ID, node name and resource.
///
/// Creating it takes one pass over the nodes and their resources, and an edit indexes only the nodes that it changes.
/// It suits work on a whole CIB, such as a run of the scheduler. For a single question about the daemon's replica, use
/// `CIBDocument.recordedNode(id:)` or `history(of:onNode:)`, whose index follows each change.
package struct StatusSection: Sendable {
    /// Where the history of each resource is among those of a node.
    private struct Histories {
        var first: [String: Int] = [:]
        var repeated: Set<String> = []

        init(_ resources: RecordedResources) {
            first.reserveCapacity(resources.count)
            for position in resources.indices { add(resources[position].id, at: position) }
        }

        mutating func add(_ id: String?, at position: Int) {
            guard let id, let earlier = first.updateValue(position, forKey: id) else { return }
            first[id] = earlier
            repeated.insert(id)
        }

        /// Returns the position of the first of these IDs that occurs exactly once.
        func only(among ids: [String]) -> Int? {
            for id in ids {
                if let position = first[id], !repeated.contains(id) { return position }
            }
            return nil
        }
    }

    package private(set) var element: XMLElement
    // The numbers are positions among the children of `element`.
    private var byID: [String: Int] = [:]
    private var byName: [NodeName: [Int]] = [:]
    private var histories: [Int: Histories] = [:]

    package init(_ element: XMLElement) {
        self.element = element
        for position in element.children.indices { index(position) }
    }

    package init(inCIB root: XMLElement) { self.init(root.child("status") ?? XMLElement("status")) }

    private mutating func index(_ position: Int) {
        guard let node = node(at: position) else { return }
        indexIdentity(of: node, at: position)
        histories[position] = Histories(node.resources)
    }

    private mutating func indexIdentity(of node: RecordedNode, at position: Int) {
        if let id = node.id, byID[id] == nil { byID[id] = position }
        if let name = node.name { byName[NodeName(name), default: []].append(position) }
    }

    // MARK: - Questions

    /// In document order.
    package var nodes: [RecordedNode] { element.children.compactMap(RecordedNode.init) }

    package func node(id: String) -> RecordedNode? { byID[id].flatMap(node(at:)) }

    /// Returns the first node whose name is spelled exactly like this.
    package func node(named name: String) -> RecordedNode? { position(of: name).flatMap(node(at:)) }

    /// Returns the nodes with this name in any case. Only a damaged CIB has several.
    package func nodes(named name: String) -> [RecordedNode] { byName[NodeName(name)]?.compactMap(node(at:)) ?? [] }

    package func history(of resource: String, onNodeNamed name: String) -> RecordedResource? {
        for position in byName[NodeName(name)] ?? [] {
            guard let place = histories[position]?.first[resource], let node = node(at: position), node.name == name
            else { continue }
            return node.resources[place]
        }
        return nil
    }

    private func node(at position: Int) -> RecordedNode? { RecordedNode(element.children[position]) }

    private func position(of name: String) -> Int? { byName[NodeName(name)]?.first { node(at: $0)?.name == name } }

    // MARK: - Edits

    package mutating func add(_ node: RecordedNode) {
        element.children.append(node.element)
        index(element.children.count - 1)
    }

    package mutating func editNodes(_ edit: (inout RecordedNode) -> Void) {
        for position in element.children.indices { editNode(at: position, edit) }
    }

    /// Does nothing if there is no such node.
    package mutating func editNode(id: String, _ edit: (inout RecordedNode) -> Void) {
        if let position = byID[id] { editNode(at: position, edit) }
    }

    /// Edits the node that `node(named:)` returns, if there is one.
    package mutating func editNode(named name: String, _ edit: (inout RecordedNode) -> Void) {
        if let position = position(of: name) { editNode(at: position, edit) }
    }

    private mutating func editNode(at position: Int, _ edit: (inout RecordedNode) -> Void) {
        guard let before = node(at: position) else { return }
        var after = before
        edit(&after)
        element.children[position] = after.element
        // Arrays that share their storage are compared in constant time.
        if after.resources != before.resources { histories[position] = Histories(after.resources) }
        guard after.id != before.id || after.name != before.name else { return }
        byID = [:]
        byName = [:]
        for position in element.children.indices {
            if let node = node(at: position) { indexIdentity(of: node, at: position) }
        }
    }

    /// Edits one history in place, at a cost that does not depend on the number of resources. `edit` must keep its ID.
    ///
    /// - Parameters:
    ///   - ids: The IDs to look for, in order. As in Pacemaker, one that the node has several times counts as not found.
    ///   - new: The history to add if none is found.
    package mutating func editHistory(
        among ids: [String], onNodeNamed name: String, orAdd new: @autoclosure () -> RecordedResource,
        _ edit: (inout RecordedResource) -> Void
    ) {
        guard let position = position(of: name), var node = node(at: position) else { return }
        let known = histories[position]?.only(among: ids)
        let added = known == nil ? new() : nil
        let place = known ?? node.resources.count
        histories[position]?.add(added?.id, at: place)
        // A second reference to the list of histories would make the edit copy it.
        element.children[position].children = []
        node.editResourceList { list in
            if let added { list.append(added.element) }
            RecordedResource.edit(&list[place], edit)
        }
        element.children[position] = node.element
    }
}

extension XMLElement {
    /// Edits the status section of this `cib` element.
    package mutating func editStatus(_ edit: (inout StatusSection) -> Void) {
        withChild("status") { element in
            var status = StatusSection(element)
            edit(&status)
            element = status.element
        }
    }
}
