internal import Basics
internal import CorosyncConf
internal import WitnessProtocol

/// Paces the requests to the witness, keeps at most one outstanding, and notices when the witness is unreachable.
struct WitnessExchange: Sendable {
    /// An exchange with a witness server ends well before this time. One with a file server may never end.
    private static let stuckAfter: Duration = .seconds(3)

    private var number: UInt64 = 0
    private var outstanding: (request: WitnessRequest, since: Instant)?
    private var lastEnd: Instant?
    /// The least time between the end of the last exchange and the next write.
    private var writeDelay = Duration.zero
    private var failure: String?

    /// Why the witness is unreachable, or `nil` if it replies.
    func problem(at now: Instant) -> String? {
        failure ?? outstanding.flatMap { now - $0.since > Self.stuckAfter ? "it does not respond" : nil }
    }

    /// Sends a request, unless one is outstanding or it is too early.
    ///
    /// - Parameter expectsChange: Whether the peer is about to write the record, so that it should be read more often.
    mutating func send(
        _ request: WitnessRequest, to witness: WitnessSettings, expectsChange: Bool, at now: Instant,
        into effects: inout [ServiceEffect]
    ) {
        let readDelay: Duration = expectsChange && failure == nil ? .milliseconds(50) : .seconds(1)
        guard outstanding == nil, lastEnd.map({ now - $0 >= (request == .read ? readDelay : writeDelay) }) ?? true
        else { return }
        number += 1
        outstanding = (request, now)
        effects.append(.witness(.exchange(number, request, witness)))
    }

    /// Ends an exchange. Returns its request, or `nil` if it has been abandoned.
    mutating func finish(_ number: UInt64, failure: String?, at now: Instant) -> WitnessRequest? {
        guard number == self.number, let request = outstanding.take()?.request else { return nil }
        self.failure = failure
        lastEnd = now
        writeDelay = failure != nil ? .milliseconds(100) : request == .read ? .zero : .milliseconds(20)
        return request
    }

    /// Forgets the witness, because its settings have changed.
    mutating func abandon() { (outstanding, lastEnd, failure) = (nil, nil, nil) }
}
