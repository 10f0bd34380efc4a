package import CIBReading
internal import XMLTree

/// The edits of the status section. Nodes are given by their IDs.
extension CIBOperation {
    /// Merges all that `node` has into the recorded node with its ID.
    package static func update(node: RecordedNode, allowsCreation: Bool = false) -> CIBOperation {
        .modify(node.element, in: .section(.status), allowsCreation: allowsCreation)
    }

    /// Records a node in place of all that the CIB has about it.
    package static func overwrite(node: RecordedNode) -> CIBOperation {
        .replace(node.element, in: .section(.status), allowsCreation: true)
    }

    package static func deleteNodeState(_ id: String?) -> CIBOperation {
        .delete(RecordedNode(id: id).element, in: .section(.status))
    }

    /// Deletes what a `StatusPath` selects, if there is such a path.
    package static func deleting(_ path: String?) -> [CIBOperation] { path.map { [.deleteMatching(xpath: $0)] } ?? [] }

    // MARK: - History

    /// Merges entries into the history of their resource.
    package static func record(_ history: RecordedResource, onNode id: String) -> CIBOperation {
        var node = RecordedNode(id: id)
        node.setResources([history])
        return .update(node: node, allowsCreation: true)
    }

    package static func eraseHistory(ofNode id: String) -> CIBOperation {
        .delete(XMLElement(kind: .history, ["id": id]), in: .section(.status))
    }

    // MARK: - Transient attributes

    /// Sets an attribute in the node's default set, or removes it if the value is `nil`.
    package static func transientAttribute(_ name: String, _ value: String?, ofNode id: String) -> CIBOperation {
        let attribute = RecordedAttribute(name, value, ofNode: id)
        if value == nil { return .delete(XMLElement("nvpair", ["id": attribute.id]), in: .section(.status)) }
        return .set(attribute, ofNode: id)
    }

    package static func set(_ attribute: RecordedAttribute, ofNode id: String) -> CIBOperation {
        var node = RecordedNode(id: id)
        node.attributes = RecordedAttributes(attribute)
        return .update(node: node, allowsCreation: true)
    }

    package static func eraseAttributes(ofNode id: String) -> CIBOperation {
        .delete(XMLElement(kind: .attributes, ["id": id]), in: .section(.status))
    }
}
