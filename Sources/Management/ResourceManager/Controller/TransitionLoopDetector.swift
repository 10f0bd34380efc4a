import Agents
import Basics
import Executor
import TransitionGraph

/// Detects a transition loop and computes an exponential backoff for the next scheduler run.
///
/// In a loop, the scheduler plans the same actions repeatedly without a configuration change, membership change or new
/// failure. Either the actions do not have the effect that the scheduler expects, or an action such as a start keeps
/// failing. A resource that starts and then fails is handled by `RestartBackoff` instead.
///
/// - Deviation: Pacemaker continues at full speed.
struct TransitionLoopDetector: Sendable {
    /// How many times in a row the scheduler must repeat a recent transition before the backoff begins. Fewer
    /// repetitions may be a coincidence.
    private static let repeatThreshold = 4
    /// The maximum length, in transitions, of a repeating cycle that is recognized as a loop. For example, A, B, A, B
    /// is a cycle of length 2.
    private static let longestCycle = 4
    private static let maxBackoff = Duration.seconds(60)
    /// The maximum backoff between scheduler runs if a transition loop involves failed operations. It is shorter than
    /// the usual maximum, because a failing resource may recover at any time.
    private static let maxBackoffAfterFailures = Duration.seconds(8)
    private static let rememberedFailures = 16

    /// An unexpected result of an operation on a node.
    struct Failure: Sendable, Equatable {
        var operation: OperationKey
        var node: NodeID
        var code: ResultCode
    }

    /// The fingerprints of the most recent transitions.
    private var recent: [UInt64] = []
    /// The number of consecutive transitions that repeated a recent one.
    private(set) var count = 0
    /// The most recent distinct failures.
    private var failures: [Failure] = []
    private var lastPlan = Instant.origin

    /// Records a new transition, and returns how long the next scheduler run must wait.
    mutating func note(_ graph: TransitionGraph, at now: Instant) -> Duration {
        // A resource that fails once an hour is not in a loop.
        if now - lastPlan > Self.maxBackoff * 2 { forget() }
        lastPlan = now
        guard let fingerprint = Self.fingerprint(of: graph) else {
            // An empty transition between two failures does not end the loop.
            if failures.isEmpty { forget() }
            return .zero
        }
        count = recent.contains(fingerprint) ? count + 1 : 0
        recent = recent.suffix(Self.longestCycle - 1) + [fingerprint]
        guard count >= Self.repeatThreshold else { return .zero }
        let longest = failures.isEmpty ? Self.maxBackoff : Self.maxBackoffAfterFailures
        return min(.seconds(1 << min(count - Self.repeatThreshold, 6)), longest)
    }

    /// Records a failed operation. Returns `true` if the same failure has not occurred recently. Such a new failure
    /// resets the loop detection, because it justifies planning the same actions again.
    mutating func note(_ failure: Failure) -> Bool {
        if failures.contains(failure) { return false }
        failures = failures.suffix(Self.rememberedFailures - 1) + [failure]
        (recent, count) = ([], 0)
        return true
    }

    /// Resets the loop detection, after an event that is a valid reason to plan the same actions again.
    mutating func forget() { self = TransitionLoopDetector() }

    /// Returns a hash of the graph's operations and their nodes; `nil` if the graph has only pseudo-actions.
    private static func fingerprint(of graph: TransitionGraph) -> UInt64? {
        let actions = graph.actions.filter { $0.kind != .pseudo }
        guard !actions.isEmpty else { return nil }
        var digest = FNV1a()
        for text in actions.flatMap({ [$0.operationKey, $0.node] }) {
            digest.add((text ?? "").utf8)
            digest.add(UInt8(0xFF))  // A separator that cannot occur in UTF-8.
        }
        return digest.value
    }
}
