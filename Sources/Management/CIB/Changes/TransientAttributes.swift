package import XMLTree

extension CIBOperation {
    /// Returns the edit that sets a transient node attribute, or removes it if the value is `nil`.
    package static func transientAttribute(_ name: String, _ value: String?, ofNode id: String) -> CIBOperation {
        guard let value else {
            let pair = XMLElement("nvpair", ["id": "status-\(id)-\(TransientAttributes.identifier(name))"])
            return .delete(pair, in: .section(.status))
        }
        let attributes = TransientAttributes.element(name, value, ofNode: id)
        return .modify(
            XMLElement("node_state", ["id": id], children: [attributes]), in: .section(.status), allowsCreation: true)
    }
}

/// The representation of transient node attributes in the status section.
///
/// - Source: The behavior of Pacemaker 2.1.5.
package enum TransientAttributes {
    /// Returns a `transient_attributes` element that contains one attribute. A `value` of `nil` represents a removed
    /// attribute.
    package static func element(_ name: String, _ value: String?, ofNode id: String) -> XMLElement {
        let pair = XMLElement("nvpair", ["id": "status-\(id)-\(identifier(name))", "name": name, "value": value])
        let set = XMLElement("instance_attributes", ["id": "status-\(id)"], children: [pair])
        return XMLElement("transient_attributes", ["id": id], children: [set])
    }

    /// Makes a name usable in an XML ID by replacing invalid characters with periods.
    package static func identifier(_ name: String) -> String {
        String(
            name.unicodeScalars.map { scalar in
                switch scalar {
                case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".": Character(scalar)
                default: "."
                }
            })
    }
}
