internal import Basics
internal import XMLTree

/// Adds up the location constraints of one primitive. Other influences on placement, such as failures, are ignored.
private struct LocationScores {
    let reader: ConfigurationReader
    let primitive: ConfiguredPrimitive
    /// The attributes of each node, by its name.
    let nodes: [(name: String, attributes: [String: String])]
    /// The primitive followed by its ancestors.
    let lineage: [XMLElement]
    var scores: [String: Score] = [:]

    mutating func add(_ constraint: XMLElement, tags: [XMLElement]) {
        let sets = constraint.children("resource_set").map(reader.references.resolve)
        for set in sets {
            for reference in set.children("resource_ref") {
                guard let level = level(named: reference.id, tags) else { continue }
                add(constraint, at: level, role: set["role"], score: set["score"])
            }
        }
        guard sets.isEmpty else { return }
        if let level = level(named: constraint["rsc"], tags) { add(constraint, at: level) }
        let top = lineage.count - 1
        if let captures = constraint["rsc-pattern"].flatMap(ResourcePattern.init)?.captures(in: lineage[top].id ?? "") {
            add(constraint, at: top, captures: captures)
        }
    }

    /// Returns the index in `lineage` of the resource that an ID refers to, directly or as a template or tag.
    private func level(named id: String?, _ tags: [XMLElement]) -> Int? {
        guard let id else { return nil }
        let ids = [id] + (tags.first { $0.id == id }?.children("obj_ref").compactMap(\.id) ?? [])
        return lineage.firstIndex { ids.contains($0.id ?? "") } ?? (ids.contains(primitive.template ?? "") ? 0 : nil)
    }

    private mutating func add(
        _ constraint: XMLElement, at level: Int, role: String? = nil, score: String? = nil, captures: [String] = []
    ) {
        // A constraint for the promoted role does not ban the resource itself.
        func applies(to role: String?) -> Bool {
            ["started", "stopped", "unpromoted", "slave"].contains(role?.lowercased() ?? "started")
        }
        if let name = constraint["node"], let text = score ?? constraint["score"] {
            guard applies(to: role ?? constraint["role"]), let value = TextValue.score(text),
                let node = nodes.first(where: { NodeName(name).matches($0.name) })
            else { return }
            scores[node.name, default: .zero] += value
        } else if let rule = constraint.child("rule").map(reader.references.resolve), applies(to: rule["role"]) {
            let subject = Array(lineage[level...])
            var (evaluator, context) = (reader.evaluator, RuleContext())
            context.meta = reader.meta(of: subject[0], ancestors: Array(subject.dropFirst()))
            context.captures = captures
            for (name, attributes) in nodes {
                context.nodeAttributes = attributes
                context.parameters = Dictionary(
                    uniqueKeysWithValues: reader.parameters(of: subject, attributes).map { ($0.name, $0.value) })
                let text = rule["score-attribute"].map { attributes[expandCaptures($0, captures)] } ?? rule["score"]
                guard let value = TextValue.score(text), evaluator.passes(rule, context) else { continue }
                scores[name, default: .zero] += value
            }
        }
    }
}

extension ConfigurationReader {
    /// Returns the configured nodes that location constraints ban a primitive from: those with a negative total score
    /// and, in an asymmetric cluster, those with no score.
    ///
    /// - Parameter candidates: The nodes to consider instead of those in the `nodes` section.
    package func bannedNodes(of primitive: ConfiguredPrimitive, among candidates: [String]? = nil) -> [String] {
        let names = candidates ?? nodes.compactMap { $0["uname"] }
        let constraints = configuration.child("constraints")?.children("rsc_location") ?? []
        let hasRules = constraints.contains { $0.child("rule") != nil }
        var locations = LocationScores(
            reader: self, primitive: primitive, nodes: names.map { ($0, hasRules ? attributes(ofNode: $0) : [:]) },
            lineage: [primitive.element] + primitive.ancestors)
        let tags = configuration.child("tags")?.children("tag") ?? []
        for constraint in constraints { locations.add(constraint, tags: tags) }
        let isSymmetric = TextValue.boolean(option("symmetric-cluster")) ?? true
        return names.filter { locations.scores[$0].map { $0 < .zero } ?? !isSymmetric }
    }
}
