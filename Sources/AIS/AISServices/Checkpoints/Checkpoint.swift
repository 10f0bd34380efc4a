internal import Basics
internal import JSONText

/// One checkpoint and its open handles. Its methods enforce the creation attributes. For `room`, see `SectionTable`.
struct Checkpoint: Sendable {
    /// Retention times below this number of nanoseconds count as 0, like those below one tick of OpenSAF's timer.
    /// Otherwise, whether the client's very next call finds the checkpoint would depend on the speed of the network.
    private static let shortestRetention: Int64 = 10_000_000

    let name: AISName
    private(set) var attributes: CheckpointAttributes
    private(set) var sections = SectionTable()
    /// The open handles in ascending order.
    private(set) var users: [ClientKey] = []
    private(set) var isUnlinked = false
    private var activeNode: NodeID?
    /// When the checkpoint is deleted. It is `nil` while the checkpoint is open, or if it is kept forever.
    private var retentionEnd: Instant?

    init(name: AISName, attributes: CheckpointAttributes, time: Int64) throws(AISError) {
        self.name = name
        self.attributes = attributes
        if attributes.hasDefaultSection { try sections.insert(Section(id: [], lastUpdate: time), room: .max) }
    }

    /// The number of bytes that count toward `CheckpointLimits.memory`.
    var memory: Int {
        let handles = users.count * CheckpointLimits.handleOverhead
        return CheckpointLimits.checkpointOverhead + name.bytes.count + sections.memory + handles
    }

    var nextDeadline: Instant? { earlier(retentionEnd, sections.nextExpiration) }

    /// Whether the checkpoint must be deleted.
    func isObsolete(at now: Instant) -> Bool {
        users.isEmpty && (isUnlinked || retentionEnd.map { $0 <= now } ?? false)
    }

    // MARK: Handles and lifetime

    mutating func open(by user: ClientKey, room: Int) throws(AISError) {
        guard CheckpointLimits.handleOverhead <= room else { throw .noResources }
        users.insert(user, at: users.lastIndex { $0 < user }.map { $0 + 1 } ?? 0)
        retentionEnd = nil
    }

    mutating func close(in context: ServiceContext, where isClosed: (ClientKey) -> Bool) {
        users = users.filter { !isClosed($0) }
        guard users.isEmpty else { return }
        retentionEnd = context.deadline(after: attributes.retention < Self.shortestRetention ? 0 : attributes.retention)
    }

    mutating func unlink() { isUnlinked = true }

    mutating func setRetention(_ nanoseconds: Int64) throws(AISError) {
        guard nanoseconds >= 0 else { throw .invalidParameter }
        guard !isUnlinked else { throw .badOperation }
        attributes.retention = nanoseconds
    }

    mutating func setActiveReplica(on node: NodeID) throws(AISError) {
        guard attributes.needsActiveReplica else { throw .badOperation }
        activeNode = node
    }

    func requireActiveReplica() throws(AISError) {
        guard activeNode != nil || !attributes.needsActiveReplica else { throw .notExist }
    }

    // MARK: Sections

    /// Creates a section and returns its ID, which is generated if `id` is `nil`.
    mutating func createSection(
        _ id: Bytes?, data: Bytes, expiration: Expiration, time: Int64, room: Int
    ) throws(AISError) -> Bytes {
        guard !attributes.hasDefaultSection else { throw .exist }
        if let id {
            guard sections.find(id) == nil else { throw .exist }
            guard !id.isEmpty, id.count <= attributes.maxSectionIDSize else { throw .invalidParameter }
            guard id.count <= CheckpointLimits.sectionIDSize else { throw .noResources }
        }
        try checkSize(of: data)
        guard sections.all.count < attributes.maxSections else { throw .noSpace }
        let id = id ?? sections.generateID()
        let section = Section(id: Array(id), data: Array(data), expiration: expiration, lastUpdate: time)
        try sections.insert(section, room: room)
        return id
    }

    mutating func deleteSection(_ id: Bytes) throws(AISError) {
        guard !id.isEmpty else { throw .invalidParameter }
        sections.remove(at: try sections.index(of: id))
    }

    mutating func setExpiration(_ expiration: Expiration, of id: Bytes) throws(AISError) {
        guard !id.isEmpty else { throw .invalidParameter }
        sections.setExpiration(expiration, at: try sections.index(of: id))
    }

    /// Deletes the sections that have expired, and returns their IDs.
    mutating func expireSections(at now: Instant) -> [[UInt8]] { sections.expire(at: now) }

    mutating func write(_ data: Bytes, at offset: UInt64, in id: Bytes, time: Int64, room: Int) throws(AISError) {
        try checkSize(of: data)
        let index = try sections.index(of: id)
        guard offset <= CheckpointLimits.sectionSize, offset <= attributes.maxSectionSize - UInt64(data.count) else {
            throw .noResources
        }
        try sections.write(data, at: Int(offset), in: index, time: time, room: room)
    }

    mutating func overwrite(_ id: Bytes, with data: Bytes, time: Int64, room: Int) throws(AISError) {
        try checkSize(of: data)
        try sections.overwrite(at: try sections.index(of: id), with: data, time: time, room: room)
    }

    /// Returns up to `size` bytes of a section, or the rest of it if `size` is `nil`.
    func read(_ id: Bytes, at offset: UInt64, size: UInt64?) throws(AISError) -> Bytes {
        guard size ?? 0 <= attributes.maxSectionSize else { throw .invalidParameter }
        let data = sections.all[try sections.index(of: id)].data
        guard offset <= data.count else { throw .invalidParameter }
        return data[Int(offset)...].prefix(Int(clamping: size ?? .max))
    }

    private func checkSize(of data: Bytes) throws(AISError) {
        guard data.count <= attributes.maxSectionSize else { throw .invalidParameter }
    }

    // MARK: Report and state transfer

    func report(nodeName: (NodeID) -> String) -> JSON {
        let mode =
            switch attributes.mode {
            case .allReplicas: "all-replicas"
            case .activeReplica: "active-replica"
            case .activeReplicaWeak: "active-replica-weak"
            }
        let userList = users.map(\.session).map {
            JSON.object(["node": .string(nodeName($0.node)), "pid": .integer(Int64($0.processID))])
        }
        let retention: JSON = attributes.retention == .max ? .null : .integer(attributes.retention / 1_000_000)
        let active: JSON = activeNode.map { JSON.string(nodeName($0)) } ?? .null
        return .object([
            "name": .string(name.description),
            "sections": .integer(Int64(sections.all.count)),
            "size": .integer(Int64(sections.dataSize)),
            "unlinked": .bool(isUnlinked),
            "retention_ms": retention,
            "update_mode": .string(mode),
            "collocated": .bool(attributes.isCollocated),
            "active_node": active,
            "checkpoint_size": .integer(Int64(clamping: attributes.checkpointSize)),
            "max_sections": .integer(Int64(attributes.maxSections)),
            "max_section_size": .integer(Int64(clamping: attributes.maxSectionSize)),
            "max_section_id_size": .integer(Int64(clamping: attributes.maxSectionIDSize)),
            "users": .array(userList),
        ])
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        name = try AISName(from: &reader)
        guard let attributes = try CheckpointAttributes(from: &reader) else {
            throw reader.failure("a checkpoint has invalid attributes")
        }
        self.attributes = attributes
        sections = try SectionTable(from: &reader)
        users = try reader.readList(ClientKey.init(from:)).sorted()
        isUnlinked = try reader.readFlag()
        if try reader.readFlag() { activeNode = NodeID(try reader.read()) }
        retentionEnd = try reader.readDeadline()
        guard users.isEmpty || retentionEnd == nil else {
            throw reader.failure("an open checkpoint is due for deletion")
        }
    }

    func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        attributes.write(to: &writer)
        sections.write(to: &writer)
        writer.writeList(users) { $1.write(to: &$0) }
        writer.write(isUnlinked)
        writer.write(activeNode != nil)
        if let activeNode { writer.write(activeNode.rawValue) }
        writer.writeDeadline(retentionEnd)
    }
}
