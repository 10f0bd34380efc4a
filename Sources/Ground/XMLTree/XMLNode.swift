/// A child element or a comment.
package enum XMLNode: Hashable, Sendable {
    /// A child element, without its `commentsBefore`.
    case element(XMLElement)
    /// A comment: the text between `<!--` and `-->`.
    case comment(String)

    package var isComment: Bool { if case .comment = self { true } else { false } }
}

extension XMLElement {
    /// The children and the comments among them, in document order.
    package var nodes: [XMLNode] {
        get {
            var nodes: [XMLNode] = []
            for child in children {
                nodes += child.commentsBefore.map(XMLNode.comment)
                nodes.append(.element(child.withoutCommentsBefore))
            }
            return nodes + commentsAtEnd.map(XMLNode.comment)
        }
        set {
            children = []
            var comments: [String] = []
            for node in newValue {
                switch node {
                case .comment(let text): comments.append(text)
                case .element(var child):
                    if !comments.isEmpty { child.commentsBefore = comments + child.commentsBefore }
                    children.append(child)
                    comments = []
                }
            }
            commentsAtEnd = comments
        }
    }

    /// The comments directly in this element, in document order. Setting them places them before all children.
    package var comments: [String] {
        get { children.flatMap(\.commentsBefore) + commentsAtEnd }
        set { nodes = newValue.map(XMLNode.comment) + nodes.filter { !$0.isComment } }
    }

    /// Whether there are comments directly in the element.
    package var hasComments: Bool { !commentsAtEnd.isEmpty || children.contains { !$0.commentsBefore.isEmpty } }

    /// This element without the comments that precede it.
    package var withoutCommentsBefore: XMLElement {
        if commentsBefore.isEmpty { return self }
        var element = self
        element.commentsBefore = []
        return element
    }

    /// Appends a child or comment.
    package mutating func append(_ node: XMLNode) {
        switch node {
        case .comment(let text): commentsAtEnd.append(text)
        case .element(var child):
            if !commentsAtEnd.isEmpty {
                child.commentsBefore = commentsAtEnd + child.commentsBefore
                commentsAtEnd = []
            }
            children.append(child)
        }
    }

    /// Inserts a child or comment at a position in `nodes`, or at the end if the position is beyond it.
    package mutating func insert(_ node: XMLNode, at position: Int) {
        if case .element(let child) = node, !hasComments {
            children.insert(child, at: max(0, min(position, children.count)))
        } else {
            var all = nodes
            all.insert(node, at: max(0, min(position, all.count)))
            nodes = all
        }
    }

    /// Replaces this element with another, keeping the comments before it.
    package mutating func become(_ other: XMLElement) {
        let comments = commentsBefore
        self = other
        commentsBefore = comments
    }

    /// Removes a child and returns it. Any comments before it are kept.
    @discardableResult
    package mutating func removeChild(at index: Int) -> XMLElement {
        let child = children.remove(at: index)
        if child.commentsBefore.isEmpty { return child }
        if index < children.count {
            children[index].commentsBefore = child.commentsBefore + children[index].commentsBefore
        } else {
            commentsAtEnd = child.commentsBefore + commentsAtEnd
        }
        return child.withoutCommentsBefore
    }

    /// Removes the children that satisfy the condition. Any comments before them are kept.
    package mutating func removeChildren(where isGone: (XMLElement) -> Bool) {
        for index in children.indices.reversed() where isGone(children[index]) { removeChild(at: index) }
    }
}
