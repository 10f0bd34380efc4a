package import XMLTree

/// One transient attribute of a node.
package struct RecordedAttribute: Sendable {
    fileprivate let pair: XMLElement
    /// The ID of the set that it is in.
    package let set: String?
    package let isUtilization: Bool

    package var name: String { pair["name"] ?? "" }
    /// It is `nil` for a deleted attribute, which the answer to a query still lists.
    package var value: String? { pair["value"] }
    package var id: String? { pair.id }

    var setKind: String { isUtilization ? "utilization" : "instance_attributes" }
}

extension RecordedAttribute {
    /// - Parameter id: The default is made from the set's ID and the name, as in Pacemaker.
    package init(_ name: String, _ value: String?, inSet set: String, id: String? = nil, isUtilization: Bool = false) {
        let pair = XMLElement("nvpair", ["id": id ?? "\(set)-\(Self.identifier(name))", "name": name, "value": value])
        self.init(pair: pair, set: set, isUtilization: isUtilization)
    }

    /// Creates an attribute in the default set of the node with this ID.
    package init(_ name: String, _ value: String?, ofNode node: String) {
        self.init(name, value, inSet: Self.defaultSet(ofNode: node))
    }

    package static func defaultSet(ofNode node: String) -> String { "status-\(node)" }

    /// Makes a name usable in an XML ID by replacing invalid characters with periods.
    package static func identifier(_ name: String) -> String {
        String(
            name.unicodeScalars.map { scalar in
                switch scalar {
                case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".": Character(scalar)
                default: "."
                }
            })
    }
}

/// The transient attributes of a node, in the order of their sets.
///
/// - Source: The behavior of Pacemaker 2.1.5.
package struct RecordedAttributes: Sequence, Sendable, Equatable {
    /// The `instance_attributes` and `utilization` elements.
    package var sets: [XMLElement]

    package init(sets: [XMLElement] = []) { self.sets = sets }

    package init(_ attribute: RecordedAttribute) {
        sets = [XMLElement(attribute.setKind, ["id": attribute.set], children: [attribute.pair])]
    }

    /// Reads the attributes that are stored in an element, as `element(ofNode:)` has written them.
    package init(in parent: XMLElement) { sets = parent.child(kind: .attributes)?.children ?? [] }

    /// Returns the element that holds the sets. Rules and scores in them are evaluated by `RuleEvaluator`.
    package func element(ofNode id: String? = nil) -> XMLElement {
        XMLElement(kind: .attributes, ["id": id], children: sets)
    }

    /// The value of the first attribute with this name.
    package subscript(name: String) -> String? {
        for set in sets {
            for pair in set.children where pair["name"] == name { return pair["value"] }
        }
        return nil
    }

    package func contains(named name: String) -> Bool {
        sets.contains { set in set.children.contains { $0["name"] == name } }
    }

    package mutating func removeAll(where isGone: (RecordedAttribute) -> Bool) {
        for (index, set) in sets.enumerated() {
            sets[index].removeChildren { isGone(Self.attribute($0, in: set)) }
        }
    }

    /// Gives each attribute the value that `newValue` returns for it.
    package mutating func replaceValues(_ newValue: (RecordedAttribute) -> String?) {
        for (index, set) in sets.enumerated() {
            for (place, pair) in set.children.enumerated() {
                let value = newValue(Self.attribute(pair, in: set))
                if value != pair["value"] { sets[index].children[place]["value"] = value }
            }
        }
    }

    private static func attribute(_ pair: XMLElement, in set: XMLElement) -> RecordedAttribute {
        RecordedAttribute(pair: pair, set: set.id, isUtilization: set.name == "utilization")
    }

    package func makeIterator() -> Iterator { Iterator(sets: sets[...]) }

    /// It skips the elements that have no name, such as rules.
    package struct Iterator: IteratorProtocol {
        private var sets: ArraySlice<XMLElement>
        private var pairs: ArraySlice<XMLElement> = []
        private var setID: String?
        private var isUtilization = false

        fileprivate init(sets: ArraySlice<XMLElement>) { self.sets = sets }

        package mutating func next() -> RecordedAttribute? {
            while true {
                while let pair = pairs.popFirst() {
                    guard pair["name"] != nil else { continue }
                    return RecordedAttribute(pair: pair, set: setID, isUtilization: isUtilization)
                }
                guard let set = sets.popFirst() else { return nil }
                pairs = set.children[...]
                setID = set.id
                isUtilization = set.name == "utilization"
            }
        }
    }
}
