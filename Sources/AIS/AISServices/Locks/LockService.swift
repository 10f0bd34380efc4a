package import Basics
package import JSONText

/// The lock service (LCK): shared and exclusive locks on named resources, for the C API and for `lockstep lock`.
///
/// A lock is released only by its owner, by the end of the owner's session, or by a purge. In particular, the locks of an
/// unreachable node stay until that node is known to be down.
///
/// - Source: SA Forum, "Lock Service", B.03.01, as OpenSAF implements it.
package struct LockService: ReplicatedService {
    package static let kind = ServiceKind.locks

    private var resources: [AISName: LockResource] = [:]
    private var deadlines = Deadlines<ClientKey>()
    private var unreachable: Set<NodeID> = []

    // The remaining properties are derived from `resources`.
    private var handles = SessionIndex()
    /// The locks that are held or waiting, except for orphans.
    private var locks = SessionIndex()
    private var waiting = SessionIndex()
    private var watches: [SessionID: [AISName]] = [:]
    /// The number of locks, including waiting requests and orphans.
    private var lockCount = 0
    private var watchCount = 0

    package init() {}

    // MARK: Requests

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        guard let operation = LockOperation(rawValue: request.operation) else { throw AISError.notSupported }
        var reader = request.reader
        switch operation {
        case .open:
            let handle = ClientKey(request.session, try reader.read())
            let name = try AISName(from: &reader)
            let creates = try reader.readFlag()
            try reader.expectEnd()
            try open(name, as: handle, creating: creates)
            context.reply(to: request.caller)
        case .close:
            try close(try request.onlyKey(), in: &context)
            context.reply(to: request.caller)
        case .lock:
            try lock(request, in: &context)
        case .release:
            try release(try request.onlyKey(), in: &context)
            context.reply(to: request.caller)
        case .purge:
            try purge(try request.onlyKey(), in: &context)
            context.reply(to: request.caller)
        case .acquire:
            let named = try NamedLockRequest(from: &reader)
            try reader.expectEnd()
            try submit(Lock(named, from: request.caller), to: named.name, timeout: named.timeout, in: &context)
        case .query, .watch:
            let name = try AISName(from: &reader)
            try reader.expectEnd()
            if operation == .watch { try watch(name, for: request.session) }
            let resource = resources[name] ?? LockResource(name: name)
            context.reply(to: request.caller) { resource.summary.write(to: &$0) }
        }
    }

    private mutating func open(_ name: AISName, as handle: ClientKey, creating: Bool) throws(AISError) {
        guard handles[handle] == nil else { throw .badHandle }
        guard creating || resources[name]?.exists == true else { throw .notExist }
        guard handles.count(of: handle.session) < LockLimits.handlesPerSession, handles.count < LockLimits.handles
        else {
            throw .noResources
        }
        let name = try findOrCreate(name)
        resources[name]?.handles.insert(handle)
        handles.insert(handle, name)
    }

    private mutating func close(_ handle: ClientKey, in context: inout ServiceContext) throws(AISError) {
        guard let name = handles[handle] else { throw .badHandle }
        handles.remove(handle)
        resources[name]?.handles.remove(handle)
        func matches(_ lock: Lock) -> Bool { lock.session == handle.session && lock.handle == handle.id }
        let cancelled = cancelWaiters(of: name, with: .badHandle, in: &context, where: matches)
        let released = releaseHolders(of: name, leavingOrphans: true, where: matches)
        settle(name, hasChanged: cancelled || released, in: &context)
    }

    private mutating func lock(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        var reader = request.reader
        let handle: UInt64 = try reader.read()
        let key = ClientKey(request.session, try reader.read())
        let mode = LockMode(rawValue: try reader.read())
        let flags = LockFlags(rawValue: try reader.read())
        let signal: UInt64 = try reader.read()
        let timeout: Int64 = try reader.read()
        try reader.expectEnd()
        guard let name = handles[ClientKey(request.session, handle)] else { throw AISError.badHandle }
        guard let mode else { throw AISError.invalidParameter }
        guard flags.isSubset(of: .all) else { throw AISError.badFlags }
        let lock = Lock(
            key: key, handle: handle, mode: mode, flags: flags, requestID: request.caller.id, waiterSignal: signal)
        try submit(lock, to: name, timeout: timeout, in: &context)
    }

    /// Grants, queues or refuses a request.
    private mutating func submit(
        _ lock: Lock, to name: AISName, timeout: Int64, in context: inout ServiceContext
    ) throws(AISError) {
        guard locks[lock.key] == nil else { throw .exist }
        guard !unreachable.contains(lock.session.node) else { throw .tryAgain }
        guard context.mayGrant else {
            let reason = "locks cannot be granted, because fencing is disabled and a missing node may still be running"
            context.reply(to: lock.caller, error: .tryAgain) { $0.write(reason) }
            return
        }
        if let status = refusal(of: lock, on: name, in: &context) {
            context.reply(to: lock.caller, LockResult(status: status).write)
            return
        }
        let name = try findOrCreate(name)
        resources[name]?.enqueue(lock)
        lockCount += 1
        locks.insert(lock.key, name)
        waiting.insert(lock.key, name)
        settle(name, in: &context)
        if waiting[lock.key] != nil { deadlines[lock.key] = context.deadline(after: timeout) }
    }

    /// Returns the status of a request that can neither be granted nor wait. Also sends the waiter callbacks.
    private func refusal(of lock: Lock, on name: AISName, in context: inout ServiceContext) -> LockStatus? {
        guard locks.count(of: lock.session) < LockLimits.locksPerSession, lockCount < LockLimits.locks else {
            return .noMore
        }
        guard let resource = resources[name] else { return nil }
        guard resource.lockCount < LockLimits.locksPerResource else { return .noMore }
        guard resource.blocks(lock) else { return nil }
        if let status = resource.refusal(of: lock) { return status }
        // The holders are also notified of a request that would deadlock, so that they can make way for a retry.
        resource.notifyHolders(of: lock, in: &context)
        let search = DeadlockSearch(resources: resources, waiting: waiting)
        return search.findsCycle(through: lock, on: resource) ? .deadlock : nil
    }

    private mutating func release(_ key: ClientKey, in context: inout ServiceContext) throws(AISError) {
        guard let name = locks[key] else { throw .notExist }
        if waiting[key] != nil {
            cancelWaiters(of: name, with: .interrupt, in: &context) { $0.key == key }
        } else {
            releaseHolders(of: name, leavingOrphans: false) { $0.key == key }
        }
        settle(name, in: &context)
    }

    private mutating func purge(_ handle: ClientKey, in context: inout ServiceContext) throws(AISError) {
        guard let name = handles[handle] else { throw .badHandle }
        let count = resources[name]?.purge() ?? 0
        lockCount -= count
        settle(name, hasChanged: count > 0, in: &context)
    }

    private mutating func watch(_ name: AISName, for session: SessionID) throws(AISError) {
        if resources[name]?.watchers.contains(session) == true { return }
        guard watchCount < LockLimits.watches, watches[session, default: []].count < LockLimits.watchesPerSession,
            resources[name]?.watchers.count ?? 0 < LockLimits.watchersPerResource
        else { throw .noResources }
        let name = try findOrCreate(name)
        resources[name]?.watchers.insert(session)
        watches[session, default: []].append(name)
        watchCount += 1
    }

    // MARK: Events

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        var used: Set<AISName> = []
        var locked: Set<AISName> = []
        for session in sessions {
            for (id, name) in handles.entries(of: session) {
                handles.remove(ClientKey(session, id))
                resources[name]?.handles.remove(ClientKey(session, id))
                used.insert(name)
            }
            for name in watches.removeValue(forKey: session) ?? [] {
                resources[name]?.watchers.remove(session)
                watchCount -= 1
                used.insert(name)
            }
            locked.formUnion(locks.entries(of: session).values)
        }
        for name in used.union(locked).sorted() {
            cancelWaiters(of: name, with: nil, in: &context) { sessions.contains($0.session) }
            releaseHolders(of: name, leavingOrphans: true) { sessions.contains($0.session) }
            settle(name, hasChanged: locked.contains(name), in: &context)
        }
    }

    package mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext) {
        self.unreachable = unreachable
        let contended = resources.values.lazy.filter { !$0.waiters.isEmpty }.map(\.name).sorted()
        for name in contended {
            let dropped = cancelWaiters(of: name, with: nil, in: &context) { unreachable.contains($0.session.node) }
            settle(name, hasChanged: dropped, in: &context)
        }
    }

    package var nextDeadline: Instant? { deadlines.earliest }

    package mutating func expire(in context: inout ServiceContext) {
        var due: [AISName: Set<ClientKey>] = [:]
        while let key = deadlines.takeDue(at: context.now) {
            if let name = waiting[key] { due[name, default: []].insert(key) }
        }
        for (name, keys) in due.sorted(by: { $0.key < $1.key }) {
            cancelWaiters(of: name, with: .timeout, in: &context) { keys.contains($0.key) }
            settle(name, in: &context)
        }
    }

    package func report(nodeName: (NodeID) -> String) -> JSON {
        .array(sortedResources.filter(\.exists).map { $0.report(nodeName: nodeName) })
    }

    // MARK: Changes to a resource

    /// Returns the resource's own copy of its name, so that the indexes share one buffer.
    private mutating func findOrCreate(_ name: AISName) throws(AISError) -> AISName {
        if let known = resources[name]?.name { return known }
        guard !name.bytes.isEmpty else { throw .invalidParameter }
        guard resources.count < LockLimits.resources else { throw .noResources }
        resources[name] = LockResource(name: name)
        return name
    }

    /// Removes the matching requests, and answers them with `error` unless it is `nil`. Returns whether there were any.
    @discardableResult
    private mutating func cancelWaiters(
        of name: AISName, with error: AISError?, in context: inout ServiceContext, where matches: (Lock) -> Bool
    ) -> Bool {
        let cancelled = resources[name]?.removeWaiters(where: matches) ?? []
        for request in cancelled {
            stopWaiting(request.key)
            locks.remove(request.key)
            if let error { context.reply(to: request.caller, error: error) }
        }
        lockCount -= cancelled.count
        return !cancelled.isEmpty
    }

    /// Releases the matching locks, and returns whether there were any.
    @discardableResult
    private mutating func releaseHolders(of name: AISName, leavingOrphans: Bool, where matches: (Lock) -> Bool) -> Bool
    {
        lockCount -= resources[name]?.lockCount ?? 0
        let released = resources[name]?.releaseHolders(leavingOrphans: leavingOrphans, where: matches) ?? []
        lockCount += resources[name]?.lockCount ?? 0
        for key in released { locks.remove(key) }
        return !released.isEmpty
    }

    /// Completes a change: grants what has become available, notifies the watchers, and deletes an unused resource.
    private mutating func settle(_ name: AISName, hasChanged: Bool = true, in context: inout ServiceContext) {
        let granted = resources[name]?.grantWaiters(in: &context) ?? []
        for key in granted { stopWaiting(key) }
        guard let resource = resources[name] else { return }
        if hasChanged || !granted.isEmpty { resource.notifyWatchers(in: &context) }
        if !resource.exists, resource.watchers.isEmpty { resources[name] = nil }
    }

    private mutating func stopWaiting(_ key: ClientKey) {
        waiting.remove(key)
        deadlines[key] = nil
    }

    // MARK: State transfer

    private var sortedResources: [LockResource] { resources.values.sorted { $0.name < $1.name } }

    package func write(to writer: inout ByteWriter) {
        writer.writeList(unreachable.sorted()) { $0.write($1.rawValue) }
        writer.writeList(sortedResources) { writer, resource in
            resource.write(to: &writer)
            for request in resource.waiters { writer.writeDeadline(deadlines[request.key]) }
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        for _ in 0..<(try reader.readCount(eachAtLeast: 4)) { unreachable.insert(NodeID(try reader.read())) }
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let resource = try LockResource(from: &reader)
            guard restore(resource) else { throw reader.failure("the locks of \(resource.name) are listed twice") }
            for request in resource.waiters { deadlines[request.key] = try reader.readDeadline() }
        }
    }

    /// Adds a decoded resource to the indexes. Returns `false` if its name or one of its lock IDs is already in use.
    private mutating func restore(_ resource: LockResource) -> Bool {
        let name = resource.name
        guard resources.updateValue(resource, forKey: name) == nil else { return false }
        for lock in resource.holders.filter({ !$0.isOrphan }) + resource.waiters {
            guard locks[lock.key] == nil else { return false }
            locks.insert(lock.key, name)
        }
        for request in resource.waiters { waiting.insert(request.key, name) }
        for handle in resource.handles { handles.insert(handle, name) }
        for session in resource.watchers { watches[session, default: []].append(name) }
        lockCount += resource.lockCount
        watchCount += resource.watchers.count
        return true
    }
}

extension ServiceRequest {
    /// Decodes a body that consists of one handle or lock ID.
    fileprivate func onlyKey() throws(DecodingFailure) -> ClientKey {
        var reader = reader
        let id: UInt64 = try reader.read()
        try reader.expectEnd()
        return ClientKey(session, id)
    }
}
