internal import AISTypes
internal import ClusterTypes
internal import JSONText

/// The messages of one queue, in the order in which they will be received.
struct MessageBuffer: Sendable {
    /// The messages of one priority. Two stacks make both ends cheap, and free a message as soon as it is removed.
    private struct PriorityArea {
        /// The older messages, with the oldest at the end.
        private var front: [Envelope] = []
        /// The newer messages, with the newest at the end.
        private var back: [Envelope] = []
        private(set) var used: UInt64 = 0

        var count: Int { front.count + back.count }
        var first: Envelope? { front.last ?? back.first }
        var all: [Envelope] { front.reversed() + back }

        mutating func add(_ envelope: Envelope, atFront: Bool) {
            if atFront { front.append(envelope) } else { back.append(envelope) }
            used += UInt64(envelope.size)
        }

        mutating func removeFirst() {
            if front.isEmpty { (front, back) = (back.reversed(), []) }
            used -= UInt64(front.popLast()?.size ?? 0)
            // Spare capacity is not counted against the memory limit, so it must not pile up.
            if front.capacity > 2 * front.count + 16 { front = front.map { $0 } }
        }
    }

    private let sizes: [UInt64]
    private var areas = QueueMessage.priorities.map { _ in PriorityArea() }
    private(set) var thresholds: CapacityThresholds
    /// Whether all priority areas have reached their upper threshold, and none has dropped to its lower one since.
    private(set) var isCapacityReached = false
    /// The sum of the messages' footprints.
    private(set) var footprint = 0

    init(sizes: [UInt64]) {
        self.sizes = sizes
        thresholds = CapacityThresholds(sizes: sizes)
    }

    var count: Int { areas.reduce(0) { $0 + $1.count } }
    var first: Envelope? { areas.first { $0.count > 0 }?.first }

    /// Returns the bytes that would remain free for a message's priority, or `nil` if the message does not fit.
    func space(after envelope: Envelope) -> UInt64? {
        let (size, needed) = (sizes[envelope.priority], areas[envelope.priority].used + UInt64(envelope.size))
        return needed <= size && areas[envelope.priority].count < QueueLimits.messagesPerPriority ? size - needed : nil
    }

    /// Adds a message without checking that it fits, because a message that is put back must never be refused.
    mutating func add(_ envelope: Envelope, atFront: Bool = false) {
        areas[envelope.priority].add(envelope, atFront: atFront)
        footprint += envelope.footprint
        if areas.indices.allSatisfy({ areas[$0].used >= thresholds.reached[$0] }) { isCapacityReached = true }
    }

    mutating func removeFirst() {
        guard let first else { return }
        areas[first.priority].removeFirst()
        footprint -= first.footprint
        if areas[first.priority].used <= thresholds.available[first.priority] { isCapacityReached = false }
    }

    mutating func removeAll() {
        areas = areas.map { _ in PriorityArea() }
        footprint = 0
        isCapacityReached = false
    }

    mutating func setThresholds(_ new: CapacityThresholds) throws(AISError) {
        guard sizes.indices.allSatisfy({ new.available[$0] <= new.reached[$0] && new.reached[$0] <= sizes[$0] })
        else { throw .invalidParameter }
        thresholds = new
    }

    /// Writes the last part of the reply to `QueueOperation.status`.
    func writeUsage(to writer: inout ByteWriter) {
        for area in areas {
            writer.write(area.used)
            writer.write(UInt32(clamping: area.count))
        }
    }

    var report: JSON {
        .array(
            zip(sizes, areas).map { size, area in
                .object([
                    "size": .integer(Int64(clamping: size)), "used": .integer(Int64(clamping: area.used)),
                    "messages": .integer(Int64(area.count)),
                ])
            })
    }

    init(from reader: inout ByteReader, sizes: [UInt64]) throws(DecodingFailure) {
        self.init(sizes: sizes)
        thresholds = try CapacityThresholds(from: &reader)
        for envelope in try reader.readList(Envelope.init(from:)) { add(envelope) }
        isCapacityReached = try reader.readFlag()
    }

    func write(to writer: inout ByteWriter) {
        thresholds.write(to: &writer)
        writer.writeList(areas.flatMap(\.all)) { $1.write(to: &$0) }
        writer.write(isCapacityReached)
    }
}
