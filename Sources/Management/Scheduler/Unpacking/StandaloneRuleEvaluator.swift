package import ClusterTypes
package import XMLTree

/// Evaluates rules at a fixed time, for callers that do not need a full scheduler run.
package struct StandaloneRuleEvaluator {
    private let clock: CivilClock
    private let references: References

    /// Creates an evaluator for the time given by `clock`.
    ///
    /// - Parameter configuration: The element that contains the rules, used to resolve `id-ref` references.
    package init(_ configuration: XMLElement, clock: CivilClock) {
        self.clock = clock
        references = References(configuration)
    }

    /// Returns whether a rule is satisfied.
    ///
    /// - Parameter nodeAttributes: The node's attributes, including built-in ones such as `#uname`, or `nil` if no node
    ///   is involved.
    package func passes(_ rule: XMLElement, nodeAttributes: [String: String]? = nil) -> Bool {
        var evaluator = RuleEvaluator(clock: clock, references: references)
        var context = RuleContext()
        context.nodeAttributes = nodeAttributes
        return evaluator.passes(rule, context)
    }
}
