package import XMLTree

/// The values that a grammar allows for an attribute, with descriptions for error messages.
package struct GrammarValue {
    private let pattern: XMLElement
    private let defines: [String: XMLElement]

    package init(_ pattern: XMLElement, defines: [String: XMLElement]) {
        var pattern = pattern
        while pattern.name == "ref", let define = defines[pattern["name"] ?? ""]?.children.first { pattern = define }
        self.pattern = pattern
        self.defines = defines
    }

    private var alternatives: [GrammarValue] { pattern.children.map { GrammarValue($0, defines: defines) } }

    /// Whether the text is an allowed value. Regular expression constraints are not checked.
    package func accepts(_ text: String) -> Bool {
        switch pattern.name {
        case "value": return text.trimmed == pattern.text
        case "choice": return alternatives.contains { $0.accepts(text) }
        case "data": return acceptsData(text)
        default: return true
        }
    }

    private func acceptsData(_ text: String) -> Bool {
        let trimmed = text.trimmed
        switch pattern["type"] {
        case "integer": return trimmed.isInteger
        case "nonNegativeInteger": return trimmed.isInteger && (!trimmed.hasPrefix("-") || trimmed.isZero)
        case "positiveInteger":
            guard trimmed.isInteger, !trimmed.hasPrefix("-"), !trimmed.isZero else { return false }
            guard let limit = pattern.child("param").flatMap({ Int($0.text) }) else { return true }
            return (Int(trimmed) ?? .max) <= limit
        case "boolean": return ["true", "false", "1", "0"].contains(trimmed)
        case "ID", "NCName": return trimmed.isXMLName && !trimmed.contains(":")
        default: return !excluded.contains(text)
        }
    }

    private var excluded: [String] {
        guard let list = pattern.child("except") else { return [] }
        return list.children.flatMap { $0.name == "choice" ? $0.children.map(\.text) : [$0.text] }
    }

    /// Descriptions of the allowed values.
    package var expectations: [String] {
        switch pattern.name {
        case "value": return [pattern.text]
        case "choice": return alternatives.flatMap(\.expectations)
        case "data":
            switch pattern["type"] {
            case "integer": return ["an integer"]
            case "nonNegativeInteger": return ["a non-negative integer"]
            case "positiveInteger":
                return [
                    pattern.child("param").map { "an integer from 1 to \($0.text)" } ?? "a positive integer"
                ]
            case "boolean": return ["true", "false"]
            case "ID", "NCName":
                return [
                    "a name that starts with a letter or \"_\" and contains only letters, digits, \"-\", \"_\" and \".\""
                ]
            default: return ["another value, because this one is no longer supported"]
            }
        default: return []
        }
    }
}

extension String {
    fileprivate var trimmed: String {
        var text = Substring(self)
        while text.first?.isWhitespace == true { text.removeFirst() }
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }

    fileprivate var isInteger: Bool {
        let digits = hasPrefix("-") || hasPrefix("+") ? dropFirst() : Substring(self)
        return !digits.isEmpty && digits.utf8.allSatisfy { (48...57).contains($0) }
    }

    fileprivate var isZero: Bool { utf8.allSatisfy { $0 == 48 || $0 == 45 || $0 == 43 } }
}
