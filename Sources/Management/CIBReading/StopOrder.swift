package import XMLTree

/// The order in which groups and ordering constraints have resources demoted and stopped. It is a graph whose size is
/// linear in that of the configuration.
///
/// It does not tell the instances of a clone apart, and does not know which orderings are mandatory.
///
/// - Source: Pacemaker Explained, "Specifying the Order in which Resources Should Start/Stop" and "Ordering Sets of
///   Resources".
package struct StopOrder: Sendable, Equatable {
    /// The `stop` or `demote` of a primitive. Anything that stands for several has a step for its beginning, and another
    /// for its end.
    package struct Step: Hashable, Sendable, Comparable {
        fileprivate let text: String

        package init(_ resource: String, _ operation: String) { text = "\(resource) \(operation)" }

        fileprivate init(text: String) { self.text = text }

        package static func < (left: Step, right: Step) -> Bool { left.text < right.text }
    }

    private typealias Span = (begin: Step, end: Step)

    private static let operations = ["demote", "stop"]
    private static let inverses = ["start": "stop", "promote": "demote"]

    private var successors: [Step: Set<Step>] = [:]
    private var predecessors: [Step: Set<Step>] = [:]

    package init() {}

    package init(configuration: XMLElement) {
        // Groups, clones, bundles, templates and tags.
        var members: [String: [String]] = [:]
        var groups: [String] = []
        configuration.child("resources")?.forEachDescendant { element in
            guard let id = element.id else { return }
            if element.name == "primitive" {
                add(Step(id, "demote"), before: Step(id, "stop"))
                if let template = element["template"] { members[template, default: []].append(id) }
            } else if ["group", "clone", "master", "bundle"].contains(element.name) {
                members[id] = element.children.filter { ["primitive", "group"].contains($0.name) }.compactMap(\.id)
                if element.name == "group" { groups.append(id) }
            }
        }
        for tag in configuration.child("tags")?.children ?? [] { members[tag.id ?? ""] = tag.children.compactMap(\.id) }
        func span(_ id: String, _ operation: String) -> Span {
            members[id] == nil ? (Step(id, operation), Step(id, operation)) : Self.span(ofCollection: id, operation)
        }
        for operation in Self.operations {
            for (id, parts) in members { enclose(parts.map { span($0, operation) }, in: span(id, operation)) }
            for id in groups { chain(members[id, default: []].reversed().map { span($0, operation) }) }
        }
        for constraint in configuration.child("constraints")?.children("rsc_order") ?? [] { read(constraint, span) }
    }

    private static func span(ofCollection id: String, _ operation: String) -> Span {
        (Step(id, operation + " begins"), Step(id, operation + " ends"))
    }

    private mutating func read(_ constraint: XMLElement, _ span: @escaping (String, String) -> Span) {
        let isSymmetrical = TextValue.boolean(constraint["symmetrical"]) ?? (constraint["kind"] != "Serialize")
        /// Orders two sides, given the action that the constraint names for each.
        func order(_ first: (action: String, span: (String) -> Span), _ then: (action: String, span: (String) -> Span))
        {
            if Self.operations.contains(first.action), Self.operations.contains(then.action) {
                chain([first.span(first.action), then.span(then.action)])
            } else if isSymmetrical, let last = Self.inverses[first.action], let earlier = Self.inverses[then.action] {
                chain([then.span(earlier), first.span(last)])
            }
        }
        if let first = constraint["first"], let then = constraint["then"] {
            let action = constraint["first-action"] ?? "start"
            order((action, { span(first, $0) }), (constraint["then-action"] ?? action, { span(then, $0) }))
        }
        var previous: XMLElement?
        for set in constraint.children("resource_set") {
            let (action, ids) = (set["action"] ?? "start", set.children.compactMap(\.id))
            let operation = Self.inverses[action] ?? action
            enclose(ids.map { span($0, operation) }, in: Self.span(ofCollection: set.id ?? "", operation))
            for (first, then) in zip(ids, ids.dropFirst()) where TextValue.boolean(set["sequential"]) != false {
                order((action, { span(first, $0) }), (action, { span(then, $0) }))
            }
            if let previous {
                order(
                    (previous["action"] ?? "start", { Self.span(ofCollection: previous.id ?? "", $0) }),
                    (action, { Self.span(ofCollection: set.id ?? "", $0) }))
            }
            previous = set
        }
    }

    private mutating func enclose(_ parts: [Span], in whole: Span) {
        for part in parts {
            add(whole.begin, before: part.begin)
            add(part.end, before: whole.end)
        }
    }

    private mutating func chain(_ spans: [Span]) {
        for (first, then) in zip(spans, spans.dropFirst()) { add(first.end, before: then.begin) }
    }

    private mutating func add(_ first: Step, before then: Step) {
        successors[first, default: []].insert(then)
        predecessors[then, default: []].insert(first)
    }

    // MARK: - Queries

    /// Returns the steps that precede one, directly or indirectly, sorted. It does not look beyond those in `ends`.
    package func steps(before step: Step, upTo ends: Set<Step>) -> [Step] {
        Self.reach(from: [step], upTo: ends) { predecessors[$0] ?? [] }.sorted()
    }

    /// The same for the steps that follow it.
    package func steps(after step: Step, upTo ends: Set<Step>) -> [Step] {
        Self.reach(from: [step], upTo: ends) { successors[$0] ?? [] }.sorted()
    }

    private static func reach(from starts: [Step], upTo ends: Set<Step>, _ next: (Step) -> Set<Step>) -> Set<Step> {
        var (found, pending) = (Set<Step>(), starts)
        while let step = pending.popLast() {
            pending += next(step).filter { found.insert($0).inserted && !ends.contains($0) }
        }
        return found
    }

    // MARK: - Parts

    /// Returns the part that orders anything with these primitives.
    func part(concerning resources: some Sequence<String>) -> StopOrder {
        let own = resources.flatMap { id in Self.operations.map { Step(id, $0) } }
        var part = StopOrder()
        for then in Self.reach(from: own, upTo: [], { predecessors[$0] ?? [] }).union(own) {
            for first in predecessors[then] ?? [] { part.add(first, before: then) }
        }
        for first in Self.reach(from: own, upTo: [], { successors[$0] ?? [] }).union(own) {
            for then in successors[first] ?? [] { part.add(first, before: then) }
        }
        return part
    }

    mutating func formUnion(_ other: StopOrder) {
        for (first, later) in other.successors { for then in later { add(first, before: then) } }
    }

    init(_ elements: [XMLElement]) {
        for element in elements { add(Step(text: element["first"] ?? ""), before: Step(text: element["then"] ?? "")) }
    }

    /// One `order` element for each edge, sorted.
    var elements: [XMLElement] {
        successors.sorted { $0.key < $1.key }.flatMap { first, later in
            later.sorted().map { XMLElement("order", ["first": first.text, "then": $0.text]) }
        }
    }
}
