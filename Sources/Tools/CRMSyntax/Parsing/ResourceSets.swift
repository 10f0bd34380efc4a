internal import Basics
internal import ToolSupport
internal import XMLTree

/// What the suffix in `RESOURCE:SUFFIX` means in a constraint: a role or an action.
enum ConstraintQualifier: String {
    case role, action

    func canonical(_ text: String) -> String? {
        switch self {
        case .role: canonicalRole(text)
        case .action: orderedActions.first { $0 == text.lowercased() }
        }
    }

    var expected: String {
        switch self {
        case .role: list(roleNames, last: "or")
        case .action: list(orderedActions, last: "or")
        }
    }
}

/// Parses `word`, of the form `RESOURCE[:SUFFIX]`, into attributes of a constraint element.
///
/// The resource is stored in the attribute `name`, such as `rsc`. The suffix is stored in `rsc-role` or `rsc-action`,
/// depending on `qualifier`, or in `rsc-instance` if it is a number.
func setResource(
    _ word: String, as name: String, _ qualifier: ConstraintQualifier, of element: inout XMLElement,
    _ reader: WordReader
) throws(CommandFailure) {
    let (resource, suffix) = try splitQualified(word, reader)
    element[name] = resource
    guard let suffix else { return }
    if let value = qualifier.canonical(suffix) {
        element["\(name)-\(qualifier.rawValue)"] = value
    } else if UInt32(suffix) != nil {
        element["\(name)-instance"] = suffix
    } else {
        throw CommandFailure(
            .usage,
            "\(reader.subject): invalid \(qualifier.rawValue) \"\(excerpt(suffix))\" in \"\(excerpt(word))\", expected \(qualifier.expected)"
        )
    }
}

private func splitQualified(_ word: String, _ reader: WordReader) throws(CommandFailure) -> (String, String?) {
    let parts = word.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
    guard parts.count <= 2, parts.allSatisfy({ !$0.isEmpty }), splitPair(word) == nil else {
        throw CommandFailure(
            .usage, "\(reader.subject): invalid resource \"\(excerpt(word))\", expected ID or ID:QUALIFIER")
    }
    return (parts[0], parts.count > 1 ? parts[1] : nil)
}

/// Parses `a b ( c d ) [ e f ] …` as resource sets. Parentheses mean `sequential=false`, and square brackets also mean
/// `require-all=false`.
///
/// A change of role or action starts a new set.
///
/// - Parameter minimum: The minimum number of resources.
func parseResourceSets(
    _ words: [String], qualifier: ConstraintQualifier, minimum: Int = 1, _ reader: WordReader
) throws(CommandFailure) -> [XMLElement] {
    var sets: [XMLElement] = []
    var current = OpenSet()
    for word in words.flatMap(separateBrackets) where word != "_rsc_set_" {
        switch word {
        case "(", "[":
            guard current.bracket == nil else { throw setFailure(reader, "resource sets cannot be nested") }
            current.finish(into: &sets, qualifier)
            current = OpenSet(bracket: word)
        case ")", "]":
            guard current.bracket == (word == ")" ? "(" : "[") else {
                throw setFailure(reader, "\"\(word)\" has no matching opening bracket")
            }
            guard !current.resources.isEmpty else { throw setFailure(reader, "a resource set is empty") }
            current.finish(into: &sets, qualifier)
            current = OpenSet()
        default:
            if let pair = splitPair(word) {
                try current.take(pair, reader)
            } else {
                let (resource, suffix) = try splitQualified(word, reader)
                let value = try suffix.map { (text) throws(CommandFailure) in
                    guard let value = qualifier.canonical(text) else {
                        throw setFailure(
                            reader,
                            "invalid \(qualifier.rawValue) \"\(excerpt(text))\" in \"\(excerpt(word))\", expected \(qualifier.expected)"
                        )
                    }
                    return value
                }
                if value != current.qualifier, !current.resources.isEmpty {
                    current.finish(into: &sets, qualifier)
                    current = OpenSet(bracket: current.bracket)
                }
                current.qualifier = value
                current.resources.append(resource)
            }
        }
    }
    guard current.bracket == nil else { throw setFailure(reader, "missing closing bracket") }
    current.finish(into: &sets, qualifier)
    // A constraint needs two resources. Only text generated from XML (marked `_rsc_set_`) may have one.
    let count = sets.reduce(0) { $0 + $1.children.count }
    guard count >= minimum || (count == 1 && words.contains("_rsc_set_")) else {
        throw setFailure(reader, "too few resources, expected two resources or resource sets such as ( a b ) c")
    }
    return sets
}

private func setFailure(_ reader: WordReader, _ message: String) -> CommandFailure {
    CommandFailure(.usage, "\(reader.subject): \(message)")
}

/// Splits brackets from words such as `(a` and `b)`.
private func separateBrackets(_ word: String) -> [String] {
    var result: [String] = []
    var rest = Substring(word)
    if let first = rest.first, "([".contains(first) {
        result.append(String(first))
        rest = rest.dropFirst()
    }
    var closing: [String] = []
    if let last = rest.last, ")]".contains(last) {
        closing.append(String(last))
        rest = rest.dropLast()
    }
    return result + (rest.isEmpty ? [] : [String(rest)]) + closing
}

private struct OpenSet {
    /// The opening bracket, or `nil` outside brackets.
    var bracket: String?
    var resources: [String] = []
    var qualifier: String?
    var sequential: Bool?
    var requiresAll: Bool?

    init(bracket: String? = nil) { self.bracket = bracket }

    mutating func take(_ pair: (name: String, value: String), _ reader: WordReader) throws(CommandFailure) {
        guard pair.name == "sequential" || pair.name == "require-all" else {
            throw setFailure(
                reader, "unknown resource set option \"\(excerpt(pair.name))\", expected sequential or require-all")
        }
        guard let value = Bool(flagText: pair.value) else {
            throw setFailure(
                reader, "invalid value \"\(excerpt(pair.value))\" for \(pair.name), expected true or false")
        }
        if pair.name == "sequential" { sequential = value } else { requiresAll = value }
    }

    func finish(into sets: inout [XMLElement], _ kind: ConstraintQualifier) {
        guard !resources.isEmpty else { return }
        var set = XMLElement("resource_set")
        if !(sequential ?? (bracket == nil)) { set["sequential"] = "false" }
        if !(requiresAll ?? (bracket != "[")) { set["require-all"] = "false" }
        if let qualifier { set[kind.rawValue] = qualifier }
        set.children = resources.map { XMLElement("resource_ref", ["id": $0]) }
        sets.append(set)
    }
}
