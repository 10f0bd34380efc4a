internal import XMLTree

extension CIBDocument {
    /// Returns the CIB with a patch applied, for offline comparison. It does not validate the result, increment the
    /// version or record an origin.
    package func patched(by patch: CIBPatch) throws(CIBFailure) -> CIBDocument {
        var result = self
        var trace = EditTrace()
        try result.apply(patch, &trace)
        return result
    }

    mutating func apply(_ patch: CIBPatch, _ trace: inout EditTrace) throws(CIBFailure) {
        if let source = patch.source, source != version {
            throw CIBFailure(
                .patchMismatch, "the patch is for CIB version \(source), but the CIB is at version \(version)")
        }
        for change in patch.changes { try apply(change, &trace) }
        // Only a patch with a source version may set the target version. Otherwise the version is incremented as usual.
        if patch.source != nil, let target = patch.target, target > version {
            version = target
            trace.noteReplacement(configuration: false, status: true)
        }
    }

    private mutating func apply(_ change: CIBPatch.Change, _ trace: inout EditTrace) throws(CIBFailure) {
        switch change {
        case .create(let text, let position, let element):
            let path = try resolve(text, &trace)
            try trace.admit(element, ancestors: path.count + 1)
            try chargeForReordering(at: path[...], &trace)
            root.edit(at: path[...]) { $0.insert(.element(element), at: position) }
            trace.note(root, path, element)
            if path.isEmpty, element.name == "status" { trace.noteNewDocument() }
        case .comment(let text, let position, let comment):
            let path = try resolve(text, &trace)
            if trace.isLimited { try CIBLimits.check(text: comment, &trace.budget) }
            try chargeForReordering(at: path[...], &trace)
            root.edit(at: path[...]) { $0.insert(.comment(comment), at: position) }
            trace.note(root, path, XMLElement("comment"))
        case .delete(let text, let position?) where text.hasSuffix(PatchPath.comment):
            let path = try resolve(String(text.dropLast(PatchPath.comment.count)), &trace)
            try chargeForReordering(at: path[...], &trace)
            let isThere = root.edit(at: path[...]) { $0.removeComment(at: position) }
            if isThere { trace.note(root, path, XMLElement("comment")) }
        case .delete(let text, _):
            try removeElement(at: try resolve(text, &trace), &trace)
        case .move(let text, let position):
            let path = try resolve(text, &trace)
            guard !path.isEmpty else { throw CIBFailure(.badRequest, "the root element of the CIB cannot be moved") }
            try chargeForReordering(at: path.dropLast(), &trace)
            let element = root.remove(at: path)
            try trace.budget.charge(4 * element.elementCount)
            root.edit(at: path.dropLast()) { $0.insert(.element(element), at: position) }
            trace.note(root, Array(path.dropLast()), element)
        case .modify(let text, let attributes):
            let path = try resolve(text, &trace)
            if trace.isLimited { try check(attributes, for: root.element(at: path), &trace) }
            let changed = root.edit(at: path[...]) { $0.set(attributes, isRoot: path.isEmpty) }
            if let changed { trace.note(root, path, changed) }
        }
    }

    private func check(
        _ attributes: [CIBPatch.Attribute], for element: XMLElement, _ trace: inout EditTrace
    ) throws(CIBFailure) {
        if element.isHidden { throw .hiddenElement }
        try trace.budget.charge(attributes.count * (attributes.count + element.attributes.count))
        let added = attributes.filter { $0.value != nil && element[$0.name] == nil }
        try CIBLimits.check(attributeCount: element.attributes.count + added.count)
        for attribute in attributes {
            if let value = attribute.value { try CIBLimits.check(attribute.name, value, &trace.budget) }
        }
    }

    /// Counts the cost of inserting, removing or moving a child of the element at `parent` against the request's work
    /// limit. The cost is higher if that element contains comments, because its whole child list is then rebuilt.
    private func chargeForReordering(at parent: ArraySlice<Int>, _ trace: inout EditTrace) throws(CIBFailure) {
        let element = root.element(at: parent)
        try trace.budget.charge(element.children.count + (element.hasComments ? 4 * element.nodes.count : 0))
    }

    private func resolve(_ text: String, _ trace: inout EditTrace) throws(CIBFailure) -> XMLIndexPath {
        guard let path = try PatchPath(text).resolve(in: root) else {
            throw CIBFailure(.patchMismatch, "element \(text) does not exist in the CIB")
        }
        try trace.budget.charge(path.reduce(32, +))
        return path
    }
}

extension XMLElement {
    /// Removes the comment at a position and returns whether there was one.
    fileprivate mutating func removeComment(at position: Int) -> Bool {
        var rest = nodes
        guard rest.indices.contains(position), rest.remove(at: position).isComment else { return false }
        nodes = rest
        return true
    }

    /// Sets and unsets attributes. Returns an element with only the changed attributes, or `nil` if none changed. The
    /// root's `epoch` and `num_updates` are skipped, because the cluster increments them itself.
    fileprivate mutating func set(_ attributes: [CIBPatch.Attribute], isRoot: Bool) -> XMLElement? {
        var changed = XMLElement(name, ["id": id])
        var hasChanged = false
        for attribute in attributes where self[attribute.name] != attribute.value {
            if isRoot, ["epoch", "num_updates"].contains(attribute.name) { continue }
            self[attribute.name] = attribute.value
            changed[attribute.name] = attribute.value ?? ""
            hasChanged = true
        }
        return hasChanged ? changed : nil
    }
}
