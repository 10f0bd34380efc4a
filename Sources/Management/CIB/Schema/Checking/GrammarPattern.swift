package import XMLTree

/// The attributes and children that a grammar allows or requires in an element.
package struct GrammarPattern {
    package struct Attribute {
        package var name: String
        /// The patterns for the value. There are several if the attribute appears in several alternatives.
        package var values: [XMLElement]
        var isRequired: Bool
    }

    package struct Child {
        package var names: [String]
        var element: XMLElement
        var isRequired: Bool
    }

    package private(set) var attributes: [Attribute] = []
    package private(set) var children: [Child] = []
    /// For each RELAX NG `choice` that an element must satisfy, the list of its alternatives.
    private(set) var choices: [[GrammarPattern]] = []

    private let defines: [String: XMLElement]

    /// Collects the attributes and children that RELAX NG patterns allow.
    ///
    /// - Parameters:
    ///   - patterns: A sequence of sibling RELAX NG patterns.
    ///   - defines: The grammar's named patterns.
    package init(_ patterns: [XMLElement], defines: [String: XMLElement]) {
        self.defines = defines
        for pattern in patterns { read(pattern, isRequired: true) }
    }

    private mutating func read(_ pattern: XMLElement, isRequired: Bool) {
        switch pattern.name {
        case "attribute": add(attribute: pattern, isRequired: isRequired)
        case "element":
            let names = pattern["name"].map { [$0] } ?? Self.names(in: pattern.children.first)
            children.append(Child(names: names, element: pattern, isRequired: isRequired))
        case "ref":
            for child in defines[pattern["name"] ?? ""]?.children ?? [] { read(child, isRequired: isRequired) }
        case "optional", "zeroOrMore": for child in pattern.children { read(child, isRequired: false) }
        case "oneOrMore", "group", "interleave": for child in pattern.children { read(child, isRequired: isRequired) }
        case "choice":
            for child in pattern.children { read(child, isRequired: false) }
            let alternatives = pattern.children.map { GrammarPattern([$0], defines: defines) }
            if isRequired, alternatives.allSatisfy({ !$0.needed.isEmpty }) { choices.append(alternatives) }
        default: break  // Values and data types belong to attributes.
        }
    }

    private mutating func add(attribute pattern: XMLElement, isRequired: Bool) {
        guard let name = pattern["name"] else { return }
        let value = pattern.children.first ?? XMLElement("text")
        if let index = attributes.firstIndex(where: { $0.name == name }) {
            attributes[index].values.append(value)
            attributes[index].isRequired = attributes[index].isRequired || isRequired
        } else {
            attributes.append(Attribute(name: name, values: [value], isRequired: isRequired))
        }
    }

    private static func names(in choice: XMLElement?) -> [String] {
        (choice?.children ?? []).filter { $0.name == "name" }.map(\.text)
    }

    /// The names of the required attributes and children, excluding those that depend on a nested choice.
    var needed: [String] {
        let names =
            attributes.filter(\.isRequired).map(\.name) + children.filter(\.isRequired).compactMap(\.names.first)
        return names.isEmpty ? choices.first?.first?.needed ?? [] : names
    }

    /// Describes what the element is missing, such as "no id attribute", to complete the sentence "ELEMENT has …".
    /// Returns `nil` if nothing is missing.
    func missingPart(of element: XMLElement) -> String? {
        for attribute in attributes where attribute.isRequired && element[attribute.name] == nil {
            return "no \(attribute.name) attribute"
        }
        for child in children
        where child.isRequired && !element.children.contains(where: { child.names.contains($0.name) }) {
            return "no \(child.names.joined(separator: " or ")) element"
        }
        for alternatives in choices {
            let begun = alternatives.filter { $0.isPartlyMatched(by: element) }
            let lacks = begun.map { $0.missingPart(of: element) }
            if lacks.contains(nil) { continue }
            if let missingPart = lacks.first { return missingPart }
            return "none of these, but needs one: "
                + alternatives.map { $0.needed.joined(separator: " with ") }.joined(separator: ", ")
        }
        return nil
    }

    /// Whether the element appears to be meant for this pattern: it has at least one of the pattern's attributes or
    /// children, and no attribute value that the pattern forbids.
    private func isPartlyMatched(by element: XMLElement) -> Bool {
        var hasAny = element.children.contains { child in children.contains { $0.names.contains(child.name) } }
        for attribute in attributes {
            guard let value = element[attribute.name] else { continue }
            guard attribute.values.contains(where: { GrammarValue($0, defines: defines).accepts(value) }) else {
                return false
            }
            hasAny = true
        }
        return hasAny
    }

    /// Returns the pattern of a child element, or `nil` if no child may have that name.
    package func child(_ name: String) -> GrammarPattern? {
        let matching = children.filter { $0.names.contains(name) }
        guard !matching.isEmpty else { return nil }
        var content: [XMLElement] = []
        for match in matching {
            content += match.element["name"] == nil ? Array(match.element.children.dropFirst()) : match.element.children
        }
        return GrammarPattern(content, defines: defines)
    }
}
