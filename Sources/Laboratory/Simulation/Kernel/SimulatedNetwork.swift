internal import Basics

/// A network that drops, duplicates, delays and reorders packets, and can block each direction of a link separately.
struct SimulatedNetwork {
    struct Conditions {
        /// The probability that a packet is lost, from 0 to 1.
        var loss = 0.0
        /// The probability that a packet is duplicated, from 0 to 1.
        var duplication = 0.0
        /// The range from which each packet's delay is chosen. A wide range causes packets to be reordered.
        var delay: ClosedRange<Duration> = .microseconds(50)...(.microseconds(300))

        static let good = Conditions()

        /// Returns conditions with 40 ms delay and 20 ms jitter in each direction.
        static func wideArea(lossPercent: Int) -> Conditions {
            Conditions(loss: Double(lossPercent) / 100, delay: .milliseconds(20)...(.milliseconds(60)))
        }
    }

    var conditions = Conditions.good
    private let nodeCount: Int
    /// For each direction of each link, the number of active faults that block it. The index is `from × nodeCount +
    /// to`.
    private var blocks: [Int]

    init(nodeCount: Int) {
        self.nodeCount = nodeCount
        blocks = Array(repeating: 0, count: nodeCount * nodeCount)
    }

    mutating func block(from: Int, to: Int) { blocks[from * nodeCount + to] += 1 }

    mutating func unblock(from: Int, to: Int) {
        let index = from * nodeCount + to
        blocks[index] = max(0, blocks[index] - 1)
    }

    mutating func heal() {
        conditions = .good
        blocks = Array(repeating: 0, count: nodeCount * nodeCount)
    }

    func isOpen(from: Int, to: Int) -> Bool { blocks[from * nodeCount + to] == 0 }

    /// Returns whether packets pass in both directions, which Kronosnet's pings require for a link to be up.
    func isLinked(_ one: Int, _ other: Int) -> Bool { isOpen(from: one, to: other) && isOpen(from: other, to: one) }

    /// Returns the delay of a packet and of its duplicate, if any. Both are `nil` if the packet is lost.
    func arrivals(from: Int, to: Int, _ generator: inout SeededGenerator) -> (first: Duration?, second: Duration?) {
        guard isOpen(from: from, to: to) else { return (nil, nil) }
        if conditions.loss > 0, generator.chance(conditions.loss) { return (nil, nil) }
        let first = generator.duration(in: conditions.delay)
        if conditions.duplication > 0, generator.chance(conditions.duplication) {
            return (first, generator.duration(in: conditions.delay))
        }
        return (first, nil)
    }
}
