internal import Agents
internal import Basics
internal import CIBReading
internal import NodeSupport
internal import XMLTree

/// Finds the resources that would start on this node before another, and are not running here now. What they provide
/// is missing for a good reason.
struct Prerequisites {
    private let node: NodeView
    private let primitives: [String: ConfiguredPrimitive]
    /// For each primitive, those that a group or an order or colocation constraint puts directly before it.
    private var earlier: [String: [String]] = [:]
    /// Those of them that must be on the same node.
    private var beside: [String: [String]] = [:]

    init(_ node: NodeView, _ all: [ConfiguredPrimitive]) {
        self.node = node
        primitives = Dictionary(all.map { ($0.id, $0) }) { first, _ in first }
        var members: [String: [String]] = [:]
        for primitive in all {
            if let group = primitive.ancestors.first, group.name == "group", let last = members[group.id ?? ""]?.last {
                (earlier[primitive.id], beside[primitive.id]) = ([last], [last])
            }
            for id in [primitive.id] + primitive.ancestors.compactMap(\.id) + [primitive.element["template"] ?? ""] {
                members[id, default: []].append(primitive.id)
            }
        }
        for tag in node.reader.configuration.child("tags")?.children("tag") ?? [] {
            members[tag.id ?? ""] = tag.children.flatMap { members[$0.id ?? ""] ?? [] }
        }
        for constraint in node.reader.configuration.child("constraints")?.children ?? []
        where ["rsc_order", "rsc_colocation"].contains(constraint.name) && constraint["score"]?.hasPrefix("-") != true {
            // The direction of a set depends on its attributes, so all of its resources count for each other.
            let inSets = constraint.child("resource_set") == nil ? [] : constraint.constrainedResources
            let first = (inSets + [constraint["first"], constraint["with-rsc"]].compactMap(\.self))
                .flatMap { members[$0] ?? [] }
            for name in inSets + [constraint["then"], constraint["rsc"]].compactMap(\.self) {
                for id in members[name] ?? [] { earlier[id, default: []] += first }
            }
            if constraint["with-rsc"] != nil, Score(parsing: constraint["score"]) == .infinity,
                constraint["node-attribute"] == nil, [nil, "Started"].contains(constraint["rsc-role"])
            {
                for id in members[constraint["rsc"] ?? ""] ?? [] { beside[id, default: []] += first.prefix(1) }
            }
        }
    }

    /// Returns the absent prerequisites of a primitive, including indirect ones.
    func absent(for primitive: ConfiguredPrimitive) -> [ConfiguredPrimitive] {
        predecessors(of: primitive).filter { !node.active.contains($0.id) }
    }

    /// Returns all prerequisites of a primitive, including indirect ones.
    func predecessors(of primitive: ConfiguredPrimitive) -> [ConfiguredPrimitive] {
        reached(from: primitive, through: earlier).filter { $0.id != primitive.id }
    }

    /// Returns a primitive and those without which it cannot run on a node.
    func companions(of primitive: ConfiguredPrimitive) -> [ConfiguredPrimitive] {
        reached(from: primitive, through: beside)
    }

    private func reached(from primitive: ConfiguredPrimitive, through edges: [String: [String]])
        -> [ConfiguredPrimitive]
    {
        var (seen, pending): (Set, [String]) = ([primitive.id], [primitive.id])
        while let next = pending.popLast() { pending += (edges[next] ?? []).filter { seen.insert($0).inserted } }
        return seen.compactMap { primitives[$0] }
    }
}
