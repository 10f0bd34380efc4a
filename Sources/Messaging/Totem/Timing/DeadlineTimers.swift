internal import ClusterTypes

/// The ring protocol's timers. Their deadlines move with every token, so they are tracked here and the driver's timers
/// are rarely touched.
///
/// Postponing a deadline does not change the driver's timer. When that timer fires early, it is armed again for the
/// remaining time. As a result, neither a rotating token nor clearing a deadline produces a timer effect.
struct DeadlineTimers: Sendable, Equatable {
    private var deadlines: [Instant?]
    private var armed: [Instant?]

    init() {
        deadlines = Array(repeating: nil, count: RingTimer.allCases.count)
        armed = deadlines
    }

    func isSet(_ timer: RingTimer) -> Bool { deadlines[Int(timer.rawValue)] != nil }

    mutating func set(
        _ timer: RingTimer, at deadline: Instant, now: Instant, into effects: inout [RingProtocol.Effect]
    ) {
        let index = Int(timer.rawValue)
        deadlines[index] = deadline
        if let armedFor = armed[index], armedFor <= deadline { return }
        arm(timer, for: deadline, now: now, into: &effects)
    }

    mutating func clear(_ timer: RingTimer) { deadlines[Int(timer.rawValue)] = nil }

    /// Handles a fired timer. If its deadline has passed, clears it and returns how late it is; otherwise returns
    /// `nil`.
    mutating func expire(_ timer: RingTimer, now: Instant, into effects: inout [RingProtocol.Effect]) -> Duration? {
        let index = Int(timer.rawValue)
        armed[index] = nil
        guard let deadline = deadlines[index] else { return nil }
        if now < deadline {
            arm(timer, for: deadline, now: now, into: &effects)
            return nil
        }
        deadlines[index] = nil
        return now - deadline
    }

    /// Clears all deadlines and cancels the armed timers.
    mutating func cancelAll(into effects: inout [RingProtocol.Effect]) {
        for timer in RingTimer.allCases {
            if armed[Int(timer.rawValue)] != nil { effects.append(.cancel(timer)) }
        }
        self = DeadlineTimers()
    }

    private mutating func arm(
        _ timer: RingTimer, for deadline: Instant, now: Instant, into effects: inout [RingProtocol.Effect]
    ) {
        armed[Int(timer.rawValue)] = deadline
        effects.append(.arm(timer, after: max(.zero, deadline - now)))
    }
}
