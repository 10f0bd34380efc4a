internal import XMLTree

/// Explains a schema violation in plain words by naming the missing, unexpected or invalid attribute or element.
///
/// It walks the CIB again using the validator's grammar. The validator decides whether the CIB is valid; this type only
/// explains why not.
struct SchemaExplanation {
    private let grammar: XMLElement
    private let defines: [String: XMLElement]
    private let version: SchemaVersion

    /// Loads the grammar of a schema version. Returns `nil` if it cannot be parsed, which would be a bug.
    init?(_ version: SchemaVersion) {
        guard let grammar = try? XMLElement(parsing: CIBGrammar(version).text) else { return nil }
        self.version = version
        self.grammar = grammar
        defines = Dictionary(
            grammar.children("define").map { ($0["name"] ?? "", $0) }, uniquingKeysWith: { first, _ in first })
    }

    /// Returns the first violation in document order, or `nil` if there is none that this type can detect.
    func firstViolation(in root: XMLElement) -> CIBFailure? {
        guard let start = grammar.child("start") else { return nil }
        return violation(in: root, GrammarPattern(start.children, defines: defines).child(root.name), parent: nil)
    }

    fileprivate func attributes(of path: [String]) -> [String] {
        var pattern = grammar.child("start").map { GrammarPattern($0.children, defines: defines) }
        for name in path { pattern = pattern?.child(name) }
        return pattern?.attributes.map(\.name) ?? []
    }

    private func violation(in element: XMLElement, _ pattern: GrammarPattern?, parent: XMLElement?) -> CIBFailure? {
        guard let pattern else { return nil }
        if let message = complaint(about: element, pattern) {
            return CIBFailure(.schemaViolation, message, line: Int(element.line), elementID: element.id ?? parent?.id)
        }
        for child in element.children where !pattern.children.contains(where: { $0.names.contains(child.name) }) {
            let names = pattern.children.flatMap(\.names)
            let expected = names.isEmpty ? "no child elements are allowed there" : "expected \(listed(names))"
            return CIBFailure(
                .schemaViolation, "\(child.title) is not allowed in \(element.title) by schema \(version): \(expected)",
                line: Int(child.line), elementID: child.id ?? element.id)
        }
        for child in element.children where element.name != "cib" || child.name != "status" {
            if let found = violation(in: child, pattern.child(child.name), parent: element) { return found }
        }
        return nil
    }

    private func complaint(about element: XMLElement, _ pattern: GrammarPattern) -> String? {
        for attribute in element.attributes {
            guard let allowed = pattern.attributes.first(where: { $0.name == attribute.name }) else {
                let names = pattern.attributes.map(\.name).sorted().joined(separator: ", ")
                return
                    "\(element.title) has an attribute \(attribute.name), which schema \(version) does not allow there: "
                    + "expected \(names)"
            }
            let values = allowed.values.map { GrammarValue($0, defines: defines) }
            if !values.contains(where: { $0.accepts(attribute.value) }) {
                return "\(element.title) has \(quotedSetting(attribute.name, attribute.value)): expected "
                    + listed(values.flatMap(\.expectations))
            }
        }
        return pattern.missingPart(of: element).map { "\(element.title) has \($0)" }
    }

    private func listed(_ words: [String]) -> String {
        var seen: Set<String> = []
        let words = words.filter { seen.insert($0).inserted }
        guard let last = words.last, words.count > 1 else { return words.first ?? "nothing" }
        return words.dropLast().joined(separator: ", ") + " or " + last
    }
}

extension SchemaVersion {
    /// Returns the names of the attributes that a configuration element can have.
    ///
    /// - Parameter path: The element names from the section down to the element, such as `resources`, `bundle`,
    ///   `docker`.
    package func attributes(of path: [String]) -> [String] {
        SchemaExplanation(self)?.attributes(of: ["cib", "configuration"] + path) ?? []
    }
}
