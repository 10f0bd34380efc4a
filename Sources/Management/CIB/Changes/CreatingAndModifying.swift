internal import XMLTree

extension CIBDocument {
    mutating func create(_ element: XMLElement, in scope: CIBScope, _ trace: inout EditTrace) throws(CIBFailure) {
        if case .section(let section) = scope, section.rawValue == element.name {
            for child in element.children { try create(child, in: scope, &trace) }
            return
        }
        let parent = try pathOfParent(for: element, in: scope, &trace)
        try trace.admit(element, ancestors: parent.count + 1)
        let key = ElementKey(element)
        try root.edit(at: parent[...]) { (parent) throws(CIBFailure) in
            try trace.budget.charge(parent.children.count)
            guard !parent.children.contains(where: key.matches) else {
                throw CIBFailure(
                    .alreadyExists, "\(element.title) already exists in \(parent.title)", line: Int(element.line),
                    elementID: element.id)
            }
            parent.append(.element(element))
        }
        trace.note(root, parent, element)
    }

    mutating func modify(
        _ element: XMLElement, in scope: CIBScope, allowsCreation: Bool, _ trace: inout EditTrace
    ) throws(CIBFailure) {
        let key = ElementKey(element)
        if let path = try path(of: key, in: scope, &trace) {
            try trace.admit(element, ancestors: path.count)
            let isChanged = try root.edit(at: path[...]) { (present) throws(CIBFailure) in
                try present.merge(element, at: path, &trace)
            }
            if isChanged { trace.note(root, path, element) }
            return
        }
        // Treat a missing section as empty.
        let isSection = if case .section(let section) = scope { section.rawValue == element.name } else { false }
        guard allowsCreation || isSection else {
            throw CIBFailure(
                .notFound, "\(element.title) does not exist in \(scope.title)", line: Int(element.line),
                elementID: element.id)
        }
        try create(element.withIncrementsEvaluated, in: scope, &trace)
    }
}

extension XMLElement {
    /// Copies the attributes of `update` and merges its children by name and ID. Returns whether anything changed.
    ///
    /// - Parameter path: The position of this element in the CIB.
    mutating func merge(_ update: XMLElement, at path: XMLIndexPath, _ trace: inout EditTrace) throws(CIBFailure)
        -> Bool
    {
        try trace.budget.charge(update.attributes.count * (attributes.count + update.attributes.count) / 2)
        var changed = false
        for attribute in update.attributes {
            let present = self[attribute.name]
            let value = attribute.counted(from: present)
            if present != value {
                self[attribute.name] = value
                changed = true
            }
        }
        if trace.isLimited { try CIBLimits.check(attributeCount: attributes.count) }
        if !update.text.isEmpty, text != update.text {
            text = update.text
            changed = true
        }
        if update.hasComments, try merge(comments: update.comments, &trace.budget) { changed = true }
        for child in update.children {
            let key = ElementKey(child)
            let place =
                trace.places == nil
                ? children.firstIndex(where: key.matches) : trace.places?.first(key, among: children, of: path)
            try trace.budget.charge(place ?? children.count)
            if let place {
                if try children[place].merge(child, at: path + [place], &trace) { changed = true }
            } else {
                append(.element(child.withIncrementsEvaluated.withoutCommentsBefore))
                changed = true
            }
        }
        return changed
    }

    /// Appends the comments that are not present yet, and returns whether there were any.
    private mutating func merge(comments: [String], _ budget: inout WorkBudget) throws(CIBFailure) -> Bool {
        let present = Set(self.comments)
        try budget.charge(children.count + 4 * present.count)
        let new = comments.filter { !present.contains($0) }
        commentsAtEnd += new
        return !new.isEmpty
    }
}

extension CIBScope {
    /// The name of the scope in messages.
    var title: String {
        switch self {
        case .document: "the CIB"
        case .section(let section): "section \(section.rawValue)"
        case .xpath(let expression): "the element selected by \"\(expression)\""
        }
    }
}
