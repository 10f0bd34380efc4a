internal import XMLTree

extension CIBPatch {
    /// Creates the patch that turns `old` into `new`, including the status section.
    ///
    /// Elements are matched by name and ID. Elements without an ID are matched by their position among siblings of the
    /// same name.
    package init(from old: CIBDocument, to new: CIBDocument) {
        self.init(source: old.version, target: new.version, changes: [])
        var builder = DifferenceBuilder()
        builder.compare(old.root, new.root, path: new.root.patchStep)
        changes = builder.changes
    }
}

private struct DifferenceBuilder {
    var changes: [CIBPatch.Change] = []

    mutating func compare(_ old: XMLElement, _ new: XMLElement, path: String) {
        guard old != new else { return }
        compareAttributes(old, new, path: path)
        // If a path cannot distinguish the children, replace all of them.
        guard hasDistinctChildren(old), hasDistinctChildren(new) else {
            if old.nodes != new.nodes { replaceChildren(of: old, by: new, path: path) }
            return
        }
        if old.hasComments || new.hasComments { return compareNodes(old, new, path: path) }
        let kept = Set(new.children.map(key))
        var present = old.children
        for index in present.indices.reversed() where !kept.contains(key(present[index])) {
            changes.append(.delete(path: path + present[index].patchStep, position: index))
            present.remove(at: index)
        }
        for (index, child) in new.children.enumerated() {
            let childPath = path + child.patchStep
            guard let position = present[index...].firstIndex(where: { key($0) == key(child) }) else {
                changes.append(.create(path: path, position: index, child))
                present.insert(child, at: index)
                continue
            }
            if position != index {
                present.insert(present.remove(at: position), at: index)
                changes.append(.move(path: childPath, position: index))
            }
            compare(present[index], child, path: childPath)
        }
    }

    private mutating func compareAttributes(_ old: XMLElement, _ new: XMLElement, path: String) {
        var attributes: [CIBPatch.Attribute] = []
        for attribute in old.attributes where new[attribute.name] == nil {
            attributes.append(.init(attribute.name, nil))
        }
        for attribute in new.attributes where old[attribute.name] != attribute.value {
            attributes.append(.init(attribute.name, attribute.value))
        }
        if !attributes.isEmpty { changes.append(.modify(path: path, attributes)) }
    }

    private func key(_ element: XMLElement) -> [String?] { [element.name, element.id] }

    private func hasDistinctChildren(_ element: XMLElement) -> Bool {
        var seen: Set<[String?]> = []
        return element.children.allSatisfy { seen.insert(key($0)).inserted }
    }

    private mutating func replaceChildren(of old: XMLElement, by new: XMLElement, path: String) {
        for (index, node) in old.nodes.enumerated().reversed() where node.isComment { delete(node, path, index) }
        // Each deletion removes the first child with that name and ID, until none is left.
        for (index, child) in old.children.enumerated().reversed() { delete(.element(child), path, index) }
        for (index, node) in new.nodes.enumerated() { create(node, path, index) }
    }

    /// Compares children that include comments. Comments have no names and cannot be moved, so reordered nodes are
    /// deleted and created again.
    private mutating func compareNodes(_ old: XMLElement, _ new: XMLElement, path: String) {
        let (before, after) = (old.nodes, new.nodes)
        let difference = after.map(key).difference(from: before.map(key))
        var (gone, created) = (0, Set<Int>())
        for case .remove(let index, _, _) in difference.removals {
            delete(before[index], path, index - gone)
            gone += 1
        }
        for case .insert(let index, _, _) in difference.insertions {
            create(after[index], path, index)
            created.insert(index)
        }
        for (index, node) in after.enumerated() where !created.contains(index) {
            guard case .element(let child) = node, let former = old.children.first(where: { key($0) == key(child) })
            else { continue }
            compare(former.withoutCommentsBefore, child, path: path + child.patchStep)
        }
    }

    private func key(_ node: XMLNode) -> [String?] {
        switch node {
        case .element(let element): key(element)
        case .comment(let text): [text]
        }
    }

    private mutating func delete(_ node: XMLNode, _ path: String, _ position: Int) {
        let step = if case .element(let element) = node { element.patchStep } else { PatchPath.comment }
        changes.append(.delete(path: path + step, position: position))
    }

    private mutating func create(_ node: XMLNode, _ path: String, _ position: Int) {
        switch node {
        case .element(let element): changes.append(.create(path: path, position: position, element))
        case .comment(let text): changes.append(.comment(path: path, position: position, text))
        }
    }
}
