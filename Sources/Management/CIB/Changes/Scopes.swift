internal import XMLTree

extension CIBDocument {
    /// Returns the path of a section, or `nil` if the CIB does not have it.
    func path(of section: CIBSection) -> XMLIndexPath? {
        var path: XMLIndexPath = []
        var element = root
        for name in section.path {
            guard let index = element.childIndex(name) else { return nil }
            path.append(index)
            element = element.children[index]
        }
        return path
    }

    /// Returns the path of a section, creating the section if necessary.
    mutating func makePath(to section: CIBSection) -> XMLIndexPath {
        if let path = path(of: section) { return path }
        var path: XMLIndexPath = []
        for name in section.path {
            let index = root.edit(at: path[...]) { element in
                element.withChild(name) { _ in }
                return element.childIndex(name) ?? 0
            }
            path.append(index)
        }
        return path
    }

    /// Returns the path of the scope, or `nil` if it does not exist. For an XPath expression this is the first match.
    func path(of scope: CIBScope, _ trace: inout EditTrace) throws(CIBFailure) -> XMLIndexPath? {
        switch scope {
        case .document: return []
        case .section(let section): return path(of: section)
        case .xpath(let expression): return try paths(matching: expression, &trace).first
        }
    }

    /// Returns the path of the first element in the scope, at any depth, that has the name and ID in `key`. Returns
    /// `nil` if there is none.
    func path(of key: ElementKey, in scope: CIBScope, _ trace: inout EditTrace) throws(CIBFailure) -> XMLIndexPath? {
        guard let start = try path(of: scope, &trace) else { return nil }
        return try root.element(at: start).firstPath(&trace.budget, where: key.matches).map { start + $0 }
    }

    /// Returns the paths of the elements that an XPath expression selects. The expression sees only what the user may
    /// read; otherwise the success of an edit could reveal hidden IDs one character at a time.
    func paths(matching xpath: String, _ trace: inout EditTrace) throws(CIBFailure) -> [XMLIndexPath] {
        let omits = trace.hasHiddenContent
        return try root.paths(matching: xpath, &trace.budget) { omits && $0.isOmitted }
    }

    /// Returns the path of the element to which a new element must be added. Normally that is the scope itself. If the
    /// scope is the whole CIB, it is the section in which the new element belongs, such as `resources` for a
    /// `primitive`.
    mutating func pathOfParent(for element: XMLElement, in scope: CIBScope, _ trace: inout EditTrace) throws(CIBFailure)
        -> XMLIndexPath
    {
        switch scope {
        case .document:
            guard let section = CIBSection.home(ofElementNamed: element.name) else {
                throw CIBFailure(
                    .badRequest,
                    "cannot determine where \(element.title) belongs in the CIB: specify a section or an XPath",
                    line: Int(element.line), elementID: element.id)
            }
            return makePath(to: section)
        case .section(let section): return makePath(to: section)
        case .xpath(let expression):
            guard let path = try paths(matching: expression, &trace).first else {
                throw CIBFailure(.notFound, "nothing in the CIB matches \"\(expression)\"", elementID: element.id)
            }
            return path
        }
    }
}

extension XMLElement {
    /// Returns the paths of the elements that an XPath expression selects, in document order, with this element as the
    /// root.
    ///
    /// - Parameter isOmitted: Returns true for elements that the expression must not see, such as those hidden by ACLs.
    ///   Only a plain path of exact names and IDs can still select them.
    func paths(
        matching xpath: String, _ budget: inout WorkBudget, omitting isOmitted: (XMLElement) -> Bool = { _ in false }
    ) throws(CIBFailure) -> [XMLIndexPath] {
        if let way = PatchPath(xpath: xpath) { return try way.all(in: self, &budget) }
        let document = XPathDocument(self, omitting: isOmitted)
        try budget.charge(document.indexingSteps)
        do { return try document.select(xpath: xpath, budget: &budget) } catch { throw CIBFailure(error) }
    }
}
