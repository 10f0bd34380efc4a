internal import Basics
package import CIB
package import ToolSupport
package import XMLTree

/// A configuration being edited: the CIB as it was read, plus the changes made since.
///
/// This type does no I/O. `plan` returns the operations that apply the changes to the cluster.
package struct ConfigurationDraft: Sendable {
    /// The CIB as it was read.
    package let base: CIBDocument
    /// The `configuration` element, including the changes so far.
    package var configuration: XMLElement
    /// Informational messages about input that was adjusted or converted. They are printed when the draft is committed.
    package var notes: [String] = []
    /// The redirections that later edits have not superseded. They are printed after the notes.
    package internal(set) var redirections: [ConstraintRedirection] = []
    /// Whether the changes come from saved state, such as a backup or the history. They are then merged with changes
    /// that others make before the commit, instead of being applied on top of them.
    package var replaysSavedState = false

    package init(_ document: CIBDocument) {
        base = document
        configuration = document.configuration
    }

    package var isChanged: Bool { configuration != base.configuration }

    /// The whole CIB, including the changes so far.
    package var edited: XMLElement {
        var root = base.root
        root.withChild("configuration") { $0 = configuration }
        return root
    }
}

// MARK: - Finding

extension ConfigurationDraft {
    /// Returns the object with this ID, or the node with this name.
    package func object(_ id: String) -> ConfigurationObject? {
        // crmsh writes this name with an underscore, and the CIB with a hyphen.
        let id = id == "fencing_topology" ? "fencing-topology" : id
        let objects = orderedObjects(of: configuration)
        return objects.first { $0.id == id || $0.name == id || $0.element["uname"] == id }
            ?? objects.first { NodeName(id).matches($0.element["uname"]) }
    }

    /// Returns the resource (at any depth) or template with this ID.
    package func resource(_ id: String) -> XMLElement? {
        configuration.child("resources").flatMap { findResource(id, in: $0) }
    }

    /// Returns the members of a tag, or the ID itself if it is not a tag.
    package func expandTag(_ id: String) -> [String] {
        guard resource(id) == nil, let tag = configuration.child("tags")?.children.first(where: { $0.id == id }) else {
            return [id]
        }
        return tag.children("obj_ref").compactMap(\.id)
    }

    /// Returns the ID of the top-level group or clone that contains a resource, or its own ID. Bundles do not count as
    /// containers.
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

    /// Returns the resource with this ID, or throws `.noSuchObject`.
    package func requireResource(_ id: String) throws(CommandFailure) -> XMLElement {
        if let resource = resource(id) { return resource }
        throw CommandFailure.noSuchObject(
            "resource \"\(excerpt(id))\" does not exist", advice: suggestion(for: id, among: resourceIDs)
        )
        .inCrmsh("Resource '\(excerpt(id))' not found")
    }

    /// Returns a resource that must be of a particular kind, such as `primitive` or `group`.
    package func requireResource(_ id: String, ofKind kind: String) throws(CommandFailure) -> XMLElement {
        let element = try requireResource(id)
        guard element.name == kind else {
            throw CommandFailure(.configuration, "\"\(id)\" is a \(element.name), expected a \(kind)")
        }
        return element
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
    /// Edits the descendant resource with this ID. Returns false if there is none.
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

    /// Removes and returns the descendant resource with this ID.
    package mutating func removeResource(_ id: String) -> XMLElement? {
        for index in children.indices where isResource(children[index]) || children[index].name == "template" {
            if children[index].id == id { return removeChild(at: index) }
            if let found = children[index].removeResource(id) { return found }
        }
        return nil
    }

    /// Edits the first element with this name and ID in the subtree. Returns false if there is none.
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
