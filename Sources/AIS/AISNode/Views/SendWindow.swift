internal import DequeModule

/// Limits how much of this node's AIS traffic is queued in the messaging layer. The resource manager shares that queue,
/// and a large state transfer must not delay its recovery.
struct SendWindow: Sendable {
    /// The most bytes that may have been multicast without being delivered back.
    private static let size = 1 << 20

    private var waiting = Deque<(payload: [UInt8], isSafe: Bool)>()
    private var bytesInFlight = 0

    mutating func append(_ payload: [UInt8], isSafe: Bool) { waiting.append((payload, isSafe)) }

    mutating func delivered(_ payload: [UInt8]) { bytesInFlight = max(0, bytesInFlight - payload.count) }

    /// Drops the waiting payloads, because their view has ended.
    mutating func dropWaiting() { waiting = [] }

    /// Returns the next payload if it may be multicast now.
    mutating func next() -> (payload: [UInt8], isSafe: Bool)? {
        guard bytesInFlight < Self.size, let next = waiting.popFirst() else { return nil }
        bytesInFlight += next.payload.count
        return next
    }
}
