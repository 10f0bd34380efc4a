package import Basics
internal import HeapModule

/// Identifies a timer within one queue. IDs are never reused.
package struct TimerID: Hashable, Sendable {
    fileprivate let number: UInt64
}

/// A queue of timers ordered by deadline. Timers with equal deadlines keep their insertion order.
///
/// Inserting, removing and popping take amortized O(log n) time. Removing a timer releases its payload immediately, but
/// leaves a small entry in the heap. Those entries are purged in batches, so memory stays proportional to the number
/// of timers even if one is reset thousands of times a second, as the token timers are.
package struct TimerQueue<Payload> {
    private struct Entry: Comparable {
        let deadline: Instant
        let number: UInt64

        static func < (a: Entry, b: Entry) -> Bool { (a.deadline, a.number) < (b.deadline, b.number) }
    }

    /// The earliest entry always belongs to a timer that is still set.
    private var heap = Heap<Entry>()
    private var payloads: [UInt64: Payload] = [:]
    private var lastNumber: UInt64 = 0

    package init() {}

    package var isEmpty: Bool { payloads.isEmpty }
    package var count: Int { payloads.count }
    /// The number of heap entries, including those of removed timers.
    package var entryCount: Int { heap.count }

    /// The earliest deadline, or `nil` when no timer is set.
    package var nextDeadline: Instant? { heap.min?.deadline }

    /// Sets a timer.
    package mutating func insert(_ payload: Payload, at deadline: Instant) -> TimerID {
        lastNumber += 1
        payloads[lastNumber] = payload
        heap.insert(Entry(deadline: deadline, number: lastNumber))
        return TimerID(number: lastNumber)
    }

    /// Removes a timer. Returns `nil` if it has already fired or been canceled.
    @discardableResult
    package mutating func remove(_ timer: TimerID) -> Payload? {
        guard let payload = payloads.removeValue(forKey: timer.number) else { return nil }
        if heap.count > 2 * payloads.count + 16 { heap.removeAll { [payloads] in payloads[$0.number] == nil } }
        while let first = heap.min, payloads[first.number] == nil { heap.removeMin() }
        return payload
    }

    /// Removes and returns the earliest timer that is due at `now`.
    package mutating func popDue(at now: Instant) -> Payload? {
        guard let first = heap.min, first.deadline <= now else { return nil }
        return remove(TimerID(number: first.number))
    }
}
