import Agents
import Basics
import CIBReading
import XMLTree

/// The order that the configuration requires among the actions of different primitives: that of groups, ordering
/// constraints, anti-colocations and guest nodes. It is a graph whose size is linear in that of the configuration.
///
/// A transition graph orders only the actions that it plans. This tells what follows an action that it does not plan.
///
/// - Source: Pacemaker Explained, "Specifying the Order in which Resources Should Start/Stop" and "Ordering Sets of
///   Resources".
struct ActionOrder: Sendable {
    enum Change: String, Sendable, CaseIterable {
        case start, stop, promote, demote

        var isRising: Bool { self == .start || self == .promote }

        var inverse: Change {
            switch self {
            case .start: .stop
            case .stop: .start
            case .promote: .demote
            case .demote: .promote
            }
        }
    }

    /// A change of a primitive, on any node.
    struct Step: Hashable, Sendable {
        var resource: String
        var change: Change
    }

    /// Where a step follows another.
    enum Scope: Sendable, Comparable { case sameNode, anyNode }

    private enum Vertex: Hashable {
        case step(Step)
        /// The beginning and the end of a change of a group, clone, bundle, template, tag or resource set.
        case begin(Step), end(Step)
        /// The change of a group's member, and of all the members after it.
        case onward(Step)
    }

    private struct Edge {
        var target: Vertex
        var isMandatory = true
        var scope = Scope.anyNode
    }

    private var edges: [Vertex: [Edge]] = [:]
    private var collections: Set<String> = []
    private var clones: Set<String> = []
    private var interleaved: Set<String> = []
    /// By primitive, its clone or bundle if the instances of that act in concert: it is promotable, ordered or notified.
    private(set) var concertedClones: [String: String] = [:]
    /// The bundle of each primitive that is configured in one. A bundle is its own, and stands for its implicit parts.
    private(set) var bundles: [String: String] = [:]
    private var primitives: Set<String> = []
    private var clonedPrimitives: Set<String> = []

    /// - Parameter configuration: The normalized `configuration` element, without references.
    init(configuration: XMLElement) {
        let reader = ConfigurationReader(configuration)
        let defaults = reader.values(of: configuration.child("rsc_defaults"), in: "meta_attributes")
        let resources = configuration.child("resources")?.children ?? []
        let tags = configuration.child("tags")?.children ?? []
        collections = Set((resources.filter { $0.name == "template" } + tags).compactMap(\.id))
        for resource in resources { read(resource, isCloned: false, reader, defaults) }
        for tag in tags { enclose(tag.children.compactMap(\.id), in: tag.id ?? "") }
        for constraint in configuration.child("constraints")?.children ?? [] {
            if constraint.name == "rsc_order" { readOrdering(constraint) }
            if constraint.name == "rsc_colocation" { readColocation(constraint) }
        }
    }

    // MARK: - Queries

    /// Returns the name by which this order knows a resource of a graph or of the history.
    func primitive(of resource: String) -> String {
        let id = baseName(resource)
        if primitives.contains(id) { return id }
        return bundles.values.filter { id.hasPrefix($0 + "-") }.max() ?? id
    }

    func isCloned(_ primitive: String) -> Bool { clonedPrimitives.contains(primitive) }

    /// Returns the steps that must not begin before `first` has ended. Those that follow only through a step of a third
    /// primitive are left out: if that step is planned, the transition graph orders them.
    ///
    /// - Parameter onlyMandatory: Whether to leave out the steps that do not require `first`.
    func steps(after first: Step, onlyMandatory: Bool = false) -> [Step: Scope] {
        var scopes: [Vertex: Scope] = [:]
        var found: [Step: Scope] = [:]
        var open = edges[.step(first), default: []]
        while let edge = open.popLast() {
            guard edge.isMandatory || !onlyMandatory, scopes[edge.target].map({ $0 < edge.scope }) ?? true else {
                continue
            }
            scopes[edge.target] = edge.scope
            if case .step(let step) = edge.target {
                found[step] = edge.scope
                continue
            }
            open += edges[edge.target, default: []].map {
                Edge(target: $0.target, isMandatory: $0.isMandatory, scope: min($0.scope, edge.scope))
            }
        }
        return found.filter { $0.key.resource != first.resource }
    }

    /// Returns the primitives that a restart of this one would restart too, directly or indirectly.
    func dependents(of resource: String) -> Set<String> {
        var found: Set<String> = []
        var open = [resource]
        while let next = open.popLast() {
            let later = steps(after: Step(resource: next, change: .start), onlyMandatory: true)
            open += later.keys.map(\.resource).filter { found.insert($0).inserted }
        }
        return found
    }

    // MARK: - Resources

    /// Reads a resource, and returns its primitives.
    @discardableResult
    private mutating func read(
        _ resource: XMLElement, isCloned: Bool, _ reader: ConfigurationReader, _ defaults: [String: String]
    ) -> [String] {
        guard ["primitive", "group", "clone", "bundle"].contains(resource.name), let id = resource.id else { return [] }
        let meta = reader.values(of: resource, in: "meta_attributes")
        if resource.name == "primitive" {
            primitives.insert(id)
            if isCloned { clonedPrimitives.insert(id) }
            if let template = resource["template"] { enclose([id], in: template) }
            if let guest = meta["remote-node"] { orderGuest(guest, after: id) }
            return [id]
        }
        collections.insert(id)
        let members = resource.children.filter { $0.name == "primitive" || $0.name == "group" }
        let inside = members.flatMap { read($0, isCloned: isCloned || resource.name != "group", reader, defaults) }
        enclose(members.compactMap(\.id), in: id)
        func isSet(_ name: String) -> Bool { TextValue.isTrue(meta[name] ?? defaults[name]) }
        switch resource.name {
        case "group":
            if TextValue.boolean(meta["ordered"]) != false { chain(inside, scope: isCloned ? .sameNode : .anyNode) }
        case "clone":
            clones.insert(id)
            if isSet("interleave") { interleaved.insert(id) }
            if isSet("promotable") || isSet("ordered") || isSet("notify") {
                for primitive in inside { concertedClones[primitive] = id }
            }
        default:
            for primitive in inside { concertedClones[primitive] = id }
            for part in inside + [id] { bundles[part] = id }
            for change in Change.allCases {
                let parts = Step(resource: id, change: change)
                add(from: .begin(parts), Edge(target: .step(parts)))
                add(from: .step(parts), Edge(target: .end(parts)))
            }
        }
        return inside
    }

    private mutating func orderGuest(_ guest: String, after machine: String) {
        order((machine, .start), before: (guest, .start), isMandatory: true)
        order((guest, .stop), before: (machine, .stop), isMandatory: true)
    }

    private mutating func enclose(_ members: [String], in collection: String) {
        collections.insert(collection)
        for change in Change.allCases {
            let whole = Step(resource: collection, change: change)
            for member in members {
                add(from: .begin(whole), Edge(target: beginning(of: (member, change))))
                add(from: ending(of: (member, change)), Edge(target: .end(whole)))
            }
        }
    }

    /// Orders each member of a group after all those before it, even if one in between has nothing to do.
    private mutating func chain(_ members: [String], scope: Scope) {
        for change in Change.allCases {
            let steps = (change.isRising ? members : members.reversed()).map { Step(resource: $0, change: change) }
            for (first, then) in zip(steps, steps.dropFirst()) {
                add(from: .step(first), Edge(target: .onward(then), scope: scope))
                add(from: .onward(first), Edge(target: .onward(then)))
                add(from: .onward(then), Edge(target: .step(then)))
            }
        }
    }

    // MARK: - Constraints

    /// One side of an ordering. The resource may be a collection.
    private typealias Side = (resource: String, change: Change)

    private mutating func readOrdering(_ constraint: XMLElement) {
        let sets = constraint.children("resource_set")
        func change(_ name: String?) -> Change? { Change(rawValue: name ?? "start") }
        var pairs: [(first: Side, then: Side, element: XMLElement)] = []
        if let first = constraint["first"], let then = constraint["then"],
            let firstChange = change(constraint["first-action"]),
            let thenChange = change(constraint["then-action"] ?? constraint["first-action"])
        {
            pairs.append(((first, firstChange), (then, thenChange), constraint))
        }
        var sides = pairs.flatMap { [$0.first, $0.then] }
        var previous: Side?
        for set in sets {
            guard let id = set.id, let change = change(set["action"]) else { continue }
            let members = set.children.compactMap(\.id)
            enclose(members, in: id)
            if set["kind"] == "Serialize" {
                serialize([(id, change)], as: id + " in turn")
            } else if TextValue.boolean(set["sequential"]) != false {
                pairs += zip(members, members.dropFirst()).map { (($0, change), ($1, change), set) }
            }
            if let previous { pairs.append((previous, (id, change), constraint)) }
            previous = (id, change)
            sides.append((id, change))
        }
        if constraint["kind"] == "Serialize" { return serialize(sides, as: constraint.id ?? "") }
        for (first, then, element) in pairs {
            let kind = element["kind"] ?? constraint["kind"]
            let isMandatory = kind.map { $0 != "Optional" } ?? (constraint["score"] != "0")
            let isInterleaved =
                clones.contains(first.resource) && clones.contains(then.resource)
                && interleaved.contains(then.change.isRising ? then.resource : first.resource)
            let scope: Scope = isInterleaved ? .sameNode : .anyNode
            order(first, before: then, isMandatory: isMandatory, scope: scope)
            guard TextValue.boolean(element["symmetrical"] ?? constraint["symmetrical"]) != false else { continue }
            order(
                (then.resource, then.change.inverse), before: (first.resource, first.change.inverse),
                isMandatory: isMandatory, scope: scope)
        }
    }

    /// Makes each of several changes follow any other that is under way.
    private mutating func serialize(_ sides: [Side], as name: String) {
        let turn = Vertex.end(Step(resource: name, change: .start))
        for side in sides {
            add(from: ending(of: side), Edge(target: turn, isMandatory: false))
            add(from: turn, Edge(target: beginning(of: side)))
        }
    }

    /// Of resources that must be apart, one leaves a node before another arrives.
    private mutating func readColocation(_ constraint: XMLElement) {
        func separates(_ element: XMLElement) -> Bool { Score(parsing: element["score"]) == .minusInfinity }
        let sets = constraint.children("resource_set")
        guard separates(constraint) || sets.contains(where: separates) else { return }
        func parties(_ id: String?, _ role: String?) -> [Side] {
            id.map { [($0, role == "Promoted" ? .promote : .start)] } ?? []
        }
        let arrivals =
            parties(constraint["rsc"], constraint["rsc-role"])
            + parties(constraint["with-rsc"], constraint["with-rsc-role"])
            + sets.flatMap { set in set.children.flatMap { parties($0.id, set["role"]) } }
        let vacated = Vertex.end(Step(resource: constraint.id ?? "", change: .stop))
        for arrival in arrivals {
            let departure = ending(of: (arrival.resource, arrival.change.inverse))
            add(from: departure, Edge(target: vacated, scope: .sameNode))
            add(from: vacated, Edge(target: beginning(of: arrival)))
        }
    }

    private mutating func order(_ first: Side, before then: Side, isMandatory: Bool, scope: Scope = .anyNode) {
        add(from: ending(of: first), Edge(target: beginning(of: then), isMandatory: isMandatory, scope: scope))
    }

    private func beginning(of side: Side) -> Vertex {
        let step = Step(resource: side.resource, change: side.change)
        return collections.contains(side.resource) ? .begin(step) : .step(step)
    }

    private func ending(of side: Side) -> Vertex {
        let step = Step(resource: side.resource, change: side.change)
        return collections.contains(side.resource) ? .end(step) : .step(step)
    }

    private mutating func add(from source: Vertex, _ edge: Edge) { edges[source, default: []].append(edge) }
}
