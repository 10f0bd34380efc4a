internal import Basics

/// Identifies a queue. A name cannot, because an unlinked queue can coexist with a new queue of the same name.
typealias QueueID = UInt64

/// All queues, with indexes by name, handle and deadline.
struct QueueTable: Sendable {
    private var queues: [QueueID: Queue] = [:]
    private var names: [AISName: QueueID] = [:]
    private var handles: [ClientKey: QueueID] = [:]
    private var deadlines = Deadlines<QueueID>()
    private var lastID: QueueID = 0
    /// The sum of the queues' footprints.
    private(set) var footprint = 0

    init() {}

    var nextDeadline: Instant? { deadlines.earliest }
    /// The queues, oldest first.
    var all: [(key: QueueID, value: Queue)] { queues.sorted { $0.key < $1.key } }

    subscript(id: QueueID) -> Queue? { queues[id] }

    func id(named name: AISName) -> QueueID? { names[name] }

    func id(of handle: ClientKey) throws(AISError) -> QueueID {
        guard let id = handles[handle] else { throw .badHandle }
        return id
    }

    /// Returns the open queues whose owners match, oldest first.
    func owned(by matches: (SessionID) -> Bool) -> [QueueID] {
        handles.compactMap { matches($0.key.session) ? $0.value : nil }.sorted()
    }

    /// Opens a queue. If it does not exist and `attributes` is not `nil`, it is created.
    mutating func open(
        _ name: AISName, as handle: ClientKey, flags: QueueOpenFlags, attributes: QueueAttributes?
    ) throws -> QueueID {
        guard handles[handle] == nil else { throw AISError.badHandle }
        let id = try names[name] ?? create(name, attributes: attributes)
        try update(id) { queue in
            // The retention time is not compared, because the previous owner may have changed it.
            if let attributes, attributes.flags != queue.attributes.flags || attributes.sizes != queue.attributes.sizes
            {
                throw AISError.exist
            }
            try queue.open(handle, flags: flags)
        }
        return id
    }

    /// Changes a queue in place, and keeps the indexes up to date.
    mutating func update(_ id: QueueID, _ change: (inout Queue) throws -> Void) rethrows {
        guard let index = queues.index(forKey: id) else { return }
        let (oldFootprint, oldHandle) = (queues.values[index].footprint, queues.values[index].owner?.handle)
        defer {
            let queue = queues.values[index]
            footprint += queue.footprint - oldFootprint
            if deadlines[id] != queue.nextDeadline { deadlines[id] = queue.nextDeadline }
            if oldHandle != queue.owner?.handle {
                if let oldHandle { handles[oldHandle] = nil }
                if let owner = queue.owner { handles[owner.handle] = id }
            }
            if queue.isUnlinked, names[queue.name] == id { names[queue.name] = nil }
        }
        try change(&queues.values[index])
    }

    /// Deletes those of the given queues that are obsolete, and returns them.
    mutating func deleteObsolete(among candidates: [QueueID], at now: Instant) -> Set<QueueID> {
        var deleted: Set<QueueID> = []
        for id in candidates {
            guard let queue = queues[id], queue.isObsolete(at: now) else { continue }
            queues[id] = nil
            deadlines[id] = nil
            if names[queue.name] == id { names[queue.name] = nil }
            footprint -= queue.footprint
            deleted.insert(id)
        }
        return deleted
    }

    /// Handles the timeouts that are due, and returns the queues that were deleted.
    mutating func expire(in context: inout ServiceContext) -> Set<QueueID> {
        var due: [QueueID] = []
        while let id = deadlines.takeDue(at: context.now) { due.append(id) }
        for id in due { update(id) { $0.expireReceivers(in: &context) } }
        return deleteObsolete(among: due, at: context.now)
    }

    private mutating func create(_ name: AISName, attributes: QueueAttributes?) throws(AISError) -> QueueID {
        guard let attributes else { throw .notExist }
        guard queues.count < QueueLimits.queues else { throw .noResources }
        lastID &+= 1
        insert(Queue(name: name, attributes: attributes), as: lastID)
        return lastID
    }

    private mutating func insert(_ queue: Queue, as id: QueueID) {
        queues[id] = queue
        if !queue.isUnlinked { names[queue.name] = id }
        if let owner = queue.owner { handles[owner.handle] = id }
        deadlines[id] = queue.nextDeadline
        footprint += queue.footprint
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        lastID = try reader.read()
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let id = try reader.read(QueueID.self)
            guard id <= lastID, queues[id] == nil else { throw reader.failure("a queue has an invalid ID") }
            insert(try Queue(from: &reader), as: id)
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(lastID)
        writer.writeList(all) { writer, entry in
            writer.write(entry.key)
            entry.value.write(to: &writer)
        }
    }
}
