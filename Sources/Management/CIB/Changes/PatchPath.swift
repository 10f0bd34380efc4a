internal import XMLTree

/// An element path as used in patches, such as `/cib/configuration/resources/primitive[@id='a']`.
///
/// Each step is an element name with an optional ID. This small subset of XPath is resolved directly.
struct PatchPath {
    struct Step: Equatable {
        var name: String
        var id: String?

        /// Returns the index of the first child at or after `start` that matches the step.
        fileprivate func next(in children: [XMLElement], from start: Int = 0) -> Int? {
            children[start...].firstIndex { $0.name == name && (id == nil || $0.id == id) }
        }
    }

    let steps: [Step]

    /// The path step for a comment. Comments are distinguished by position.
    static let comment = "/comment"

    /// Parses a path from a patch.
    ///
    /// - Throws: `.patchMismatch` if the text is not a valid path.
    init(_ text: String) throws(CIBFailure) {
        guard let steps = Self.steps(of: text) else {
            throw CIBFailure(.patchMismatch, "\"\(text)\" is not a valid element path")
        }
        self.steps = steps
    }

    /// Creates a path from an XPath expression, or returns `nil` if the expression is not in the supported subset.
    init?(xpath: String) {
        let text = xpath.utf8
        guard text.count <= 4096, text.last != UInt8(ascii: "/"), !text.contains(0), let steps = Self.steps(of: xpath),
            steps.allSatisfy({ step in
                step.name.isXMLName && !step.name.utf8.contains { $0 == UInt8(ascii: ":") || $0 >= 0x80 }
            })
        else { return nil }
        self.steps = steps
    }

    private static func steps(of text: String) -> [Step]? {
        var rest = Substring(text).utf8
        guard rest.count <= 65536, rest.popFirst() == UInt8(ascii: "/") else { return nil }
        var steps: [Step] = []
        while !rest.isEmpty {
            let name = rest.prefix { $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: "[") }
            guard !name.isEmpty else { return nil }
            rest = rest[name.endIndex...]
            var id: String?
            if rest.starts(with: "[@id=".utf8) {
                rest = rest.dropFirst(5)
                guard let quote = rest.popFirst(), quote == UInt8(ascii: "'") || quote == UInt8(ascii: "\""),
                    let end = rest.firstIndex(of: quote)
                else { return nil }
                id = String(Substring(rest[..<end]))
                rest = rest[end...].dropFirst()
                guard rest.popFirst() == UInt8(ascii: "]") else { return nil }
            }
            steps.append(Step(name: String(Substring(name)), id: id))
            guard rest.isEmpty || rest.popFirst() == UInt8(ascii: "/") else { return nil }
        }
        return steps
    }

    /// Whether the path leads to a descendant of a section's element.
    func leadsInto(_ section: CIBSection) -> Bool {
        steps.count > section.path.count + 1 && steps.dropFirst().starts(with: section.path) { $0.name == $1 }
    }

    /// Returns the position of the element below `root`, or `nil` if it does not exist. Each step uses its first match.
    func resolve(in root: XMLElement) -> XMLIndexPath? {
        var places: SiblingIndex?
        return resolve(in: root, &places)
    }

    /// Returns the position below `root` of the element that this path names, or `nil` if it does not exist.
    ///
    /// - Parameter places: A cache of element positions to use and update, or `nil` to search without one.
    func resolve(in root: XMLElement, _ places: inout SiblingIndex?) -> XMLIndexPath? {
        guard let first = steps.first, first.next(in: [root]) != nil else { return nil }
        var path: XMLIndexPath = []
        var element = root
        for step in steps.dropFirst() {
            let index =
                if let id = step.id, places != nil {
                    places?.first(ElementKey(name: step.name, id: id), among: element.children, of: path)
                } else {
                    step.next(in: element.children)
                }
            guard let index else { return nil }
            path.append(index)
            element = element.children[index]
        }
        return path
    }

    /// Returns the positions of all matching elements in document order, as XPath would.
    func all(in root: XMLElement, _ budget: inout WorkBudget) throws(CIBFailure) -> [XMLIndexPath] {
        guard let first = steps.first, first.next(in: [root]) != nil else { return [] }
        var found: [XMLIndexPath] = [[]]
        for step in steps.dropFirst() {
            var further: [XMLIndexPath] = []
            for path in found {
                let children = root.element(at: path).children
                try budget.charge(path.count + children.count)
                var start = 0
                while let index = step.next(in: children, from: start) {
                    further.append(path + [index])
                    start = index + 1
                }
            }
            found = further
        }
        return found
    }
}

extension XMLElement {
    /// The path step that selects this element among its siblings in a patch, such as `/primitive[@id='a']`.
    package var patchStep: String {
        guard let id else { return "/" + name }
        let quote = id.contains("'") ? "\"" : "'"
        return "/\(name)[@id=\(quote)\(id)\(quote)]"
    }
}
