internal import Basics

/// Follows the pings on one route, and notices within a few round trips that it no longer answers.
///
/// This is much faster than ``LinkHealth``, and so is also triggered by a peer that pauses briefly. It may therefore
/// decide only where packets are sent, never whether a node is alive.
struct PingTracker {
    /// The number of consecutive missed answers after which the route counts as silent.
    static let silenceLimit = 3
    /// The number of missed answers after which pings are no longer repeated early. That takes about half a minute.
    private static let repeatLimit = 40
    private static let pingLimit = 32
    private static let longestWait: Duration = .seconds(1)

    private let shortestWait: Duration
    /// The send times of the unanswered pings, oldest first.
    private var unanswered: [Instant] = []
    /// When an answer counts as missed; `nil` if none is awaited.
    private(set) var deadline: Instant?
    /// The number of answers missed since the last one that arrived.
    private(set) var misses = 0
    private var lastSample: Duration?
    /// The shorter of the last two round-trip times, so that one pause does not distort it; zero before any answer.
    private(set) var roundTrip = Duration.zero
    /// How long an answer may take.
    private(set) var wait: Duration

    /// - Parameter shortestWait: the minimum time to wait for an answer.
    init(shortestWait: Duration) { (self.shortestWait, wait) = (shortestWait, shortestWait) }

    var isSilent: Bool { misses >= Self.silenceLimit }

    /// The time until the next ping is repeated. It doubles with every second missed answer.
    var backoff: Duration {
        misses < 3 ? wait : max(wait, min(wait * (1 << min((misses - 1) / 2, 6)), Self.longestWait))
    }

    mutating func pinged(at now: Instant) {
        if deadline == nil, misses < Self.repeatLimit { deadline = now + backoff }
        guard unanswered.last != now else { return }
        if unanswered.count == Self.pingLimit { unanswered.removeFirst() }
        unanswered.append(now)
    }

    /// Returns whether an answer has just been missed. The caller must then ping again.
    mutating func advance(now: Instant) -> Bool {
        guard let end = deadline, end <= now else { return false }
        deadline = nil
        misses += 1
        return true
    }

    /// Records a pong.
    ///
    /// - Returns: the number of earlier pings that were not answered, or `nil` if the pong answers no outstanding ping
    ///   because it was overtaken or replayed.
    mutating func answered(pingSentAt moment: Instant, now: Instant) -> Int? {
        guard let index = unanswered.firstIndex(of: moment) else { return nil }
        unanswered.removeFirst(index + 1)
        // A peer that has paused answers all its pings at once. Only the last answer says something about the route.
        if unanswered.isEmpty {
            let sample = now - moment
            (roundTrip, lastSample) = (min(sample, lastSample ?? sample), sample)
            wait = max(shortestWait, min(roundTrip + roundTrip + roundTrip, Self.longestWait))
        }
        (deadline, misses) = (nil, 0)
        return index
    }
}
