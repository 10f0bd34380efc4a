import ClusterTypes
import XMLTree

extension SchedulerContext {
    /// Returns whether `element` has an attribute set that contains a rule. `name` is the kind of set to check, such as
    /// `instance_attributes`.
    func usesRules(_ element: XMLElement, in name: String) -> Bool {
        element.children.contains { $0.name == name && state.references.resolve($0).child("rule") != nil }
    }

    /// Adds the name/value pairs from the attribute sets of `element` to `values`. Sets are read in order of descending
    /// score, and a name that already has a value keeps it.
    ///
    /// - Parameters:
    ///   - name: The kind of set to read, such as `meta_attributes`.
    ///   - first: The ID of a set to read before all others, regardless of its score.
    mutating func collectPairs(
        _ element: XMLElement?, _ name: String, first: String? = nil, _ context: RuleContext = RuleContext(),
        into values: inout [String: String]
    ) {
        guard let element else { return }
        // Among sets with equal scores, the last one takes precedence.
        var blocks = Array(element.children(name).reversed())
        guard !blocks.isEmpty else { return }
        for index in blocks.indices { blocks[index] = state.references.resolve(blocks[index]) }
        if blocks.count > 1 {
            blocks = blocks.mergeSorted { left, right in
                if let first {
                    if left.id == first { return -1 }
                    if right.id == first { return 1 }
                }
                let (a, b) = (TextValue.score(left["score"]) ?? .zero, TextValue.score(right["score"]) ?? .zero)
                return a > b ? -1 : a < b ? 1 : 0
            }
        }
        for block in blocks {
            if let rule = block.child("rule") {
                var evaluator = RuleEvaluator(clock: state.clock, references: state.references)
                let passed = evaluator.passes(rule, context)
                if let change = evaluator.nextChange { shared.recheck(at: change) }
                if !passed { continue }
            }
            let pairs = block.children.first.flatMap { $0.name == "attributes" ? $0 : nil } ?? block
            for child in pairs.children where child.name == "nvpair" {
                let pair = state.references.resolve(child)
                guard let name = pair["name"], let value = pair["value"] else { continue }
                if value.lowercased() == "#default" {
                    values[name] = nil
                } else if values[name] == nil {
                    values[name] = value
                }
            }
        }
    }

    /// Returns a resource's agent parameters on a node. Its own parameters take precedence over its ancestors'.
    mutating func parameters(of index: ResourceIndex, on node: NodeIndex?) -> [String: String] {
        let key = SharedPhaseState.ParameterKey(
            resource: index, node: state.resources[index].flags.contains(.ruleBasedParameters) ? node : nil)
        if let known = shared.parameters[key] { return known }
        var context = RuleContext()
        if let node { context.nodeAttributes = state.nodes[node].attributes }
        var values: [String: String] = [:]
        var current: ResourceIndex? = index
        while let resource = current {
            collectPairs(state.resources[resource].element, "instance_attributes", context, into: &values)
            current = state.resources[resource].parent
        }
        shared.parameters[key] = values
        return values
    }
}
