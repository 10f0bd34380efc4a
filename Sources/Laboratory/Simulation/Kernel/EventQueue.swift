internal import ClusterTypes

/// The pending events of a simulation, ordered by time and then by insertion order.
struct EventQueue<Payload> {
    private struct Entry {
        var time: Int64
        var order: UInt64
        var slot: Int

        func comes(before other: Entry) -> Bool { (time, order) < (other.time, other.order) }
    }

    /// A binary heap of small entries. The payloads are stored separately so that they are never moved.
    private var heap: [Entry] = []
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
        siftUp(Entry(time: time.nanoseconds, order: nextOrder, slot: slot))
        nextOrder += 1
    }

    /// Removes and returns the next event, unless it is due after `limit`.
    mutating func pop(until limit: Instant) -> (time: Instant, payload: Payload)? {
        guard let first = heap.first, first.time <= limit.nanoseconds else { return nil }
        let last = heap.removeLast()
        if !heap.isEmpty { siftDown(last) }
        guard let payload = slots[first.slot] else { preconditionFailure("every entry has a payload") }
        slots[first.slot] = nil
        free.append(first.slot)
        return (Instant(nanoseconds: first.time), payload)
    }

    /// Appends `entry` and moves it up the heap to its position.
    private mutating func siftUp(_ entry: Entry) {
        var child = heap.count
        heap.append(entry)
        while child > 0, entry.comes(before: heap[(child - 1) / 2]) {
            heap[child] = heap[(child - 1) / 2]
            child = (child - 1) / 2
        }
        heap[child] = entry
    }

    /// Replaces the root with `entry` and moves it down the heap to its position.
    private mutating func siftDown(_ entry: Entry) {
        var (parent, child) = (0, 1)
        while child < heap.count {
            if child + 1 < heap.count, heap[child + 1].comes(before: heap[child]) { child += 1 }
            guard heap[child].comes(before: entry) else { break }
            heap[parent] = heap[child]
            (parent, child) = (child, 2 * child + 1)
        }
        heap[parent] = entry
    }
}
