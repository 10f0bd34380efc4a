internal import CIBReading
internal import XMLTree

/// Restricts the elements that clients may add to the status section, which the schema does not cover.
enum StatusSectionCheck {
    private static let permittedChildren: [String: Set<String>] = [
        "status": [StatusElement.node.rawValue, "tickets"],
        StatusElement.node.rawValue: [StatusElement.attributes.rawValue],
        StatusElement.attributes.rawValue: ["instance_attributes", "utilization"],
        "instance_attributes": ["nvpair"], "utilization": ["nvpair"],
        "tickets": ["ticket_state", "instance_attributes"],
    ]

    /// Checks that everything added to `element` since `before` is allowed in the status section. `before` is `nil` if
    /// the element itself is new.
    ///
    /// - Throws: `.schemaViolation`, naming the element that is not allowed.
    static func check(_ element: XMLElement, madeFrom before: XMLElement?) throws(CIBFailure) {
        if element == before { return }
        var rest = Dictionary(grouping: (before?.children ?? []).reversed(), by: ElementKey.init)
        var states = Set((before?.children(kind: .node) ?? []).compactMap(\.id))
        for child in element.children {
            let former = rest[ElementKey(child)]?.popLast()
            if former == nil {
                guard permittedChildren[element.name]?.contains(child.name) == true else {
                    throw failure("\(child.name) cannot be added to \(element.name) in the status section", child)
                }
                guard !child.isKind(.node) || child.id.map({ states.insert($0).inserted }) == true else {
                    throw failure("a node_state must have a unique id", child)
                }
            }
            // `ProtectedStatus` already reverts all history changes except deletions.
            if !child.isKind(.history) { try check(child, madeFrom: former) }
        }
    }

    private static func failure(_ message: String, _ element: XMLElement) -> CIBFailure {
        CIBFailure(.schemaViolation, message, line: Int(element.line), elementID: element.id)
    }
}
