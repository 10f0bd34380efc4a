internal import XMLTree

/// Which elements clients may add to the status section, which no schema checks.
enum StatusShape {
    private static let permittedChildren: [String: Set<String>] = [
        "status": ["node_state", "tickets"],
        "node_state": ["transient_attributes"],
        "transient_attributes": ["instance_attributes", "utilization"],
        "instance_attributes": ["nvpair"], "utilization": ["nvpair"],
        "tickets": ["ticket_state", "instance_attributes"],
    ]

    /// Checks what is new in an element of the status section, or in the section itself.
    ///
    /// - Throws: `.schemaViolation` with the element that does not belong there.
    static func check(_ element: XMLElement, madeFrom before: XMLElement?) throws(CIBFailure) {
        if element == before { return }
        var rest = Dictionary(grouping: (before?.children ?? []).reversed(), by: ElementKey.init)
        var states = Set((before?.children("node_state") ?? []).compactMap(\.id))
        for child in element.children {
            let former = rest[ElementKey(child)]?.popLast()
            if former == nil {
                guard permittedChildren[element.name]?.contains(child.name) == true else {
                    throw failure("\(child.name) cannot be added to \(element.name) in the status section", child)
                }
                guard child.name != "node_state" || child.id.map({ states.insert($0).inserted }) == true else {
                    throw failure("a node_state needs an id that no other has", child)
                }
            }
            // `ClusterFacts` lets nothing but deletions through to the history.
            if child.name != "lrm" { try check(child, madeFrom: former) }
        }
    }

    private static func failure(_ message: String, _ element: XMLElement) -> CIBFailure {
        CIBFailure(.schemaViolation, message, line: Int(element.line), elementID: element.id)
    }
}
