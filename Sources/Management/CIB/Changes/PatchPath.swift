internal import XMLTree

/// The way to an element as patches write it: `/cib/configuration/resources/primitive[@id='a']`.
///
/// Each step is a name, with an id where the element has one. That is a small part of XPath, resolved here directly.
struct PatchPath {
    struct Step: Equatable {
        var name: String
        var id: String?

        /// The first child, from one on, that the step leads to.
        fileprivate func next(in children: [XMLElement], from start: Int = 0) -> Int? {
            children[start...].firstIndex { $0.name == name && (id == nil || $0.id == id) }
        }
    }

    let steps: [Step]

    /// The step to a comment, which its position tells from others.
    static let comment = "/comment"

    /// - Throws: `.patchMismatch` when the text is not of that form.
    init(_ text: String) throws(CIBFailure) {
        guard let steps = Self.steps(of: text) else {
            throw CIBFailure(.patchMismatch, "\"\(text)\" is not the path of an element")
        }
        self.steps = steps
    }

    /// An XPath expression that is of that form, and so selects what the path leads to; `nil` for others.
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

    /// Whether it leads to something below the element of a section.
    func leadsInto(_ section: CIBSection) -> Bool {
        steps.count > section.path.count + 1 && steps.dropFirst().starts(with: section.path) { $0.name == $1 }
    }

    /// Where the element is below `root`; `nil` when there is none. Of several that a step could mean, it means the first.
    func resolve(in root: XMLElement) -> XMLIndexPath? {
        var places: SiblingPlaces?
        return resolve(in: root, &places)
    }

    /// The same with what is known of the document.
    func resolve(in root: XMLElement, _ places: inout SiblingPlaces?) -> XMLIndexPath? {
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

    /// Where all elements are that the path can mean, as an XPath expression does, in document order.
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

    /// The text of the step to an element.
    static func text(of element: XMLElement) -> String {
        guard let id = element.id else { return "/" + element.name }
        let quote = id.contains("'") ? "\"" : "'"
        return "/\(element.name)[@id=\(quote)\(id)\(quote)]"
    }
}
