package import Basics
package import JSONText

/// The checkpoint service (CKPT): named collections of sections that are kept in memory on every node.
///
/// - Source: SA Forum, "Checkpoint Service", B.02.02. Where implementations differ, it follows OpenSAF.
package struct CheckpointService: ReplicatedService {
    package static let kind = ServiceKind.checkpoints

    private var store = CheckpointStore()
    private var handles = HandleTable()
    /// The sessions that receive `CheckpointCallback.changed`.
    private var trackers: Set<SessionID> = []

    package init() {}

    /// The number of bytes that count toward `CheckpointLimits.memory`.
    var memory: Int { store.memory }

    package var nextDeadline: Instant? { store.nextDeadline }

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        guard let operation = CheckpointOperation(rawValue: request.operation) else { throw AISError.notSupported }
        // A request must not see what has expired, even if the timer is late.
        expire(in: &context)
        var call = Call(caller: request.caller, reader: request.reader)
        switch operation {
        case .open: try open(&call, in: &context)
        case .close: try close(&call, in: &context)
        case .unlink: try unlink(&call, in: &context)
        case .setRetention: try setRetention(&call, in: &context)
        case .setActiveReplica: try setActiveReplica(&call, in: &context)
        case .status: try status(&call, in: &context)
        case .createSection: try createSection(&call, in: &context)
        case .deleteSection: try deleteSection(in: try resolve(&call, for: .write), &call, in: &context)
        case .setExpiration: try setExpiration(&call, in: &context)
        case .nextSection: try nextSection(&call, in: &context)
        case .write: try write(&call, in: &context)
        case .overwrite: try overwrite(&call, in: &context)
        case .read: try read(&call, in: &context)
        case .synchronize: try synchronize(&call, in: &context)
        case .track: try track(&call, in: &context)
        case .upload: try upload(&call, in: &context)
        case .overwriteWithUpload: try overwriteWithUpload(&call, in: &context)
        case .get: try get(&call, in: &context)
        case .put: try put(&call, in: &context)
        case .remove: try deleteSection(in: try store.number(of: try call.readName()), &call, in: &context)
        case .list: try list(&call, in: &context)
        }
    }

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        trackers.subtract(sessions)
        let closed = sessions.flatMap { handles.removeAll(of: $0) }
        for handle in closed { store.release(handle.upload.count) }
        for number in Set(closed.map(\.checkpoint)).sorted() {
            store.update(number, at: context.now) { checkpoint, _ in
                checkpoint.close(in: context) { sessions.contains($0.session) }
            }
        }
    }

    /// Does nothing, because no request ever waits and a checkpoint has no exclusive owner.
    package mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext) {}

    package mutating func expire(in context: inout ServiceContext) {
        var budget = CheckpointLimits.expiryCallbacks
        while let (number, sections) = store.expireNext(at: context.now) {
            guard !sections.isEmpty else { continue }
            let recipients = recipients(in: number)
            budget -= recipients.count * sections.reduce(0) { $0 + $1.count + Change.overhead }
            guard budget >= 0 else {
                Change.announce([], to: recipients, in: &context)
                continue
            }
            for start in stride(from: 0, to: sections.count, by: CheckpointLimits.vectorLength) {
                let batch = sections[start...].prefix(CheckpointLimits.vectorLength)
                Change.announce(batch.map { Change(id: $0[...]) }, to: recipients, in: &context)
            }
        }
    }

    /// Returns an array with one object for each checkpoint, sorted by name.
    package func report(nodeName: (NodeID) -> String) -> JSON {
        .array(store.all.map(\.value).sorted { $0.name < $1.name }.map { $0.report(nodeName: nodeName) })
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        store = try CheckpointStore(from: &reader)
        handles = try HandleTable(from: &reader)
        trackers = Set(try reader.readList(SessionID.init(from:)))
        do { try store.reserve(handles.uploadSize) } catch {
            throw reader.failure("the uploads exceed the memory limit")
        }
    }

    package func write(to writer: inout ByteWriter) {
        store.write(to: &writer)
        handles.write(to: &writer)
        writer.writeList(trackers.sorted()) { $1.write(to: &$0) }
    }

    // MARK: Checkpoints

    private mutating func open(_ call: inout Call, in context: inout ServiceContext) throws {
        let (key, name) = (try call.readHandle(), try call.readName())
        let flags = CheckpointOpenFlags(rawValue: try call.reader.read())
        guard flags.isValid else { throw AISError.badFlags }
        guard try call.reader.readFlag() == flags.contains(.create) else { throw AISError.invalidParameter }
        let wanted = flags.contains(.create) ? try call.readAttributes() : nil
        try handles.checkNew(key)
        let number: CheckpointStore.Number
        if let wanted, store.find(name) == nil {
            number = try store.create(name, attributes: wanted, time: context.wallTime) {
                try $0.open(by: key, room: $1)
            }
        } else {
            number = try store.number(of: name)
            try store.update(number, at: context.now) { checkpoint, room in
                if let wanted, !checkpoint.attributes.matches(wanted) { throw AISError.exist }
                try checkpoint.open(by: key, room: room)
            }
        }
        handles.insert(HandleTable.Handle(checkpoint: number, flags: flags), as: key)
        context.reply(to: call.caller, try store.checkpoint(number).attributes.write)
    }

    private mutating func close(_ call: inout Call, in context: inout ServiceContext) throws {
        let key = try call.readHandle()
        let handle = try handles.remove(key)
        store.release(handle.upload.count)
        store.update(handle.checkpoint, at: context.now) { checkpoint, _ in
            checkpoint.close(in: context) { $0 == key }
        }
        context.reply(to: call.caller)
    }

    private mutating func unlink(_ call: inout Call, in context: inout ServiceContext) throws {
        try store.unlink(try call.readName(), at: context.now)
        context.reply(to: call.caller)
    }

    private mutating func setRetention(_ call: inout Call, in context: inout ServiceContext) throws {
        let number = try handles.checkpoint(of: try call.readHandle(), for: [])
        let retention = try call.reader.read(Int64.self)
        try store.update(number, at: context.now) { checkpoint, _ in try checkpoint.setRetention(retention) }
        context.reply(to: call.caller)
    }

    private mutating func setActiveReplica(_ call: inout Call, in context: inout ServiceContext) throws {
        let key = try call.readHandle()
        try store.update(try handles.checkpoint(of: key, for: .write), at: context.now) { checkpoint, _ in
            try checkpoint.setActiveReplica(on: key.session.node)
        }
        context.reply(to: call.caller)
    }

    private func status(_ call: inout Call, in context: inout ServiceContext) throws {
        let checkpoint = try store.checkpoint(try resolve(&call, for: []))
        context.reply(to: call.caller) { writer in
            checkpoint.attributes.write(to: &writer)
            writer.write(UInt32(clamping: checkpoint.sections.all.count))
            writer.write(UInt64(checkpoint.sections.dataSize))
        }
    }

    /// Only checks the request, because the replicas are always up to date.
    private func synchronize(_ call: inout Call, in context: inout ServiceContext) throws {
        let checkpoint = try store.checkpoint(try resolve(&call, for: .write))
        guard checkpoint.attributes.mode != .allReplicas else { throw AISError.badOperation }
        context.reply(to: call.caller)
    }

    /// Reads a handle and returns its checkpoint, if the handle has the given flags and the sections may be used.
    ///
    /// Some calls need a flag only from version B.02 on. The library checks those, because it knows the version.
    private func resolve(_ call: inout Call, for access: CheckpointOpenFlags) throws -> CheckpointStore.Number {
        let number = try handles.checkpoint(of: try call.readHandle(), for: access)
        try store.checkpoint(number).requireActiveReplica()
        return number
    }

    // MARK: Sections

    private mutating func createSection(_ call: inout Call, in context: inout ServiceContext) throws {
        let number = try resolve(&call, for: .write)
        let (isGenerated, given) = (try call.reader.readFlag(), try call.reader.readSlice())
        let (expiration, data) = (Expiration(try call.reader.read(), in: context), try call.reader.readSlice())
        let created = try store.update(number, at: context.now) { checkpoint, room in
            try checkpoint.createSection(
                isGenerated ? nil : given, data: data, expiration: expiration, time: context.wallTime, room: room)
        }
        guard let id = created else { throw AISError.notExist }
        announce([Change(id: id, data: data)], in: number, &context)
        context.reply(to: call.caller) { $0.writeBytes(Array(id)) }
    }

    private mutating func deleteSection(
        in number: CheckpointStore.Number, _ call: inout Call, in context: inout ServiceContext
    ) throws {
        let id = try call.reader.readSlice()
        try store.update(number, at: context.now) { checkpoint, _ in try checkpoint.deleteSection(id) }
        announce([Change(id: id)], in: number, &context)
        context.reply(to: call.caller)
    }

    private mutating func setExpiration(_ call: inout Call, in context: inout ServiceContext) throws {
        let number = try resolve(&call, for: .write)
        let (id, time) = (try call.reader.readSlice(), try call.reader.read(Int64.self))
        // OpenSAF refuses a time in the past, but compares it with a clock that counts whole seconds.
        guard time >= max(context.wallTime, 0) - 1_000_000_000 else { throw AISError.invalidParameter }
        let expiration = Expiration(time, in: context)
        try store.update(number, at: context.now) { checkpoint, _ in try checkpoint.setExpiration(expiration, of: id) }
        context.reply(to: call.caller)
    }

    private func nextSection(_ call: inout Call, in context: inout ServiceContext) throws {
        let checkpoint = try store.checkpoint(try resolve(&call, for: []))
        guard let filter = SectionFilter(rawValue: try call.reader.read()) else { throw AISError.invalidParameter }
        let time = try call.reader.read(Int64.self)
        let rest = checkpoint.sections.sections(after: try call.reader.readOptionalSlice())
        guard let section = rest.first(where: { filter.includes($0.expiration, comparedWith: time) }) else {
            throw AISError.noSections
        }
        context.reply(to: call.caller, section.writeDescriptor)
    }

    // MARK: Data

    private mutating func write(_ call: inout Call, in context: inout ServiceContext) throws {
        let number = try resolve(&call, for: .write)
        let changes = try call.readVector {
            Change(id: try $0.readSlice(), offset: try $0.read(), data: try $0.readSlice())
        }
        var written = 0
        var failure: AISError?
        do {
            for change in changes {
                try store.update(number, at: context.now) { checkpoint, room in
                    try checkpoint.write(
                        change.data, at: change.offset, in: change.id, time: context.wallTime, room: room)
                }
                written += 1
            }
        } catch let error as AISError { failure = error }
        if written > 0 { announce(Array(changes[..<written]), in: number, &context) }
        context.reply(to: call.caller, error: failure) { if failure != nil { $0.write(UInt32(written)) } }
    }

    private mutating func overwrite(_ call: inout Call, in context: inout ServiceContext) throws {
        let number = try resolve(&call, for: .write)
        try apply(Change(id: try call.reader.readSlice(), data: try call.reader.readSlice()), to: number, &context)
        context.reply(to: call.caller)
    }

    private mutating func upload(_ call: inout Call, in context: inout ServiceContext) throws {
        let key = try call.readHandle()
        _ = try handles.checkpoint(of: key, for: .write)
        let (offset, data) = (try call.reader.read(UInt64.self), try call.reader.readSlice())
        if offset == 0 { store.release(handles.takeUpload(of: key).count) }
        let size = handles.uploadSize(of: key)
        guard offset == size else { throw AISError.invalidParameter }
        guard size + data.count <= CheckpointLimits.sectionSize else { throw AISError.noResources }
        try store.reserve(data.count)
        handles.appendUpload(data, to: key)
        context.reply(to: call.caller)
    }

    private mutating func overwriteWithUpload(_ call: inout Call, in context: inout ServiceContext) throws {
        let (key, id) = (try call.readHandle(), try call.reader.readSlice())
        let number = try handles.checkpoint(of: key, for: .write)
        let data = handles.takeUpload(of: key)
        store.release(data.count)
        try store.checkpoint(number).requireActiveReplica()
        try apply(Change(id: id, data: data[...]), to: number, &context)
        context.reply(to: call.caller)
    }

    /// Overwrites a section.
    private mutating func apply(_ change: Change, to number: CheckpointStore.Number, _ context: inout ServiceContext)
        throws
    {
        try store.update(number, at: context.now) { checkpoint, room in
            try checkpoint.overwrite(change.id, with: change.data, time: context.wallTime, room: room)
        }
        announce([change], in: number, &context)
    }

    private func read(_ call: inout Call, in context: inout ServiceContext) throws {
        let checkpoint = try store.checkpoint(try resolve(&call, for: .read))
        let ranges: [(id: Bytes, offset: UInt64, size: UInt64?)] = try call.readVector { reader in
            let (id, offset) = (try reader.readSlice(), try reader.read(UInt64.self))
            return (id, offset, try reader.readFlag() ? try reader.read(UInt64.self) : nil)
        }
        var results: [Bytes] = []
        var total = 0
        var failure: AISError?
        do throws(AISError) {
            for range in ranges {
                let data = try checkpoint.read(range.id, at: range.offset, size: range.size)
                total += data.count
                guard total <= CheckpointLimits.replyData else { throw .noResources }
                results.append(data)
            }
        } catch { failure = error }
        context.reply(to: call.caller, error: failure) { $0.writeList(results) { $0.writeBytes(Array($1)) } }
    }

    // MARK: Tracking

    private mutating func track(_ call: inout Call, in context: inout ServiceContext) throws {
        let session = call.caller.session
        if try call.reader.readFlag() {
            let hasRoom = trackers.count < CheckpointLimits.trackingSessions
            guard hasRoom || trackers.contains(session) else { throw AISError.noResources }
            trackers.insert(session)
        } else if trackers.remove(session) == nil {
            throw AISError.notExist
        }
        context.reply(to: call.caller)
    }

    private func announce(_ changes: [Change], in number: CheckpointStore.Number, _ context: inout ServiceContext) {
        Change.announce(changes, to: recipients(in: number), in: &context)
    }

    /// Returns the lowest handle of each tracking session that has the checkpoint open.
    private func recipients(in number: CheckpointStore.Number) -> [ClientKey] {
        guard !trackers.isEmpty, let users = try? store.checkpoint(number).users else { return [] }
        var recipients: [ClientKey] = []
        var previous: SessionID?
        for user in users where user.session != previous {
            previous = user.session
            if trackers.contains(user.session) { recipients.append(user) }
        }
        return recipients
    }

    // MARK: Access by name

    private func get(_ call: inout Call, in context: inout ServiceContext) throws {
        let checkpoint = try store.checkpoint(try store.number(of: try call.readName()))
        let data = try checkpoint.read(try call.reader.readSlice(), at: 0, size: nil)
        guard data.count <= CheckpointLimits.replyData else { throw AISError.noResources }
        context.reply(to: call.caller) { $0.writeBytes(Array(data)) }
    }

    private mutating func put(_ call: inout Call, in context: inout ServiceContext) throws {
        let (name, id, data) = (try call.readName(), try call.reader.readSlice(), try call.reader.readSlice())
        guard let condition = PutCondition(rawValue: try call.reader.read()) else { throw AISError.invalidParameter }
        let expected = condition == .ifEqual ? try call.reader.readSlice() : nil
        let time = context.wallTime
        func change(_ checkpoint: inout Checkpoint, room: Int) throws {
            let index = checkpoint.sections.find(id)
            let isEqual = index.map { checkpoint.sections.all[$0].data[...] == expected } ?? false
            guard condition == .always || (condition == .ifAbsent ? index == nil : isEqual) else {
                throw AISError.failedOperation
            }
            if index != nil { return try checkpoint.overwrite(id, with: data, time: time, room: room) }
            guard !checkpoint.attributes.hasDefaultSection else { throw AISError.noSpace }
            _ = try checkpoint.createSection(id, data: data, expiration: .never, time: time, room: room)
        }
        if let number = store.find(name) {
            try store.update(number, at: context.now, change)
            announce([Change(id: id, data: data)], in: number, &context)
        } else {
            _ = try store.create(name, attributes: .standard, time: time, prepare: change)
        }
        context.reply(to: call.caller)
    }

    private func list(_ call: inout Call, in context: inout ServiceContext) throws {
        let checkpoint = try store.checkpoint(try store.number(of: try call.readName()))
        let rest = checkpoint.sections.sections(after: try call.reader.readOptionalSlice())
        context.reply(to: call.caller) { writer in
            writer.writeList(Array(rest.prefix(CheckpointLimits.listLength))) { $1.writeDescriptor(to: &$0) }
            writer.write(rest.count > CheckpointLimits.listLength)
        }
    }
}
