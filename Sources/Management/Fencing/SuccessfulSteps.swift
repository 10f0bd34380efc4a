/// The steps of pending operations that have succeeded on this node.
///
/// Evidence that the target is off replaces an operation's open step with a new one. The old step may succeed at that
/// very moment, and its result is then ignored. This record keeps the device from being run a second time.
struct SuccessfulSteps: Sendable {
    private var steps: [(step: FencingStep, success: FencingStep.Result?)] = []

    mutating func began(_ step: FencingStep) { steps.append((step, nil)) }

    /// Notes the successes that the effects report, and forgets the steps of operations that have ended.
    mutating func observe(_ effects: [Fencer.Effect], pending operations: [FencingOperation]) {
        steps.removeAll { entry in !operations.contains { $0.request.id == entry.step.id.request } }
        for case .reportStep(let id, let result) in effects where result == .succeeded || result == .poweredOff {
            for index in steps.indices where steps[index].step.id == id { steps[index].success = result }
        }
    }

    /// Returns the result of an earlier step of the same operation that has already done what `step` asks for.
    func result(replacedBy step: FencingStep) -> FencingStep.Result? {
        steps.first {
            $0.success != nil && $0.step.id.request == step.id.request && $0.step.device == step.device
                && $0.step.action == step.action
        }?.success
    }
}
