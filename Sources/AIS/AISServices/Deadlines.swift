package import Basics
internal import DequeModule

/// The pending timeouts of a service, with at most one per key. Timeouts that end at the same time are ordered by key,
/// so that all nodes handle them in the same order.
package struct Deadlines<Key: Hashable & Comparable & Sendable>: Sendable {
    private var times: [Key: Instant] = [:]
    /// The timeouts, earliest first. Most new timeouts are the latest, so inserting them is cheap.
    private var sorted = Deque<(time: Instant, key: Key)>()

    /// The time at which the first timeout ends. It is stored because it is read several times for every request.
    package private(set) var earliest: Instant?

    package init() {}

    /// The time at which a key's timeout ends. Assigning `nil` cancels the timeout.
    package subscript(key: Key) -> Instant? {
        get { times[key] }
        set {
            if let old = times[key] { sorted.remove(at: position(of: old, key)) }
            times[key] = newValue
            if let newValue { sorted.insert((newValue, key), at: position(of: newValue, key)) }
            earliest = sorted.first?.time
        }
    }

    /// Removes and returns the key of the earliest timeout, if that has ended by `now`.
    package mutating func takeDue(at now: Instant) -> Key? {
        guard let earliest, earliest <= now, let first = sorted.first else { return nil }
        sorted.removeFirst()
        times[first.key] = nil
        self.earliest = sorted.first?.time
        return first.key
    }

    private func position(of time: Instant, _ key: Key) -> Int {
        var (low, high) = (sorted.startIndex, sorted.endIndex)
        while low < high {
            let middle = (low + high) / 2
            if (sorted[middle].time, sorted[middle].key) < (time, key) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension ByteWriter {
    package mutating func writeDeadline(_ deadline: Instant?) {
        write(deadline != nil)
        if let deadline { write(deadline.nanoseconds) }
    }
}

extension ByteReader {
    package mutating func readDeadline() throws(DecodingFailure) -> Instant? {
        try readFlag() ? Instant(nanoseconds: try read()) : nil
    }
}
