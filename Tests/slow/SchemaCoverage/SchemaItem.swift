import Basics
import CIB
import XMLTree

/// An item that can appear in a configuration, with its possible values.
struct SchemaItem: Hashable, CustomStringConvertible, Sendable {
    enum Place: Hashable, Sendable {
        /// An attribute of all elements of a name.
        case attribute(of: String)
        /// An element with all that is in it.
        case element(under: String)
        /// A pair in all sets of this name that are in an element of one of these.
        case pair(in: String, under: [String])
    }

    var place: Place
    var name: String
    /// The words that it can be.
    var words: [String] = []
    /// Numbers and texts that it can be.
    var samples: [String] = []

    /// One of these has to do something.
    var values: [String] { words + samples }

    var description: String {
        switch place {
        case .attribute(let element): "\(element) \(name)=…"
        case .element(let parent): "<\(name)> in \(parent)"
        case .pair(let set, let parents): "\(name) in \(set) of \(parents.first ?? "all")"
        }
    }

    /// Sets the value, or omits it if `nil`. Returns whether the CIB has a place for it.
    func say(_ value: String?, in cib: inout XMLElement) -> Bool {
        var isThere = false
        edit(&cib, parent: nil, &isThere) { element, parent in
            switch place {
            case .attribute(let owner):
                guard element.name == owner else { return false }
                element[name] = value
                return true
            case .element(let owner):
                guard element.name == owner, element.children.contains(where: { $0.name == name }) else { return false }
                element.children.removeAll { $0.name == name }
                return true
            case .pair(let set, let parents):
                guard element.name == set, parents.contains(parent ?? "") else { return false }
                element.children.removeAll { $0["name"] == name }
                if let value {
                    let id = "\(element.id ?? "")-\(name)-said"
                    element.children.append(XMLElement("nvpair", ["id": id, "name": name, "value": value]))
                }
                return true
            }
        }
        return isThere
    }

    private func edit(
        _ element: inout XMLElement, parent: String?, _ isThere: inout Bool,
        _ change: (inout XMLElement, String?) -> Bool
    ) {
        if change(&element, parent) { isThere = true }
        for index in element.children.indices where element.children[index].name != "status" {
            edit(&element.children[index], parent: element.name, &isThere, change)
        }
    }
}

// MARK: - What there is

extension SchemaItem {
    /// All elements and attributes of a version of the schema.
    static func all(in version: SchemaVersion) throws -> [SchemaItem] {
        let grammar = try XMLElement(parsing: CIBGrammar(version).text)
        let defines = Dictionary(grammar.children("define").map { ($0["name"] ?? "", $0) }) { first, _ in first }
        var walk = GrammarWalk(defines: defines)
        walk.visit("", GrammarPattern(grammar.child("start")?.children ?? [], defines: defines))
        return walk.items
    }

    /// All that has a name in a table of options, with values of its kind.
    static func all(in table: OptionTable, set: String, under parents: [String]) -> [SchemaItem] {
        table.options.map { option in
            var item = SchemaItem(place: .pair(in: set, under: parents), name: option.name)
            switch option.kind {
            case .flag: item.words = ["true", "false"]
            case .choice(let words): item.words = words
            case .interval, .timeout: item.samples = ["7s", "0"]
            case .number: item.samples = ["1", "0", "5"]
            case .score: item.samples = ["1", "0", "-INFINITY"]
            case .text: item.samples = ["7", "a", "n1", "true"]
            }
            return item
        }
    }
}

/// Traverses a schema grammar from its root, visiting each element once.
private struct GrammarWalk {
    let defines: [String: XMLElement]
    private(set) var items: [SchemaItem] = []
    private var seen: Set<String> = []

    init(defines: [String: XMLElement]) { self.defines = defines }

    mutating func visit(_ name: String, _ pattern: GrammarPattern) {
        for attribute in pattern.attributes {
            var item = SchemaItem(place: .attribute(of: name), name: attribute.name)
            for value in attribute.values.map({ GrammarValue($0, defines: defines) }) {
                // Words are listed; numbers and texts are described.
                let words = value.expectations.filter { !$0.contains(" ") && !item.words.contains($0) }
                item.words += words
                if words.isEmpty { item.samples = Array(["1", "0", "a", "other"].filter(value.accepts).prefix(2)) }
            }
            add(item)
        }
        for child in Set(pattern.children.flatMap(\.names)).sorted() {
            guard let inside = pattern.child(child) else { continue }
            add(SchemaItem(place: .element(under: name), name: child))
            if seen.insert("\(name)/\(child)").inserted { visit(child, inside) }
        }
    }

    /// What stands in elements of one name in several places is one item with all its words.
    private mutating func add(_ item: SchemaItem) {
        if let index = items.firstIndex(where: { $0.place == item.place && $0.name == item.name }) {
            items[index].words += item.words.filter { !items[index].words.contains($0) }
        } else {
            items.append(item)
        }
    }
}
