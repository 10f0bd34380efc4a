import AISServices
internal import Basics
import DequeModule

/// This node's log entries, from the arrival of a request until its entry has been applied.
struct Submissions: Sendable {
    /// The most entries, and bytes of request bodies, that may have been sent without being applied.
    private static let window = (entries: 256, bytes: 8 << 20)
    private static let entryOverhead = 256

    private var waiting = Deque<LogEntry.Content>()
    private var sent = Deque<LogEntry>()
    private var sentBytes = 0
    private var lastID: UInt64
    /// The total size of the request bodies that have not been applied, in bytes.
    private var bytes = 0
    private(set) var hasTick = false

    /// Entry IDs count up from `incarnation`, which is random, so that they differ from those of all other nodes.
    init(incarnation: UInt64) { lastID = incarnation }

    var isWaiting: Bool { !waiting.isEmpty }

    /// The approximate memory in bytes that the entries take. Even a request with an empty body takes some.
    var memory: Int { bytes + waiting.count * Self.entryOverhead }

    mutating func append(_ content: LogEntry.Content) {
        if case .tick = content { hasTick = true }
        bytes += content.size
        waiting.append(content)
    }

    /// Returns the next entry if it may be sent now.
    mutating func next(time: Instant, wallTime: Int64) -> LogEntry? {
        guard sent.count < Self.window.entries, sentBytes < Self.window.bytes, let content = waiting.popFirst() else {
            return nil
        }
        lastID &+= 1
        let entry = LogEntry(id: lastID, time: time, wallTime: wallTime, content: content)
        sent.append(entry)
        sentBytes += content.size
        return entry
    }

    /// Returns the entries that were sent in an earlier view but are not among the log's unapplied entries.
    func missing(from unapplied: [LogEntry]) -> [LogEntry] {
        let present = Set(unapplied.map(\.id))
        return sent.filter { !present.contains($0.id) }
    }

    /// Records that an entry has been applied, and returns whether it was one of this node's.
    mutating func applied(_ entry: LogEntry) -> Bool {
        guard sent.first?.id == entry.id else { return false }
        sent.removeFirst()
        sentBytes -= entry.content.size
        bytes -= entry.content.size
        if case .tick = entry.content { hasTick = false }
        invariant(
            sentBytes >= 0 && sentBytes <= bytes && (sentBytes == 0 || !sent.isEmpty),
            "\(sent.count) sent entries count as \(sentBytes) of \(bytes) bytes")
        return true
    }

    /// Removes and returns the unsent client requests that satisfy a condition.
    mutating func removeWaiting(where matches: (SessionID, ClientFrame) -> Bool) -> [(SessionID, ClientFrame)] {
        var removed: [(SessionID, ClientFrame)] = []
        waiting = waiting.filter { content in
            guard case .request(let session, let frame) = content, matches(session, frame) else { return true }
            removed.append((session, frame))
            bytes -= content.size
            return false
        }
        return removed
    }

    /// Forgets the sent entries, because the log was replaced and it is unknown which of them have been applied.
    mutating func forgetSent() {
        bytes -= sentBytes
        (sent, sentBytes, hasTick) = ([], 0, false)
    }
}

extension LogEntry.Content {
    /// The size of the request body in bytes, or 0 if this is not a request.
    var size: Int { if case .request(_, let frame) = self { frame.body.count } else { 0 } }
}
