internal import Basics

/// Decides when to suspect the member that this node passes the token to.
///
/// If the token is overdue, the successor is probed. It becomes suspected after several probes without an answer. What
/// counts as overdue follows the measured rotation time and its jitter, so that slow networks cause no suspicion.
///
/// - Source: Leners et al., "Detecting failures in distributed systems with the Falcon spy network", SOSP 2011. The
///   rotation time is estimated like TCP's round-trip time (RFC 6298).
struct SuccessorMonitor: Sendable {
    /// The shortest delay after which the token counts as overdue. It allows for ordinary scheduling delays.
    private static let minimumAllowance: Duration = .milliseconds(20)
    private static let probesBeforeSuspicion = 3

    // In nanoseconds, because arithmetic on a Duration is too slow to repeat for every token.
    private var smoothedRotation: Int64 = 0
    private var rotationDeviation: Int64 = 0
    /// When the token would have returned if it took no time to rotate; `nil` once it has returned.
    private var expectedAt: Instant?
    /// The last time that the successor is assumed to have been running.
    private var aliveAt = Instant.origin
    private var unansweredProbes = 0
    private var lastNumber: UInt64 = 0
    /// The member that is being probed or suspected, if any.
    private(set) var probed: NodeID?
    private(set) var suspicion: Suspicion?
    /// A silence that has just ended. It was a pause only if the token of that ring returns; otherwise the node may
    /// have rebooted.
    var endedSilence: (pause: NodePause, ring: RingID)?

    /// Records that this node has passed the token on, and returns when the token will be overdue.
    ///
    /// - Parameters:
    ///   - hold: How long the representative is expected to hold the token.
    ///   - limit: The maximum allowance for the rotation time and its jitter.
    mutating func tokenPassed(hold: Duration, limit: Duration, at now: Instant) -> Instant {
        aliveAt = now + hold
        expectedAt = aliveAt
        return aliveAt + allowance(limit)
    }

    /// Updates the estimate of the rotation time. A sample counts as at most `limit`, so one pause does not distort it.
    mutating func tokenReturned(limit: Duration, at now: Instant) {
        // If the token is early, the hold was cut short and the rotation time is unknown.
        guard let expected = expectedAt.take(), expected <= now else { return }
        let error = min(now.nanoseconds - expected.nanoseconds, limit.nanoseconds) - smoothedRotation
        smoothedRotation += error / 8
        rotationDeviation += (abs(error) - rotationDeviation) / 4
    }

    /// Records a probe of the successor, and returns the time until the next probe. `suspicion` is set once enough
    /// earlier probes have gone unanswered.
    mutating func probe(_ successor: NodeID, limit: Duration) -> Duration {
        probed = successor
        unansweredProbes += 1
        guard unansweredProbes > Self.probesBeforeSuspicion else { return allowance(limit) / 2 }
        if suspicion == nil {
            lastNumber += 1
            suspicion = Suspicion(successor, number: lastNumber)
        }
        return limit / 2
    }

    /// Ends the probing and any suspicion. Returns how long the successor was silent.
    @discardableResult mutating func reset(at now: Instant) -> Duration {
        defer { aliveAt = now }
        (probed, suspicion, unansweredProbes) = (nil, nil, 0)
        return now - aliveAt
    }

    private func allowance(_ limit: Duration) -> Duration {
        let measured = smoothedRotation + 4 * rotationDeviation
        return .nanoseconds(min(max(measured, Self.minimumAllowance.nanoseconds), limit.nanoseconds))
    }
}
