internal import XMLTree

extension CIBDocument {
    mutating func replace(
        _ element: XMLElement, in scope: CIBScope, allowsCreation: Bool, _ trace: inout EditTrace
    ) throws(CIBFailure) {
        if element.name == "cib" { return try replaceFromDocument(element, in: scope, &trace) }
        if case .xpath(let expression) = scope {
            guard let path = try paths(matching: expression, &trace).first else {
                throw CIBFailure(.notFound, "nothing in the CIB matches \"\(expression)\"", elementID: element.id)
            }
            return try put(element, at: path, &trace)
        }
        if let section = CIBSection(rawValue: element.name), element.id == nil, scope.holds(section) {
            return try put(element, at: makePath(to: section), &trace)
        }
        if let path = try path(of: ElementKey(element), in: scope, &trace) {
            return try put(element, at: path, &trace)
        }
        guard allowsCreation else {
            throw CIBFailure(
                .notFound, "\(element.title) does not exist in \(scope.title)", line: Int(element.line),
                elementID: element.id)
        }
        try create(element, in: scope, &trace)
    }

    private mutating func put(_ element: XMLElement, at path: XMLIndexPath, _ trace: inout EditTrace) throws(CIBFailure)
    {
        guard !path.isEmpty else {
            throw CIBFailure(.badRequest, "the root element of the CIB can only be replaced by a \"cib\" element")
        }
        try trace.admit(element, ancestors: path.count)
        trace.places?.forget(below: path.dropLast())
        let old = root.edit(at: path[...]) { place in
            let old = place
            place.become(element)
            return old
        }
        guard old != element else { return }
        trace.noteReplacement(root, path, old)
        trace.noteReplacement(root, path, element)
    }

    /// Replaces the part of this CIB that the scope names (a section or the whole CIB) with the same part of another
    /// CIB. If the other CIB has no status section, the current status is kept.
    private mutating func replaceFromDocument(
        _ element: XMLElement, in scope: CIBScope, _ trace: inout EditTrace
    ) throws(CIBFailure) {
        switch scope {
        case .document: try replaceAll(with: element, &trace)
        case .section(let section):
            guard let replacement = try CIBDocument(element).section(section) else {
                throw CIBFailure(.badRequest, "the new CIB has no \(section.rawValue) section")
            }
            try put(replacement, at: makePath(to: section), &trace)
        case .xpath(let expression):
            throw CIBFailure(.badRequest, "a whole CIB cannot replace the element selected by \"\(expression)\"")
        }
    }

    private mutating func replaceAll(with element: XMLElement, _ trace: inout EditTrace) throws(CIBFailure) {
        try trace.admit(element, ancestors: 0)
        var replacement = try CIBDocument(element)
        // The cluster owns the status, so status changes made since the client read the CIB are not a conflict.
        if replacement.version.sameConfiguration(as: version) {
            replacement.version = max(replacement.version, version)
        }
        guard replacement.version >= version else {
            throw CIBFailure(
                .olderVersion,
                "the new CIB (version \(replacement.version)) is older than the current CIB (version \(version))",
                line: Int(element.line))
        }
        if element.child("status") == nil { replacement.setStatus(status) }
        let sameLanguage =
            replacement.schemaName == schemaName && replacement.root["crm_feature_set"] == root["crm_feature_set"]
        trace.noteNewDocument()
        trace.noteReplacement(
            configuration: replacement.configuration != configuration || !sameLanguage,
            status: replacement.status != status || replacement.version != version)
        self = replacement
    }

    private mutating func setStatus(_ status: XMLElement) {
        let path = makePath(to: .status)
        root.edit(at: path[...]) { $0 = status }
    }

    mutating func delete(_ element: XMLElement, in scope: CIBScope, _ trace: inout EditTrace) throws(CIBFailure) {
        guard let start = try path(of: scope, &trace) else { return }
        let steps = 1 + element.attributes.count * element.attributes.count / 4
        if let rest = try root.element(at: start).firstPath(
            steps: steps, &trace.budget, where: { $0.satisfies(element) })
        {
            // The scope element itself is deleted only if an XPath expression selected it.
            if rest.isEmpty, !scope.isExpression { return }
            try removeElement(at: start + rest, &trace)
        }
    }

    mutating func deleteMatching(_ xpath: String, all: Bool, _ trace: inout EditTrace) throws(CIBFailure) {
        if !all, trace.places != nil, let way = PatchPath(xpath: xpath), let path = way.resolve(in: root, &trace.places)
        {
            return try removeElement(at: path, &trace)
        }
        let found = try paths(matching: xpath, &trace)
        // Delete in reverse order, so that earlier paths stay valid and descendants go before their ancestors.
        for path in all ? found.reversed() : Array(found.prefix(1)) { try removeElement(at: path, &trace) }
    }

    mutating func removeElement(at path: XMLIndexPath, _ trace: inout EditTrace) throws(CIBFailure) {
        guard !path.isEmpty else { throw CIBFailure(.badRequest, "the root element of the CIB cannot be deleted") }
        if trace.isLimited { try trace.budget.charge(root.removalSteps(at: path)) }
        trace.places?.forget(below: path.dropLast())
        let removed = root.element(at: path)
        trace.noteReplacement(root, path, removed)
        root.remove(at: path)
    }
}

extension XMLElement {
    /// Returns the cost, in `WorkBudget` steps, of removing the element at `path`. A removal shifts the later siblings
    /// and merges the adjacent comments.
    fileprivate func removalSteps(at path: XMLIndexPath) -> Int {
        let (parent, index) = (element(at: path.dropLast()), path.last ?? 0)
        let later = parent.children[index...].dropFirst()
        return 16 + later.count / 8 + (later.first?.commentsBefore ?? parent.commentsAtEnd).count
    }
}

extension CIBScope {
    /// Whether `section` lies within this scope. The check keeps a mistaken request from emptying a section outside the
    /// request's scope.
    fileprivate func holds(_ section: CIBSection) -> Bool {
        switch self {
        case .document: true
        case .section(.configuration): section.isConfiguration
        case .section(let own): own == section
        case .xpath: false
        }
    }

    fileprivate var isExpression: Bool {
        if case .xpath = self { true } else { false }
    }
}
