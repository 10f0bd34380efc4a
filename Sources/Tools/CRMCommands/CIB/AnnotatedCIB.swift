package import CIB
package import XMLTree

/// A CIB annotated with a user's ACL permissions, as printed by `cibadmin --show-access`.
///
/// - Source: cibadmin(8); the output matches Pacemaker 2.1.5.
package struct AnnotatedCIB {
    package enum Form: String {
        /// Adds a namespace prefix to each element where the access level changes.
        case namespace
        /// Prints a marker line before each element where the access level changes.
        case text
        /// Colors every element by its access level.
        case color = "color"
    }

    private let form: Form
    /// The namespace declarations, which are written once, on the root element.
    private var namespaces: XMLElement?
    package private(set) var text = ""

    package init(_ element: XMLElement, _ access: AccessTree, form: Form) {
        self.form = form
        if form == .namespace {
            var namespaces = XMLElement("")
            for level in [AccessLevel.write, .read, .none] where access.marks(level, around: nil) {
                namespaces["xmlns:" + level.prefix] = "http://clusterlabs.org/ns/pacemaker/access/" + level.word
            }
            self.namespaces = namespaces
        }
        draw(element, access, around: nil, indentation: "")
    }

    private mutating func draw(
        _ element: XMLElement, _ access: AccessTree, around: AccessLevel?, indentation: String
    ) {
        let isChange = access.level != around
        let (color, plain) = form == .color ? ("\u{1b}[\(access.level.color)m", "\u{1b}[0m") : ("", "")
        if isChange, form == .text {
            if around != nil { text += indentation + "\n" }
            text += "\(indentation)vvv---[ \(access.level.title) ]---vvv\n"
        }
        var tag = element
        tag.children = []
        if isChange, form == .namespace { tag.name = access.level.prefix + ":" + element.name }
        if let namespaces { tag.attributes += namespaces.attributes }
        namespaces = nil
        text += indentation + color
        guard !element.children.isEmpty else {
            text += tag.compact() + plain + "\n"
            return
        }
        tag.text = ""
        text += tag.compact().dropLast(2) + ">\n"
        for (child, inner) in zip(element.children, access.children) {
            draw(child, inner, around: access.level, indentation: indentation + "  ")
        }
        text += "\(indentation)\(color)</\(tag.name)>\(plain)\n"
    }
}

extension AccessTree {
    /// Returns whether this element or any descendant has the access level `level` while its parent has a different
    /// one.
    ///
    /// - Parameter around: The access level of this element's parent.
    fileprivate func marks(_ level: AccessLevel, around: AccessLevel?) -> Bool {
        self.level == level && around != level || children.contains { $0.marks(level, around: self.level) }
    }
}

extension AccessLevel {
    fileprivate var word: String {
        switch self {
        case .none: "denied"
        case .read: "readable"
        case .write: "writable"
        }
    }

    fileprivate var prefix: String { "pcmk-access-" + word }

    fileprivate var title: String { self == .none ? "~DENIED~" : word.uppercased() }

    fileprivate var color: Int {
        switch self {
        case .none: 31
        case .read: 34
        case .write: 32
        }
    }
}
