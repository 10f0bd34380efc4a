internal import Basics
internal import DequeModule
internal import JSONText

/// The messages of one queue, in the order in which they will be received.
struct MessageBuffer: Sendable {
    /// The messages of one priority.
    private struct PriorityArea {
        /// The messages, oldest first.
        private(set) var all = Deque<Envelope>()
        private(set) var used: UInt64 = 0
        /// The most messages that the storage of `all` has held.
        private var peakCount = 0

        var count: Int { all.count }
        var first: Envelope? { all.first }

        mutating func add(_ envelope: Envelope, atFront: Bool) {
            if atFront { all.prepend(envelope) } else { all.append(envelope) }
            used += UInt64(envelope.size)
            peakCount = max(peakCount, count)
        }

        mutating func removeFirst() {
            used -= UInt64(all.popFirst()?.size ?? 0)
            // Spare capacity is not counted against the memory limit, so it must not pile up.
            if peakCount > 2 * count + 16 { (all, peakCount) = (Deque(Array(all)), count) }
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
