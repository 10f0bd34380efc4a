package import CIB
internal import ClusterTypes
package import CommandLineSupport
package import XMLTree

/// A configuration being edited: the copy that was read, and the changes made to it since.
///
/// Pure. `operations` says what turns the cluster's configuration into this one.
package struct ConfigurationDraft: Sendable {
    /// The document as it was read.
    package let base: CIBDocument
    /// The element `configuration` with the changes so far.
    package var configuration: XMLElement
    /// What was taken over otherwise than it was written.
    package var notes: [String] = []

    package init(_ document: CIBDocument) {
        base = document
        configuration = document.configuration
    }

    package var isChanged: Bool { configuration != base.configuration }

    /// The whole document with the changes so far.
    package var edited: XMLElement {
        var root = base.root
        root.withChild("configuration") { $0 = configuration }
        return root
    }
}

// MARK: - Finding

extension ConfigurationDraft {
    /// An object by its id (a node also by its name).
    package func object(_ id: String) -> ConfigurationObject? {
        // The crm shell writes it so, the document with a hyphen.
        let id = id == "fencing_topology" ? "fencing-topology" : id
        let objects = orderedObjects(of: configuration)
        return objects.first { $0.id == id || $0.element["uname"] == id }
            ?? objects.first { NodeName(id).matches($0.element["uname"]) }
    }

    /// A resource, at any depth, or a template.
    package func resource(_ id: String) -> XMLElement? {
        configuration.child("resources").flatMap { findResource(id, in: $0) }
    }

    /// The outermost group or clone that a resource is in, or itself. What is in a bundle stands alone.
    package func outermost(_ id: String) -> String {
        let top = configuration.child("resources")?.children.first { findResource(id, in: $0) != nil }
        return top.flatMap { $0.name == "bundle" ? nil : $0.id } ?? id
    }

    /// The ids of all resources, in document order.
    package var resourceIDs: [String] {
        var ids: [String] = []
        configuration.child("resources")?.forEachDescendant {
            if isResource($0), let id = $0.id { ids.append(id) }
        }
        return ids
    }

    /// Fails when there is no resource of that id.
    package func requireResource(_ id: String) throws(CommandFailure) -> XMLElement {
        if let resource = resource(id) { return resource }
        throw .noSuchObject("resource \"\(id)\" does not exist", advice: suggestion(for: id, among: resourceIDs))
    }

    /// The names of all nodes, in document order.
    package var nodeNames: [String] {
        configuration.child("nodes")?.children("node").compactMap { $0["uname"] } ?? []
    }

    package func requireNode(_ name: String) throws(CommandFailure) -> XMLElement {
        let nodes = configuration.child("nodes")?.children("node") ?? []
        if let node = nodes.first(where: { NodeName(name).matches($0["uname"]) })
            ?? nodes.first(where: { $0.id == name })
        {
            return node
        }
        if let node = remoteNode(name) { return node }
        let names = allNodeNames
        throw .noSuchObject(
            "node \"\(name)\" does not exist",
            advice: suggestion(for: name, among: names) ?? "Nodes: " + names.joined(separator: ", "))
    }
}

/// Whether an element is a resource.
package func isResource(_ element: XMLElement) -> Bool {
    ["primitive", "group", "clone", "master", "bundle"].contains(element.name)
}

private func findResource(_ id: String, in element: XMLElement) -> XMLElement? {
    for child in element.children where isResource(child) || child.name == "template" {
        if child.id == id { return child }
        if let found = findResource(id, in: child) { return found }
    }
    return nil
}

// MARK: - Editing one resource in place

extension XMLElement {
    /// Edits the resource of that id at any depth below; false when there is none.
    package mutating func editResource(_ id: String, _ body: (inout XMLElement) -> Void) -> Bool {
        for index in children.indices where isResource(children[index]) || children[index].name == "template" {
            if children[index].id == id {
                body(&children[index])
                return true
            }
            if children[index].editResource(id, body) { return true }
        }
        return false
    }

    /// Takes the resource of that id at any depth out of the tree.
    package mutating func removeResource(_ id: String) -> XMLElement? {
        for index in children.indices where isResource(children[index]) || children[index].name == "template" {
            if children[index].id == id { return removeChild(at: index) }
            if let found = children[index].removeResource(id) { return found }
        }
        return nil
    }

    /// Edits the first element of that name and id, here or below; false when there is none.
    @discardableResult
    package mutating func editDescendant(_ name: String, id: String, _ body: (inout XMLElement) -> Void) -> Bool {
        if self.name == name, self.id == id {
            body(&self)
            return true
        }
        for index in children.indices where children[index].editDescendant(name, id: id, body) { return true }
        return false
    }
}
