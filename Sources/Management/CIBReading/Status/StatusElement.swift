package import XMLTree

/// The kinds of elements in the CIB's status section, and the only place that spells their names.
///
/// It is for the types in this directory, and for the checks of the `CIB` module that follow arbitrary edits through
/// the tree. All other code uses `StatusSection`, `RecordedNode` and their parts.
package enum StatusElement: String, Sendable {
    case node = "node_state"
    /// A node's transient attributes, in sets.
    case attributes = "transient_attributes"
    /// A node's whole history. Its one child is the `resourceList`.
    case history = "lrm"
    case resourceList = "lrm_resources"
    case resource = "lrm_resource"
    case operation = "lrm_rsc_op"
}

extension XMLElement {
    package init(kind: StatusElement, _ attributes: KeyValuePairs<String, String?> = [:], children: [XMLElement] = []) {
        self.init(kind.rawValue, attributes, children: children)
    }

    package func isKind(_ kind: StatusElement) -> Bool { name == kind.rawValue }

    package func child(kind: StatusElement) -> XMLElement? { child(kind.rawValue) }

    package func children(kind: StatusElement) -> [XMLElement] { children(kind.rawValue) }
}
