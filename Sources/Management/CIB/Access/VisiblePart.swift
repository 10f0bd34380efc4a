package import XMLTree

extension AccessRules {
    /// What the user may read of a document. Of an element that may not be read itself, but has readable ones below it, the name
    /// and the `id` remain.
    ///
    /// - Parameter root: the element `cib`.
    /// - Throws: `.forbidden` when nothing remains.
    package func visiblePart(of root: XMLElement) throws(CIBFailure) -> XMLElement {
        let access = try visibleAccess(to: root)
        var part = access.visiblePart(of: root)
        if ParameterDigests.areHidden(in: root, by: access) { ParameterDigests(takenFrom: &part) }
        return part
    }

    /// - Throws: `.forbidden` when the user may read nothing.
    func visibleAccess(to root: XMLElement) throws(CIBFailure) -> AccessTree {
        let access = try access(to: root)
        if access.isVisible { return access }
        throw nothingPermitted(to: "read any of")
    }
}

extension AccessTree {
    /// - Precondition: the tree was made for this element.
    func visiblePart(of element: XMLElement) -> XMLElement {
        if isWhole { return element }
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
