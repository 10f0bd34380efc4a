internal import Basics

/// Decides whether a link is good enough to carry data alone: it answers promptly, loses few packets, and has not failed
/// recently.
///
/// A healthy link is pinged rarely. After a missed answer, it is pinged often until its condition is clear.
struct LinkQuality {
    /// The minimum time between two pings that are padded to the path MTU.
    private static let paddingInterval: Duration = .seconds(1)

    private var pings: PingTracker
    private var loss = LossEstimate()
    private var holdDown = HoldDown()
    /// The time of the next ping ahead of the regular ones, if one is planned.
    private var extraPing: Instant?
    /// When the first of the answers that are now missing was missed.
    private var firstMissAt: Instant?
    /// When the peer first answered on another route since `firstMissAt`.
    private var otherRouteAnsweredAt: Instant?
    private var lastPacketAt: Instant?
    private var lastPingAt = Instant.origin
    private var lastPaddedAt: Instant?
    private var isPaddedPingAwaited = false
    /// When the most recent ping that has been answered was sent.
    private(set) var answeredPingSentAt = Instant.origin

    /// - Parameter shortestWait: the minimum time to wait for an answer.
    init(shortestWait: Duration) { pings = PingTracker(shortestWait: shortestWait) }

    var isSilent: Bool { pings.isSilent }
    var isLossy: Bool { loss.isLossy }
    var hasRecentLoss: Bool { loss.isUnsettled }
    var isGood: Bool { !isSilent && !isLossy && holdDown.end == nil }
    var roundTrip: Duration { pings.roundTrip }
    /// How long to wait for an answer to any probe.
    var wait: Duration { pings.backoff }

    /// The time at which ``advance(now:)`` must be called, if there is one.
    var deadline: Instant? { earliest(earliest(pings.deadline, extraPing), holdDown.end) }

    /// What the caller must do after ``advance(now:)``.
    struct Demands {
        var ping = false
        /// An answer was missed just now. The peer's other links show whether the peer or this link is at fault.
        var pingOtherLinks = false
        /// A padded ping was not answered, so the path MTU may have shrunk.
        var verifyMTU = false
    }

    mutating func advance(now: Instant) -> Demands {
        holdDown.advance(now: now)
        let isMissed = pings.advance(now: now)
        if isMissed { firstMissAt = firstMissAt ?? now }
        let isPaddedPingLost = isPaddedPingAwaited && (isMissed || pings.deadline == nil)
        if isPaddedPingLost { isPaddedPingAwaited = false }
        return Demands(
            ping: isMissed || extraPing.map { $0 <= now } ?? false,
            pingOtherLinks: isMissed && pings.misses <= PingTracker.silenceLimit, verifyMTU: isPaddedPingLost)
    }

    /// Plans a ping for `time`, unless one is due sooner or its answer is already awaited.
    mutating func check(at time: Instant) { if pings.deadline == nil { extraPing = earliest(extraPing, time) } }

    /// Records a ping, and returns whether to pad it to the path MTU. That reveals a path that silently drops large
    /// packets, without any additional packet.
    mutating func pinged(at now: Instant, mayPad: Bool) -> Bool {
        let isRoutine = pings.deadline == nil && pings.misses == 0
        let pads = mayPad && isRoutine && lastPaddedAt.map { now - $0 >= Self.paddingInterval } ?? true
        if pads { lastPaddedAt = now }
        isPaddedPingAwaited = isPaddedPingAwaited || pads
        (extraPing, lastPingAt) = (nil, now)
        pings.pinged(at: now)
        return pads
    }

    /// Records a packet other than a pong. On a silent link, it may mean that the link has been repaired.
    mutating func packetArrived(now: Instant) {
        lastPacketAt = now
        guard isSilent else { return }
        extraPing = earliest(extraPing, max(now, lastPingAt + pings.wait * 4))
    }

    mutating func otherRouteAnswered(now: Instant) {
        if firstMissAt != nil { otherRouteAnsweredAt = otherRouteAnsweredAt ?? now }
    }

    /// Records a pong. `arrivals` is the count that ``LossEstimate`` needs.
    mutating func answered(pingSentAt moment: Instant, arrivals: UInt8, now: Instant) {
        let (wasSilent, wasLossy) = (isSilent, isLossy)
        guard let lost = pings.answered(pingSentAt: moment, now: now) else { return loss.recordOvertakenPong() }
        loss.record(lost: lost, arrivals: arrivals)
        // A peer that has paused answers every ping in the end, and on all routes at once.
        let wasOvertaken = otherRouteAnsweredAt.map { now - $0 > pings.wait } ?? false
        let hasFailed = wasSilent && (lost >= PingTracker.silenceLimit || wasOvertaken)
        if !isLossy, hasFailed || wasLossy { holdDown.recovered(now: now) }
        if loss.isUnsettled || holdDown.end != nil { check(at: now + pings.wait * 4) }
        if moment == lastPaddedAt { isPaddedPingAwaited = false }
        (firstMissAt, otherRouteAnsweredAt, answeredPingSentAt) = (nil, nil, moment)
    }

    /// Adds the measurements to a reading. `memory` is how long a packet shows that the peer can still be heard.
    func describe(_ reading: inout LinkReading, memory: Duration, now: Instant) {
        if isSilent, let firstMissAt {
            reading.hearsPeer = lastPacketAt.map { $0 > firstMissAt + pings.wait && now - $0 < memory } ?? false
        }
        reading.isLossy = isLossy
        reading.lossPercent = loss.outboundPercent
        reading.roundTrip = roundTrip
        reading.recentFailures = holdDown.recentFailures(now: now)
    }
}

/// Returns the earlier of two optional times.
func earliest(_ one: Instant?, _ other: Instant?) -> Instant? {
    guard let one, let other else { return one ?? other }
    return min(one, other)
}
