/// A limit on the work that one request may cause, counted in steps.
///
/// A step is about as much work as looking at one element. Steps do not depend on a clock, so every node counts the same.
package struct WorkBudget: Sendable {
    /// A budget that never runs out, for work that no client requested.
    package static let unlimited = WorkBudget(steps: .max)

    private let limit: Int
    private var used = 0

    package init(steps: Int) { limit = steps }

    /// Charges steps to the budget.
    ///
    /// - Throws: `XMLFailure` `.limitExceeded` if the total would exceed the limit.
    package mutating func spend(_ steps: Int) throws(XMLFailure) {
        guard steps <= limit - used else {
            throw XMLFailure(
                .limitExceeded,
                "the request exceeds the work limit of \(limit) steps: use fewer edits or simpler XPath expressions")
        }
        used += steps
    }

    /// Runs `body` with a smaller budget of its own: `steps`, or the remainder of this budget if that is less. The
    /// steps that `body` uses are then charged to this budget.
    mutating func lend<Result>(
        atMost steps: Int, _ body: (inout WorkBudget) throws(XMLFailure) -> Result
    ) throws(XMLFailure) -> Result {
        guard steps < limit - used else { return try body(&self) }
        var part = WorkBudget(steps: steps)
        defer { used += part.used }
        return try body(&part)
    }
}
