internal import Basics

/// Finds a node that relays packets to a peer whose direct links do not answer, and watches that route.
///
/// The link matrix only suggests candidates. A relay is used once the peer has answered a ping through it, so an outdated
/// report cannot lead packets astray.
struct RelayRoute {
    private static let pingInterval: Duration = .seconds(1)
    /// How many candidates are tried at once after the best one has failed.
    private static let candidatesPerRound = 3
    /// The number of missed answers after which a relay is no longer used.
    private static let missLimit = 12

    /// The node through which data is sent. It is kept for a few seconds of silence, because the peer may have paused.
    private(set) var via: UInt16?
    private var pings: PingTracker
    private var nextPing: Instant?
    private let shortestWait: Duration

    /// - Parameter shortestWait: the minimum time to wait for an answer.
    init(shortestWait: Duration) {
        self.shortestWait = shortestWait
        pings = PingTracker(shortestWait: shortestWait)
    }

    /// The relay, unless it has fallen silent.
    var answering: UInt16? { pings.isSilent ? nil : via }

    var deadline: Instant? { earliest(pings.deadline, nextPing) }

    /// Pings the relay, or looks for one, at the next opportunity.
    mutating func check(now: Instant) { if pings.deadline == nil || via == nil { nextPing = now } }

    /// Stops relaying and searching, because a direct link will do.
    mutating func end() { if via != nil || deadline != nil { self = RelayRoute(shortestWait: shortestWait) } }

    /// Returns the nodes through which the peer must be pinged now.
    ///
    /// - Parameter candidates: returns the nodes that may be able to relay, best first.
    mutating func advance(now: Instant, candidates: () -> [UInt16]) -> [UInt16] {
        guard pings.advance(now: now) || nextPing.map({ $0 <= now }) ?? false else { return [] }
        if pings.misses >= Self.missLimit { via = nil }
        var relays = via.map { [$0] } ?? []
        if answering == nil {
            let others = candidates().filter { $0 != via }
            // Both ends try the same candidate first, and so usually choose the same relay.
            let (start, count) =
                pings.misses == 0 ? (0, 1) : ((pings.misses - 1) * Self.candidatesPerRound, Self.candidatesPerRound)
            relays += (0..<min(count, others.count)).map { others[(start + $0) % others.count] }
        }
        if relays.isEmpty {
            self = RelayRoute(shortestWait: shortestWait)  // The next change of the matrix restarts the search.
        } else {
            pings.pinged(at: now)
            nextPing = now + Self.pingInterval
        }
        return relays
    }

    /// Records a pong that came through `relay`, and adopts that relay unless another one is answering.
    mutating func answered(through relay: UInt16, pingSentAt moment: Instant, now: Instant) {
        guard answering ?? relay == relay, pings.answered(pingSentAt: moment, now: now) != nil else { return }
        via = relay
    }
}
