/// Estimates the packet loss of a link from about its last 32 pings.
///
/// Each pong says how many pings the peer has received. That tells a lost ping from a lost answer, and so gives the loss
/// in the outbound direction.
struct LossEstimate {
    /// The share of its weight that a ping keeps when the next one is recorded.
    private static let decay = 31.0 / 32
    /// This many unanswered pings in a row are an outage rather than packet loss.
    private static let outage = 8

    // Weighted counts of pings.
    private var sent = 0.0
    private var unanswered = 0.0
    private var undelivered = 0.0
    /// The weighted number of runs of unanswered pings. A single run is a short outage, however many pings it has.
    private var runs = 0.0
    private var lastArrivals: UInt8?

    /// Whether over 10% of the round trips fail. It stays true until less than 3% do.
    private(set) var isLossy = false

    /// Whether there was loss so recently that more pings are needed to measure it.
    var isUnsettled: Bool { isLossy || runs > 0.7 }

    /// The share of pings that did not reach the peer, from 0 to 100.
    var outboundPercent: UInt8 { sent > 0 ? UInt8(clamping: Int((undelivered / sent * 100).rounded())) : 0 }

    /// Records a pong.
    ///
    /// - Parameters:
    ///   - lost: the number of unanswered pings since the previous pong.
    ///   - arrivals: the number of pings that the peer has received, modulo ``WireFormat/arrivalModulus``.
    mutating func record(lost: Int, arrivals: UInt8) {
        let arrived = lastArrivals.map { Int((arrivals &- $0) % WireFormat.arrivalModulus) }
        lastArrivals = arrivals
        guard let arrived, lost < Self.outage else { return }
        let weight = (0...lost).reduce(1.0) { weight, _ in weight * Self.decay }
        sent = sent * weight + Double(lost + 1)
        unanswered = unanswered * weight + Double(lost)
        undelivered = undelivered * weight + Double(max(0, min(lost, lost + 1 - arrived)))
        runs = runs * weight + (lost > 0 ? 1 : 0)
        isLossy = isLossy ? unanswered >= sent * 0.03 : runs > 2.5 && unanswered > sent * 0.1
    }

    /// Reverts the loss of a ping whose pong has arrived after that of a later ping.
    mutating func recordOvertakenPong() {
        (unanswered, runs) = (max(0, unanswered - 1), max(0, runs - 1))
        undelivered = min(undelivered, unanswered)
    }
}
