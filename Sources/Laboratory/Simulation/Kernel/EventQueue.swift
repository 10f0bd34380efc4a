internal import Basics
internal import HeapModule

/// The pending events of a simulation, ordered by time and then by insertion order.
struct EventQueue<Payload> {
    private struct Entry: Comparable {
        var time: Int64
        var order: UInt64
        var slot: Int

        static func < (a: Entry, b: Entry) -> Bool { (a.time, a.order) < (b.time, b.order) }
    }

    /// The entries are small. The payloads are stored separately so that they are never moved.
    private var heap = Heap<Entry>()
    private var slots: [Payload?] = []
    private var free: [Int] = []
    private var nextOrder: UInt64 = 0

    var isEmpty: Bool { heap.isEmpty }

    mutating func push(_ payload: Payload, at time: Instant) {
        let slot: Int
        if let reused = free.popLast() {
            slots[reused] = payload
            slot = reused
        } else {
            slots.append(payload)
            slot = slots.count - 1
        }
        heap.insert(Entry(time: time.nanoseconds, order: nextOrder, slot: slot))
        nextOrder += 1
    }

    /// Removes and returns the next event, unless it is due after `limit`.
    mutating func pop(until limit: Instant) -> (time: Instant, payload: Payload)? {
        guard let first = heap.min, first.time <= limit.nanoseconds else { return nil }
        heap.removeMin()
        guard let payload = slots[first.slot] else { preconditionFailure("every entry has a payload") }
        slots[first.slot] = nil
        free.append(first.slot)
        return (Instant(nanoseconds: first.time), payload)
    }
}
