internal import Basics

/// Adds up how long this node takes to run the steps of a fencing test. The operation as a whole takes longer, because
/// the result is delivered only once the ring has given up on the target.
struct TestStopwatch: Sendable {
    private var request: FencingRequest.ID?
    private var total = Duration.zero
    private var running: (step: FencingStep.ID, since: Instant)?

    mutating func began(_ step: FencingStep.ID, at now: Instant) {
        if step.request != request { (request, total) = (step.request, .zero) }
        running = (step, now)
    }

    /// Stops the time if the running step is among those whose results the effects report.
    mutating func observe(_ effects: [Fencer.Effect], at now: Instant) {
        guard let (step, since) = running else { return }
        for case .reportStep(step, _) in effects { (total, running) = (total + (now - since), nil) }
    }

    func time(of requests: [FencingRequest.ID]) -> Duration? { request.map(requests.contains) == true ? total : nil }
}
