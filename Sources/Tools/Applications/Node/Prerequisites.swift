internal import Agents
internal import CIBReading
internal import ClusterSession
internal import ConfigurationLanguage
internal import XMLTree

/// Finds the resources that would start on this node before another, and are not running here now. What they provide
/// is missing for a good reason.
struct Prerequisites {
    private let node: NodeView
    private let primitives: [String: ConfiguredPrimitive]
    /// For each primitive, those that a group or an order or colocation constraint puts directly before it.
    private var earlier: [String: [String]] = [:]

    init(_ node: NodeView, _ all: [ConfiguredPrimitive]) {
        self.node = node
        primitives = Dictionary(all.map { ($0.id, $0) }) { first, _ in first }
        var members: [String: [String]] = [:]
        for primitive in all {
            if let group = primitive.ancestors.first, group.name == "group", let last = members[group.id ?? ""]?.last {
                earlier[primitive.id] = [last]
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
        }
    }

    /// Returns the absent prerequisites of a primitive, including indirect ones.
    func absent(for primitive: ConfiguredPrimitive) -> [ConfiguredPrimitive] {
        var (seen, pending): (Set, [String]) = ([primitive.id], [primitive.id])
        while let next = pending.popLast() { pending += (earlier[next] ?? []).filter { seen.insert($0).inserted } }
        return seen.subtracting(node.active).filter { $0 != primitive.id }.compactMap { primitives[$0] }
    }
}
