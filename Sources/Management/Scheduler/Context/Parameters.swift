import Basics
import CIBReading
import XMLTree

extension SchedulerContext {
    /// Calls `body` with an evaluator, and notes when the rules that it has evaluated will change.
    mutating func withEvaluator(_ body: (inout RuleEvaluator) -> Void) {
        var evaluator = RuleEvaluator(clock: state.clock, references: state.references)
        body(&evaluator)
        if let change = evaluator.nextChange { shared.recheck(at: change) }
    }

    /// See `RuleEvaluator.collectPairs`.
    mutating func collectPairs(
        _ element: XMLElement?, _ kind: String, _ context: RuleContext = RuleContext(),
        into values: inout [String: String]
    ) {
        guard element?.child(kind) != nil else { return }
        withEvaluator { $0.collectPairs(element, kind, context, into: &values) }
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
