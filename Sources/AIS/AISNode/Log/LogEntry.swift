import AISServices
import Basics

/// One step in the history that all nodes share.
struct LogEntry: Sendable {
    enum Content: Sendable {
        case request(SessionID, ClientFrame)
        case sessionsEnded([SessionID])
        /// Advances the cluster's clock, so that timeouts are handled although no client sends a request.
        case tick
        /// A node is shutting down and has disconnected all its clients.
        case leave(NodeID)
        case configuration(Configuration)
    }

    /// Distinguishes this entry from all others.
    var id: UInt64
    /// The author's reading of the cluster's monotonic clock (see ``ClusterClock``).
    var time: Instant
    /// The author's wall-clock time, in nanoseconds since 1970.
    var wallTime: Int64
    var content: Content

    var configuration: Configuration? { if case .configuration(let value) = content { value } else { nil } }
}

/// One run of the daemon on a node. A restarted daemon has lost its log, so it is a different participant.
struct Participant: Hashable, Sendable {
    var node: NodeID
    var incarnation: UInt64
}

/// Orders the configurations of a cluster, like a ballot number in Paxos. A node never takes part in a ring with a lower
/// sequence number than an earlier one, so its epochs increase even if it has missed some configurations.
struct Epoch: Comparable, Sendable {
    var ring: UInt64 = 0
    var number: UInt64 = 0

    static func < (left: Epoch, right: Epoch) -> Bool { (left.ring, left.number) < (right.ring, right.number) }
}

/// The decision that a set of nodes may provide the services.
struct Configuration: Sendable, Equatable {
    var epoch = Epoch()
    var members: [Participant] = []
    /// The absent nodes that are not known to be down, in ascending order. Their sessions keep what they hold.
    var unreachable: [NodeID] = []
    /// Whether it is certain that no other partition can grant locks.
    var mayGrant = false
    /// The lowest fencing token that may be issued from here on.
    var lowestToken: UInt64 = 0

    /// The participants of which a majority may continue without waiting for fencing. Empty if no majority may, because
    /// this configuration itself was not certain to be the only one.
    var voters: [Participant] { mayGrant ? members : [] }
}

/// A place in the log. It is calculated from the entries up to that place, so it is the same on every node.
struct LogPosition: Sendable, Equatable {
    /// The number of entries.
    var index: UInt64 = 0
    /// A hash of the IDs of the entries. Logs with the same digest have the same history.
    var digest: UInt64 = 0
    /// The fencing token of the last entry.
    var token: UInt64 = 0
    /// The latest time of any entry.
    var time = Instant.origin

    func advanced(by entry: LogEntry) -> LogPosition {
        var hash = FNV1a()
        hash.add(digest)
        hash.add(entry.id)
        return LogPosition(
            index: index &+ 1, digest: hash.value, token: max(token &+ 1, entry.configuration?.lowestToken ?? 0),
            time: max(time, entry.time))
    }
}
