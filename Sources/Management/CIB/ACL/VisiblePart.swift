package import XMLTree

extension ACLPermissions {
    /// Returns the part of a CIB that the user may read. An unreadable element with readable descendants keeps only its
    /// name and `id`.
    ///
    /// - Parameter root: The `cib` element.
    /// - Throws: `.forbidden` if nothing is readable.
    package func visiblePart(of root: XMLElement) throws(CIBFailure) -> XMLElement {
        let access = try visibleAccess(to: root)
        var part = access.visiblePart(of: root)
        RevealingStatus(takenFrom: &part, of: root, by: access)
        return part
    }

    /// Computes the user's access to every element of a CIB, and requires that something is readable.
    ///
    /// - Throws: `.forbidden` if nothing is readable.
    func visibleAccess(to root: XMLElement) throws(CIBFailure) -> AccessTree {
        let access = try access(to: root)
        if access.isVisible { return access }
        throw permissionDenied(to: "read any part of")
    }
}

extension AccessTree {
    /// Returns the element without the parts that the user may not read.
    ///
    /// - Precondition: This access tree was computed for `element`.
    func visiblePart(of element: XMLElement) -> XMLElement {
        if isFullyReadable { return element }
        var part = element
        if level == .none {
            part.attributes.removeAll { $0.name != "id" }
            part.text = ""
        }
        part.children = zip(children, element.children).compactMap { access, child in
            access.isVisible ? access.visiblePart(of: child) : nil
        }
        if level == .none { part.comments = [] }
        return part
    }
}
