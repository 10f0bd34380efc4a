package import XMLTree

/// A copy of a CIB whose status is edited to try out failures. It is never sent to the cluster.
package struct StatusDraft {
    /// Where the CIB came from: `live`, `shadow:NAME` or a path.
    package let origin: String
    /// The `cib` element, including the edits.
    package var cib: XMLElement
    /// One line for each edit, oldest first.
    package var changes: [String] = []

    package init(origin: String, cib: XMLElement) {
        self.origin = origin
        self.cib = cib
    }

    /// Returns another `cib` element with this draft's status and quorum.
    package func applied(to other: XMLElement) -> XMLElement {
        var result = other.withoutStatus
        result.children += cib.children("status")
        result["have-quorum"] = cib["have-quorum"]
        return result
    }
}
