import AISServices
internal import Basics
import DequeModule

/// A node's copy of the shared history: the applied state, followed by the entries that have not been applied yet.
///
/// An entry is applied only when every member has confirmed that it is in its log. So anything that a client has been
/// told survives the loss of any node, including the client's own.
///
/// - Source: Liskov and Cowling, "Viewstamped Replication Revisited" (2012).
struct ReplicatedLog: Sendable {
    private(set) var state: ReplicatedState
    /// The entries that have not been applied, each with the position just after it.
    private var tail = Deque<(entry: LogEntry, position: LogPosition)>()

    init(services: [any ReplicatedService.Type]) { state = ReplicatedState(services: services) }

    var end: LogPosition { tail.last?.position ?? state.position }

    var unapplied: [LogEntry] { tail.map(\.entry) }

    /// The configuration of the applied state, followed by any that have not been applied.
    var configurations: [Configuration] { [state.configuration] + tail.compactMap(\.entry.configuration) }

    var outline: LogOutline {
        LogOutline(
            epoch: configurations.last?.epoch ?? Epoch(), applied: state.position.index,
            digests: [state.position.digest] + tail.map(\.position.digest), voters: configurations.map(\.voters))
    }

    mutating func append(_ entry: LogEntry) { tail.append((entry, end.advanced(by: entry))) }

    /// Returns the index of the last entry whose fencing token is at most `ceiling`; 0 if even the applied state has
    /// a higher one.
    func lastIndex(withTokenAtMost ceiling: UInt64) -> UInt64 {
        tail.last { $0.position.token <= ceiling }?.position.index
            ?? (state.position.token <= ceiling ? state.position.index : 0)
    }

    /// Applies the first unapplied entry if its index is at most `limit`.
    mutating func applyNext(upTo limit: UInt64, localNode: NodeID) -> (entry: LogEntry, context: ServiceContext)? {
        guard let next = tail.first, next.position.index <= limit else { return nil }
        tail.removeFirst()
        let context = state.apply(next.entry, localNode: localNode)
        invariant(
            state.position == next.position,
            "entry \(next.position.index) was applied at another position, \(state.position.index)")
        return (next.entry, context)
    }

    /// Replaces everything after `start` with another node's entries. This log must pass through `start`, or its applied
    /// state must be at one of the entries.
    mutating func replaceTail(after start: LogPosition, with entries: [LogEntry]) {
        tail = Deque(tail.prefix { $0.position.index <= start.index })
        let alreadyApplied = state.position.index > start.index ? state.position.index - start.index : 0
        for entry in entries.dropFirst(Int(clamping: alreadyApplied)) { append(entry) }
    }

    /// Replaces the whole log with another node's snapshot and entries.
    mutating func restore(_ snapshot: [UInt8], entries: [LogEntry]) throws(DecodingFailure) {
        try state.restore(snapshot)
        tail = []
        for entry in entries { append(entry) }
    }
}

/// What the members compare after a membership change, to choose the log that they all continue with.
struct LogOutline: Sendable, Equatable {
    /// The epoch of the last configuration in the log.
    var epoch: Epoch
    /// The number of applied entries.
    var applied: UInt64
    /// The digest of the applied state, followed by the digest after each unapplied entry.
    var digests: [UInt64]
    /// The voters of every configuration that may be in effect: the applied one and any later ones.
    var voters: [[Participant]]

    /// Whether this log can be made equal to `chosen` by replacing unapplied entries. If not, it has missed entries that
    /// were applied, or has applied different ones.
    func canCatchUp(with chosen: LogOutline) -> Bool {
        let (earlier, later) = applied <= chosen.applied ? (self, chosen) : (chosen, self)
        return earlier.digests.dropFirst(Int(clamping: later.applied - earlier.applied)).first == later.digests.first
    }

    /// Whether the given participants include a majority of every configuration that may be in effect. If so, no other
    /// partition can have continued this log without first fencing some of them.
    ///
    /// - Source: Yeger Lotem, Keidar and Dolev, "Dynamic Voting for Consistent Primary Components" (1997).
    func hasMajority(among present: [Participant]) -> Bool {
        voters.allSatisfy { group in group.count(where: present.contains) * 2 > group.count }
    }
}

/// A monotonic clock that all members share, so that a timeout keeps running when its node fails. It never follows the
/// wall clock. Each node runs it from the latest reading that it has received.
struct ClusterClock: Sendable {
    /// The cluster time minus the local time; `nil` before the first reading.
    private var offset: Duration?

    func time(at local: Instant) -> Instant { offset.map { local + $0 } ?? .origin }

    func localTime(of cluster: Instant) -> Instant { cluster + (.zero - (offset ?? .zero)) }

    mutating func observe(_ cluster: Instant, at local: Instant) {
        if offset == nil || cluster > time(at: local) { offset = cluster - local }
    }
}

/// Keeps fencing tokens growing across a restart of the whole cluster.
///
/// A node confirms an entry only when it has stored a number that is at least the entry's token. After a restart, tokens
/// continue above the numbers that the nodes have stored.
struct TokenReservation: Sendable {
    /// How many tokens one disk write reserves. Tokens also start above the wall clock in microseconds, in case the node
    /// with the highest stored number never returns; a reservation runs only 0.1 s ahead of that.
    private static let blockSize: UInt64 = 100_000

    private(set) var stored: UInt64
    private var requested: UInt64

    init(stored: UInt64) { (self.stored, requested) = (stored, stored) }

    /// Returns the number to store next, if the reservation will soon be used up.
    mutating func extend(beyond token: UInt64) -> UInt64? {
        guard token &+ Self.blockSize / 2 > requested else { return nil }
        requested = token &+ Self.blockSize
        return requested
    }

    mutating func didStore(_ ceiling: UInt64) { stored = max(stored, ceiling) }
}
