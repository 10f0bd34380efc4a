internal import Basics
internal import JSONText

/// The locks, handles and watchers of one name. Only `grantWaiters` adds a holder, so it alone ensures mutual exclusion.
struct LockResource: Sendable {
    let name: AISName
    /// Either one exclusive lock or any number of shared ones, oldest first. Orphans count as holders.
    private(set) var holders: [Lock] = []
    /// The waiting requests, oldest first.
    private(set) var waiters: [Lock] = []
    var handles: Set<ClientKey> = []
    var watchers: Set<SessionID> = []

    init(name: AISName) { self.name = name }

    var lockCount: Int { holders.count + waiters.count }
    /// Whether the resource can be opened without creating it. Watching a name does not make it exist.
    var exists: Bool { lockCount > 0 || !handles.isEmpty }

    // MARK: Requests

    /// Whether a new request would have to wait.
    func blocks(_ request: Lock) -> Bool { isHeld(against: request.mode) || request.isFair && !waiters.isEmpty }

    /// Returns the reason why a request that is blocked must not wait, if there is one. It does not look for deadlocks.
    func refusal(of request: Lock) -> LockStatus? {
        func isDuplicate(_ lock: Lock) -> Bool {
            lock.mode == .exclusive && !lock.isOrphan && lock.session == request.session
                && lock.handle == request.handle
        }
        if request.mode == .exclusive, holders.contains(where: isDuplicate) || waiters.contains(where: isDuplicate) {
            return .duplicateExclusive
        }
        if request.flags.contains(.noQueue) { return .notQueued }
        if request.flags.contains(.orphan), holders.contains(where: \.isOrphan) { return .orphaned }
        return nil
    }

    /// Returns the sessions that a new or waiting request has to wait for.
    func sessions(blocking request: Lock) -> [SessionID] {
        var blockers = holders.filter { !$0.isOrphan && $0.mode.conflicts(with: request.mode) }
        if request.isFair { blockers += waiters.prefix { $0.key != request.key } }
        return blockers.map(\.session)
    }

    /// Sends a waiter callback for each lock that conflicts with a request.
    func notifyHolders(of request: Lock, in context: inout ServiceContext) {
        for holder in holders { Self.notify(holder, of: request, in: &context) }
    }

    // MARK: Changes

    mutating func enqueue(_ request: Lock) { waiters.append(request) }

    /// Grants the waiting requests that are no longer blocked, answers them, and returns their keys.
    mutating func grantWaiters(in context: inout ServiceContext) -> [ClientKey] {
        guard context.mayGrant, !waiters.isEmpty, !isHeld(against: .shared) else { return [] }
        let firstNewHolder = holders.count
        var remaining: [Lock] = []
        for var request in waiters {
            if isHeld(against: request.mode) || request.isFair && !remaining.isEmpty {
                remaining.append(request)
                continue
            }
            invariant(
                holders.isEmpty || request.mode == .shared && holders.last?.mode == .shared,
                "a lock is granted despite a conflicting one")
            request.token = context.token
            holders.append(request)
            context.reply(to: request.caller, LockResult(status: .granted, token: request.token).write)
        }
        waiters = remaining
        let granted = holders[firstNewHolder...]
        // A holder that releases its lock on demand must learn that there is demand. Reporting only the oldest request
        // keeps the number of callbacks linear.
        if let oldest = waiters.first {
            for holder in granted { Self.notify(holder, of: oldest, in: &context) }
        }
        return granted.map(\.key)
    }

    /// Removes and returns the waiting requests that match.
    mutating func removeWaiters(where matches: (Lock) -> Bool) -> [Lock] {
        let removed = waiters.filter(matches)
        if !removed.isEmpty { waiters.removeAll(where: matches) }
        return removed
    }

    /// Takes the matching locks away from their owners, and returns their keys. Existing orphans never match.
    ///
    /// - Parameter leavingOrphans: Whether locks with `LockFlags.orphan` stay as orphans.
    mutating func releaseHolders(leavingOrphans: Bool, where matches: (Lock) -> Bool) -> [ClientKey] {
        var released: [ClientKey] = []
        for index in holders.indices where !holders[index].isOrphan && matches(holders[index]) {
            released.append(holders[index].key)
            holders[index].isOrphan = leavingOrphans && holders[index].flags.contains(.orphan)
        }
        holders.removeAll { !$0.isOrphan && matches($0) }
        return released
    }

    /// Removes the orphans, and returns how many there were.
    mutating func purge() -> Int {
        let count = holders.count
        holders.removeAll(where: \.isOrphan)
        return count - holders.count
    }

    private func isHeld(against mode: LockMode) -> Bool { holders.first?.mode.conflicts(with: mode) ?? false }

    private static func notify(_ holder: Lock, of request: Lock, in context: inout ServiceContext) {
        guard holder.handle != nil, !holder.isOrphan, holder.mode.conflicts(with: request.mode) else { return }
        context.notify(holder.session, code: LockCallback.waiter.rawValue, isDroppable: true) { writer in
            writer.write(request.waiterSignal)
            writer.write(holder.key.id)
            writer.write(holder.mode.rawValue)
            writer.write(request.mode.rawValue)
        }
    }

    // MARK: Descriptions

    var summary: LockSummary {
        LockSummary(name: name, holders: holders.map(\.summary), waiters: waiters.map(\.summary))
    }

    func notifyWatchers(in context: inout ServiceContext) {
        guard !watchers.isEmpty else { return }
        // All callbacks share one buffer. With a copy for each watcher, one request could allocate 700 MiB.
        var body = ByteWriter()
        summary.write(to: &body)
        for watcher in watchers.sorted() { context.notify(watcher, code: LockCallback.changed.rawValue) { $0 = body } }
    }

    func report(nodeName: (NodeID) -> String) -> JSON {
        func list(_ locks: [Lock]) -> JSON { .array(locks.map { $0.report(nodeName: nodeName) }) }
        return .object([
            JSON.Member("name", .string(name.description)),
            JSON.Member("handles", .integer(Int64(handles.count))),
            JSON.Member("holders", list(holders.filter { !$0.isOrphan })),
            JSON.Member("waiters", list(waiters)),
            JSON.Member("orphans", list(holders.filter(\.isOrphan))),
        ])
    }

    // MARK: State transfer

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        name = try AISName(from: &reader)
        holders = try reader.readList(Lock.init(from:))
        waiters = try reader.readList(Lock.init(from:))
        handles = Set(try reader.readList(ClientKey.init(from:)))
        watchers = Set(try reader.readList(SessionID.init(from:)))
        guard holders.count <= 1 || holders.allSatisfy({ $0.mode == .shared }) else {
            throw reader.failure("an exclusive lock on \(name) is not the only lock")
        }
    }

    func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        writer.writeList(holders) { $1.write(to: &$0) }
        writer.writeList(waiters) { $1.write(to: &$0) }
        writer.writeList(handles.sorted()) { $1.write(to: &$0) }
        writer.writeList(watchers.sorted()) { $1.write(to: &$0) }
    }
}
