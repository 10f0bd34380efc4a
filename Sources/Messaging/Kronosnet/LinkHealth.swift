internal import Basics

/// Decides from pings and pongs whether a link is up.
///
/// - Source: threads_heartbeat.c and threads_rx.c of kronosnet 1.25.
/// - Deviation: unlike libknet, this type
///   - sends pings when they are due, not on a 200 ms tick;
///   - does not count time during which this node was paused as the peer's silence;
///   - pings immediately after an ICMP error;
///   - sends the pings that bring a link up without pauses, if no other link works;
///   - gives a new link a longer timeout only while no other link works;
///   - keeps a link up without pongs for up to `lossyPingTimeout` (if set), as long as other traffic arrives.
struct LinkHealth: Equatable {
    /// A link that is new or has just failed gets a longer ping timeout at first. This is the initial multiplier. It
    /// decreases by one each second until it reaches 1.
    static let initialTimeoutFactor = 10
    /// The threshold for detecting that the local node was paused. If the ping timer fires later than scheduled by more
    /// than this, the delay counts as a local pause rather than as the peer's silence.
    static let localPause: Duration = .milliseconds(100)

    private(set) var isConnected = false
    /// When the link last came up; `nil` while it is down.
    private(set) var connectedSince: Instant?
    /// Whether another link to the same node is working. If so, this link's timeout is not extended, so that the other
    /// link can take over quickly.
    var hasBackupLink = false
    /// The average round-trip time of recent pings.
    private(set) var latency: Duration = .zero
    private(set) var samples: UInt32 = 0
    private(set) var pingDue: Instant
    /// The time from which relaxed pings are counted, so that all links are pinged in the same wakeup.
    private let epoch: Instant
    private var initialTimeoutSince: Instant
    private var lastPong: Instant?
    /// When a packet other than a pong last arrived on this link.
    private(set) var lastPacket: Instant?
    /// The number of consecutive pongs since the link failed.
    private var answers = 0
    /// The deadline for a pong after an ICMP error. Such errors can be forged, so the link goes down only if a ping is
    /// not answered by this time. It is `nil` if no error is being verified.
    private var pongDeadline: Instant?
    /// The number of extra pings that may still be sent ahead of schedule. They speed up cluster startup and the end
    /// of a network outage, which would otherwise take three ping intervals. Until the link comes up, an extra ping is
    /// sent as soon as a packet arrives from the peer, and after each pong.
    private var eagerPings = Self.eagerPingLimit
    private static let eagerPingLimit = 10
    private var isEager = false

    enum Change: Equatable { case cameUp, wentDown }

    init(now: Instant) {
        pingDue = now
        epoch = now
        initialTimeoutSince = now
    }

    /// Returns how long the link may be silent before it is considered down.
    func timeout(_ parameters: LinkParameters, now: Instant) -> Duration {
        let seconds = (now - initialTimeoutSince).milliseconds / 1000
        let factor = hasBackupLink ? 1 : max(1, Int64(Self.initialTimeoutFactor) - seconds)
        // This runs for every link at every wakeup, and multiplying a Duration is slow.
        return .nanoseconds(parameters.effectiveTimeout.nanoseconds * factor + latency.nanoseconds * 2)
    }

    /// Returns how long the local node was paused (not running), based on how overdue the next ping is. A delay of up
    /// to 100 ms counts as zero.
    func localPause(now: Instant) -> Duration {
        let late = now - pingDue
        return late > Self.localPause ? late : .zero
    }

    /// Returns the time of the next ping or timeout.
    func deadline(_ parameters: LinkParameters, now: Instant) -> Instant {
        var deadline = isEager ? now : pingDue
        if let end = silenceEnd(parameters, now: now) { deadline = min(deadline, end) }
        if let pongDeadline { deadline = min(deadline, pongDeadline) }
        return deadline
    }

    /// Handles the timers that are due at `now`. In the result, `pings` is true if a ping must be sent, and `change` is
    /// `.wentDown` if the link has just timed out.
    mutating func advance(_ parameters: LinkParameters, now: Instant) -> (pings: Bool, change: Change?) {
        let late = localPause(now: now)
        if late > .zero {
            lastPong = lastPong.map { min(now, $0 + late) }
            lastPacket = lastPacket.map { min(now, $0 + late) }
            pongDeadline = pongDeadline.map { $0 + late }
        }
        let isDue = pingDue <= now
        if isDue {
            let interval = parameters.effectiveInterval
            let phase = parameters.relaxedInterval == nil ? 0 : (now - epoch).nanoseconds % max(1, interval.nanoseconds)
            pingDue = now + (interval - .nanoseconds(phase))
        }
        let pings = isDue || isEager
        isEager = false
        let isSilent = silenceEnd(parameters, now: now).map { $0 <= now } ?? false
        let isDead = pongDeadline.map { $0 <= now } ?? false
        return (pings, isSilent || isDead ? fail(now: now) : nil)
    }

    /// Returns the time at which the link goes down unless a pong arrives.
    ///
    /// A network that starts losing packets can drop several pings in a row before the loss is detected, so other
    /// traffic extends the deadline. A dead node sends nothing, so its link still goes down at most one timeout after
    /// its last packet.
    private func silenceEnd(_ parameters: LinkParameters, now: Instant) -> Instant? {
        guard let lastPong else { return nil }
        let timeout = timeout(parameters, now: now)
        let end = lastPong + timeout
        guard isConnected, let patient = parameters.lossyPingTimeout, let lastPacket else { return end }
        return max(end, min(lastPacket + timeout, lastPong + patient))
    }

    /// Records that a packet other than a pong arrived on this link.
    mutating func packetArrived(now: Instant) {
        lastPacket = now
        if answers == 0 { scheduleEagerPing() }
    }

    private mutating func scheduleEagerPing() {
        guard !isConnected, !isEager, eagerPings > 0 else { return }
        eagerPings -= 1
        isEager = true
    }

    mutating func fail(now: Instant) -> Change? {
        (lastPong, lastPacket, answers, pongDeadline, initialTimeoutSince) = (nil, nil, 0, nil, now)
        // A link that flaps must prove itself slowly, but only while another one can carry the traffic.
        if !hasBackupLink { eagerPings = Self.eagerPingLimit }
        guard isConnected else { return nil }
        isConnected = false
        connectedSince = nil
        return .wentDown
    }

    /// Records a pong with the given round-trip time. Returns `.cameUp` if this brings the link up, and otherwise
    /// `nil`.
    mutating func answered(after roundTrip: Duration, _ parameters: LinkParameters, now: Instant) -> Change? {
        lastPong = now
        pongDeadline = nil
        guard roundTrip <= parameters.effectiveTimeout else { return nil }
        samples = min(samples + 1, max(1, parameters.pingPrecision))
        latency = (latency * Double(samples - 1) + roundTrip) / Double(samples)
        guard !isConnected, latency < timeout(parameters, now: now) else { return nil }
        guard answers >= Int(parameters.pongCount) else {
            answers += 1
            scheduleEagerPing()
            return nil
        }
        isConnected = true
        eagerPings = 0
        connectedSince = now
        return .cameUp
    }

    /// Handles an ICMP error saying that the peer's port or host is unreachable. Such errors can be forged, so a ping
    /// verifies it.
    ///
    /// - Returns: whether to send a ping immediately.
    mutating func refused(now: Instant) -> Bool {
        guard isConnected, pongDeadline == nil else { return false }
        pongDeadline = now + max(.milliseconds(50), latency * 4)
        return true
    }

    /// Brings the next ping forward, as when the ping interval has become shorter.
    mutating func pingNoLater(than time: Instant) { pingDue = min(pingDue, time) }

    mutating func resetSamples() { samples = 0 }
}
