package import XMLTree

/// A user's access to an element and each of its descendants, as a tree of the same shape.
///
/// The nearest permission applies, so an element's own permission overrides its ancestors'. On the same element, `deny`
/// overrides the others. A read permission does not remove write access inherited from an ancestor.
package struct AccessTree: Sendable {
    package let level: AccessLevel
    package let children: [AccessTree]
    /// Whether the element appears in query results, because it or one of its descendants is readable.
    let isVisible: Bool
    /// Whether the element and all its descendants are readable.
    let isFullyReadable: Bool

    fileprivate init(_ level: AccessLevel, _ children: [AccessTree]) {
        self.level = level
        self.children = children
        isVisible = level > .none || children.contains(where: \.isVisible)
        isFullyReadable = level > .none && children.allSatisfy(\.isFullyReadable)
    }
}

extension ACLPermissions {
    /// Computes the user's access to every element of a CIB.
    ///
    /// - Parameter root: The `cib` element.
    /// - Throws: `.forbidden` if the XPath of a `deny` permission cannot be evaluated. All access is then denied.
    package func access(to root: XMLElement) throws(CIBFailure) -> AccessTree {
        let selections = root.numbers(selectedBy: permissions.map(\.xpath))
        var marks = PermissionMarks()
        for (permission, numbers) in zip(permissions, selections) {
            guard let numbers else {
                // A read or write permission that cannot be evaluated grants nothing.
                if permission.level > .none { continue }
                throw CIBFailure(
                    .forbidden,
                    "user \"\(subject.user)\" is denied all access until an ACL is fixed: "
                        + "the XPath expression \"\(permission.xpath)\" cannot be evaluated",
                    elementID: permission.id)
            }
            for number in numbers { marks.add(permission.level, to: number) }
        }
        return marks.tree(for: root)
    }
}

/// The permissions set directly on elements, indexed by position in document order.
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
