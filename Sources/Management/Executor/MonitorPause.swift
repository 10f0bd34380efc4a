internal import Agents
internal import Basics

extension OperationRequest {
    /// Returns the time until a recurring operation that ends at `now` runs again. It is never more than the interval.
    ///
    /// Most of the cost of a monitor that starts no agent is that of waking threads and systemd. Such monitors therefore
    /// run on whole seconds, and so together, unless that would shorten the interval by more than a fifth.
    func pause(from now: Instant) -> Duration {
        guard agent.standard == .systemd || agent == .virtualIP, interval >= .seconds(5) else { return interval }
        return interval - .nanoseconds(max(0, (now + interval).nanoseconds % 1_000_000_000))
    }
}
