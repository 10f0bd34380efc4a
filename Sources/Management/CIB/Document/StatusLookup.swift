package import CIBReading
internal import XMLTree

/// Questions about the status section. They use the `SiblingIndex`, so nothing is indexed again after a change.
extension CIBDocument {
    /// In document order.
    package var recordedNodes: [RecordedNode] { RecordedNode.all(inCIB: root) }

    package func recordedNode(id: String) -> RecordedNode? {
        guard let status = root.childIndex("status") else { return nil }
        let nodes = root.children[status].children
        let place = places.peek(ElementKey(name: StatusElement.node.rawValue, id: id), among: nodes, of: [status])
        return place.flatMap { RecordedNode(nodes[$0]) }
    }

    /// Returns a resource's history on the node with this ID.
    package func history(of resource: String, onNode id: String) -> RecordedResource? {
        let steps: [(name: String, id: String?)] = [
            ("status", nil), (StatusElement.node.rawValue, id), (StatusElement.history.rawValue, nil),
            (StatusElement.resourceList.rawValue, nil), (StatusElement.resource.rawValue, resource),
        ]
        return element(along: steps).map(RecordedResource.init)
    }
}
