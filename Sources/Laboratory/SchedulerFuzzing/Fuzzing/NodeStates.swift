internal import XMLTree

// Accessors for the status section of a CIB.
extension XMLElement {
    /// Returns the `node_state` element of the named node. Call this on the root element of a CIB.
    func nodeState(named name: String?) -> XMLElement? {
        child("status")?.children("node_state").first { $0["uname"] == name }
    }

    /// The `lrm_resource` elements of this `node_state`.
    var histories: [XMLElement] { child("lrm")?.child("lrm_resources")?.children ?? [] }
}
