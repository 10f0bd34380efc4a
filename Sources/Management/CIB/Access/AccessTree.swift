package import XMLTree

/// What a user may do with an element, and with each one below it: a tree of the same shape.
///
/// The nearest permission counts, the element's own before those around it; on one element `deny` wins over the others. Permission
/// to read takes none to write away that was given further up.
package struct AccessTree: Sendable {
    package let level: AccessLevel
    package let children: [AccessTree]
    /// Whether the element appears in answers: it may be read, or something below it.
    let isVisible: Bool
    /// Whether all of it may be read.
    let isWhole: Bool

    fileprivate init(_ level: AccessLevel, _ children: [AccessTree]) {
        self.level = level
        self.children = children
        isVisible = level > .none || children.contains(where: \.isVisible)
        isWhole = level > .none && children.allSatisfy(\.isWhole)
    }
}

extension AccessRules {
    /// - Parameter root: the element `cib`.
    /// - Throws: `.forbidden` when it cannot be said what a `deny` is for: then everything is hidden.
    package func access(to root: XMLElement) throws(CIBFailure) -> AccessTree {
        let selections = root.numbers(selectedBy: permissions.map(\.xpath))
        var marks = PermissionMarks()
        for (permission, numbers) in zip(permissions, selections) {
            guard let numbers else {
                // A permission that cannot be evaluated permits nothing.
                if permission.level > .none { continue }
                throw CIBFailure(
                    .forbidden,
                    "nothing is open to user \"\(subject.user)\" until an access rule is repaired: "
                        + "\"\(permission.xpath)\" is not an XPath expression that can be evaluated",
                    elementID: permission.id)
            }
            for number in numbers { marks.add(permission.level, to: number) }
        }
        return marks.tree(for: root)
    }
}

/// The permissions that are for an element itself, by its number in document order.
private struct PermissionMarks {
    private var levels: [Int: AccessLevel] = [:]
    private var next = 0

    mutating func add(_ level: AccessLevel, to number: Int) {
        let present = levels[number] ?? level
        levels[number] = min(present, level) == .none ? .none : max(present, level)
    }

    mutating func tree(for element: XMLElement, around: AccessLevel = .none) -> AccessTree {
        let own = levels[next]
        next += 1
        let level = own == AccessLevel.none ? .none : max(own ?? .none, around)
        var children: [AccessTree] = []
        children.reserveCapacity(element.children.count)
        for child in element.children { children.append(tree(for: child, around: level)) }
        return AccessTree(level, children)
    }
}
