/// An XML element as a value: its name, attributes in document order, child elements and text.
///
/// Copies are cheap, because storage is copy-on-write. Processing instructions are dropped, and so is text that is only
/// white space. Comments are not children; see `nodes`.
package struct XMLElement: Sendable, Hashable {
    package struct Attribute: Sendable, Hashable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    package var name: String
    package var attributes: [Attribute]
    package var children: [XMLElement]
    /// Text and comments, stored out of line because few elements have them.
    private var extras: PossibleExtras
    /// The line on which the element started, counted from 1, or 0 if it was not parsed. Equality ignores it.
    package var line: Int32

    package init(
        _ name: String, _ attributes: KeyValuePairs<String, String?> = [:], children: [XMLElement] = [],
        text: String = ""
    ) {
        self.name = name
        self.attributes = attributes.compactMap { name, value in value.map { Attribute(name, $0) } }
        self.children = children
        extras = text.isEmpty ? .none : .some(Extras(text: text))
        line = 0
    }

    package init(name: String, attributes: [Attribute], children: [XMLElement], text: String, line: Int32) {
        self.name = name
        self.attributes = attributes
        self.children = children
        extras = text.isEmpty ? .none : .some(Extras(text: text))
        self.line = line
    }

    package static func == (left: XMLElement, right: XMLElement) -> Bool {
        left.name == right.name && left.attributes == right.attributes && left.extras == right.extras
            && left.children == right.children
    }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(name)
        hasher.combine(attributes)
        hasher.combine(children)
        hasher.combine(extras)
    }
}

// MARK: - Text and comments

extension XMLElement {
    fileprivate struct Extras: Hashable {
        var text = ""
        var commentsBefore: [String] = []
        var commentsAtEnd: [String] = []
    }

    fileprivate enum PossibleExtras: Hashable {
        case none
        indirect case some(Extras)
    }

    private var ownExtras: Extras {
        get { if case .some(let ownExtras) = extras { ownExtras } else { Extras() } }
        set { extras = newValue == Extras() ? .none : .some(newValue) }
    }

    package var text: String {
        get { ownExtras.text }
        set { ownExtras.text = newValue }
    }

    /// The comments between the previous sibling and this element.
    package var commentsBefore: [String] {
        get { ownExtras.commentsBefore }
        set { ownExtras.commentsBefore = newValue }
    }

    /// The comments after the last child.
    package var commentsAtEnd: [String] {
        get { ownExtras.commentsAtEnd }
        set { ownExtras.commentsAtEnd = newValue }
    }
}

// MARK: - Attributes

extension XMLElement {
    /// The value of an attribute, or `nil` if it is absent. Setting `nil` removes the attribute; a new attribute is
    /// appended.
    package subscript(_ attribute: String) -> String? {
        get {
            // Most names differ in length, which is faster to compare than the text.
            let length = attribute.utf8.count
            for candidate in attributes where candidate.name.utf8.count == length && candidate.name == attribute {
                return candidate.value
            }
            return nil
        }
        set {
            let index = attributes.firstIndex { $0.name == attribute }
            switch (index, newValue) {
            case (let index?, let value?): attributes[index].value = value
            case (let index?, nil): attributes.remove(at: index)
            case (nil, let value?): attributes.append(Attribute(attribute, value))
            case (nil, nil): break
            }
        }
    }

    /// The `id` attribute.
    package var id: String? { self["id"] }
}

// MARK: - Children

extension XMLElement {
    /// The first child element of that name.
    package func child(_ name: String) -> XMLElement? {
        for candidate in children where candidate.name == name { return candidate }
        return nil
    }

    /// The child elements of that name, in document order.
    package func children(_ name: String) -> [XMLElement] { children.filter { $0.name == name } }

    package func childIndex(_ name: String, id: String? = nil) -> Int? {
        children.firstIndex { $0.name == name && (id == nil || $0.id == id) }
    }

    /// Passes the first child with the given name to `body`, which may edit it in place. If an ID is given, the child
    /// must also have that ID. If there is no such child, a new one is appended first.
    package mutating func withChild<Result>(
        _ name: String, id: String? = nil, _ body: (inout XMLElement) throws -> Result
    ) rethrows -> Result {
        if let index = childIndex(name, id: id) { return try body(&children[index]) }
        children.append(XMLElement(name, ["id": id]))
        return try body(&children[children.count - 1])
    }

    /// Visits this element and all its descendants in document order.
    package func forEachDescendant(_ body: (XMLElement) throws -> Void) rethrows {
        try body(self)
        for child in children { try child.forEachDescendant(body) }
    }

    /// The number of elements in this subtree, including this one.
    package var elementCount: Int { children.reduce(1) { $0 + $1.elementCount } }

    /// Returns the first element in this subtree with the given ID, including this element.
    package func firstDescendant(id: String) -> XMLElement? {
        if self.id == id { return self }
        for child in children {
            if let found = child.firstDescendant(id: id) { return found }
        }
        return nil
    }
}
