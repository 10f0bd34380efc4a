internal import Basics

/// The open checkpoint handles of all sessions.
struct HandleTable: Sendable {
    struct Handle: Sendable {
        let checkpoint: CheckpointStore.Number
        let flags: CheckpointOpenFlags
        /// The data from `CheckpointOperation.upload`.
        var upload: [UInt8] = []
    }

    private var sessions: [SessionID: [UInt64: Handle]] = [:]

    init() {}

    var uploadSize: Int { sessions.values.lazy.flatMap(\.values).reduce(0) { $0 + $1.upload.count } }

    /// Returns the checkpoint of a handle that was opened with at least the given flags.
    func checkpoint(of key: ClientKey, for access: CheckpointOpenFlags) throws(AISError) -> CheckpointStore.Number {
        guard let handle = sessions[key.session]?[key.id] else { throw .badHandle }
        guard handle.flags.isSuperset(of: access) else { throw .access }
        return handle.checkpoint
    }

    /// Throws unless the handle can be added.
    func checkNew(_ key: ClientKey) throws(AISError) {
        guard let handles = sessions[key.session] else { return }
        guard handles[key.id] == nil else { throw .badHandle }
        guard handles.count < CheckpointLimits.handlesPerSession else { throw .noResources }
    }

    mutating func insert(_ handle: Handle, as key: ClientKey) { sessions[key.session, default: [:]][key.id] = handle }

    mutating func remove(_ key: ClientKey) throws(AISError) -> Handle {
        guard let handle = sessions[key.session]?.removeValue(forKey: key.id) else { throw .badHandle }
        if sessions[key.session]?.isEmpty == true { sessions[key.session] = nil }
        return handle
    }

    /// Removes a session's handles, and returns them in no particular order.
    mutating func removeAll(of session: SessionID) -> [Handle] {
        sessions.removeValue(forKey: session).map { Array($0.values) } ?? []
    }

    func uploadSize(of key: ClientKey) -> Int { sessions[key.session]?[key.id]?.upload.count ?? 0 }

    mutating func appendUpload(_ data: Bytes, to key: ClientKey) {
        sessions[key.session]?[key.id]?.upload.append(contentsOf: data)
    }

    mutating func takeUpload(of key: ClientKey) -> [UInt8] {
        defer { sessions[key.session]?[key.id]?.upload = [] }
        return sessions[key.session]?[key.id]?.upload ?? []
    }

    // MARK: State transfer

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        for _ in 0..<(try reader.readCount(eachAtLeast: 8)) {
            let key = try ClientKey(from: &reader)
            let handle = Handle(
                checkpoint: try reader.read(), flags: CheckpointOpenFlags(rawValue: try reader.read()),
                upload: try reader.readBytes())
            insert(handle, as: key)
        }
    }

    func write(to writer: inout ByteWriter) {
        var entries: [(key: ClientKey, handle: Handle)] = []
        for (session, handles) in sessions {
            for (id, handle) in handles { entries.append((ClientKey(session, id), handle)) }
        }
        writer.writeList(entries.sorted { $0.key < $1.key }) { writer, entry in
            entry.key.write(to: &writer)
            writer.write(entry.handle.checkpoint)
            writer.write(entry.handle.flags.rawValue)
            writer.writeBytes(entry.handle.upload)
        }
    }
}
