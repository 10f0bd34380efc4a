internal import Basics

/// Checks that messages are retransmitted only when they were lost. A retransmission storm keeps a slow network
/// congested.
struct RetransmissionChecker {
    /// The number of unnecessary retransmissions to tolerate. Some are expected, because a node that is forming a new
    /// ring discards packets that it received.
    private static let tolerance = 100
    private static let memory = 4096

    /// Whether any node missed a packet, keyed by the packet's digest.
    private var isLost: [UInt64: Bool] = [:]
    private var recent: [UInt64] = []
    private var next = 0
    private(set) var sentCount = 0
    private(set) var needlessCount = 0

    /// Records a broadcast message.
    mutating func sent(_ packet: [UInt8], reachesAll: Bool) {
        // The first bytes are enough to identify a message.
        let digest = FNV1a(packet.prefix(64)).value
        sentCount += 1
        if let wasLost = isLost[digest] {
            if !wasLost { needlessCount += 1 }
            isLost[digest] = !reachesAll
            return
        }
        if recent.count < Self.memory {
            recent.append(digest)
        } else {
            isLost[recent[next]] = nil
            recent[next] = digest
            next = (next + 1) % Self.memory
        }
        isLost[digest] = !reachesAll
    }

    func violations(at time: Instant) -> [Violation] {
        guard needlessCount > Self.tolerance, needlessCount > sentCount / 10 else { return [] }
        return [
            .init(
                .noStorm, at: time,
                "\(needlessCount) of \(sentCount) messages were retransmitted although no node had missed them")
        ]
    }
}
