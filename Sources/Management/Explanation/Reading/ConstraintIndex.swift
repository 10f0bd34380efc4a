import XMLTree

/// An index of the configured constraints, by ID and by the resources that they refer to.
struct ConstraintIndex {
    /// The result of looking up an ID: the constraint that has the ID, or that contains a rule or resource set with the
    /// ID.
    struct Entry {
        var constraint: XMLElement
        /// The rule within the constraint, if the ID is that of a rule.
        var rule: XMLElement?
    }

    let constraints: [XMLElement]
    private var entries: [String: Entry] = [:]
    private var namesOfConstraint: [Set<String>] = []
    /// The positions of the constraints that refer to each resource, in ascending order.
    private var positionsByName: [String: [Int]] = [:]
    private var positionsWithPattern: [Int] = []
    private let tags: [String: [String]]

    init(_ cib: XMLElement) {
        let configuration = cib.child("configuration")
        constraints = configuration?.child("constraints")?.children.filter { $0.id != nil } ?? []
        tags = Self.readTags(configuration)
        for (position, constraint) in constraints.enumerated() {
            if let id = constraint.id { entries[id] = Entry(constraint: constraint) }
            for part in constraint.children {
                guard let id = part.id, entries[id] == nil else { continue }
                entries[id] = Entry(constraint: constraint, rule: part.name == "rule" ? part : nil)
            }
            namesOfConstraint.append(resources(in: constraint))
            for name in namesOfConstraint[position] { positionsByName[name, default: []].append(position) }
            if constraint["rsc-pattern"] != nil { positionsWithPattern.append(position) }
        }
    }

    /// Maps each tag to its members and each template to the resources that use it.
    private static func readTags(_ configuration: XMLElement?) -> [String: [String]] {
        var result: [String: [String]] = [:]
        for tag in configuration?.child("tags")?.children("tag") ?? [] {
            if let id = tag.id { result[id, default: []] += tag.children("obj_ref").compactMap(\.id) }
        }
        configuration?.child("resources")?.forEachDescendant { element in
            if let template = element["template"], let id = element.id { result[template, default: []].append(id) }
        }
        return result
    }

    private func resources(in constraint: XMLElement) -> Set<String> {
        var names: Set<String> = []
        for attribute in ["rsc", "with-rsc", "first", "then"] {
            if let name = constraint[attribute] { names.insert(name) }
        }
        for set in constraint.children("resource_set") {
            names.formUnion(set.children("resource_ref").compactMap(\.id))
        }
        for name in names { names.formUnion(tags[name] ?? []) }
        return names
    }

    subscript(id: String) -> Entry? { entries[id] }

    /// Returns the constraints that refer to any of the resources in `names`. Every constraint with an `rsc-pattern` is
    /// included too, whether or not the pattern matches.
    func constraints(naming names: Set<String>) -> [XMLElement] {
        positions(naming: names).union(positionsWithPattern).sorted().map { constraints[$0] }
    }

    private func positions(naming names: Set<String>) -> Set<Int> { Set(names.flatMap { positionsByName[$0] ?? [] }) }

    /// Returns these resources and all others that share a constraint with one of them.
    func neighbors(of names: Set<String>) -> Set<String> {
        positions(naming: names).reduce(into: names) { $0.formUnion(namesOfConstraint[$1]) }
    }

    /// Returns the ID of a constraint between two resources, or `nil` if there is none. `kind` is the element name,
    /// such as `rsc_order`. `first` and `second` each hold the IDs of one resource and its ancestors.
    func constraint(_ kind: String, _ first: Set<String>, _ second: Set<String>) -> String? {
        // One of the two may be a resource on which all others depend.
        let counts = [first, second].map { $0.reduce(0) { $0 + (positionsByName[$1]?.count ?? 0) } }
        let (rarer, other) = counts[0] <= counts[1] ? (first, second) : (second, first)
        return positions(naming: rarer).filter { position in
            constraints[position].name == kind && other.contains(where: namesOfConstraint[position].contains)
        }.min().flatMap { constraints[$0].id }
    }
}
