internal import Synchronization

/// Distributes the indices of the runs among the threads.
final class IndexDispenser: Sendable {
    private let upcoming = Atomic<UInt64>(0)
    private let count: UInt64

    init(_ count: UInt64) { self.count = count }

    func next() -> UInt64? {
        let place = upcoming.wrappingAdd(1, ordering: .relaxed).oldValue
        return place < count ? place : nil
    }
}
