internal import Basics

/// The sections of one checkpoint.
///
/// Methods that can use more memory take `room`, the number of bytes that the service has left. They throw
/// `AISError.noResources` rather than exceed it.
struct SectionTable: Sendable {
    /// The sections in ascending order of ID.
    private(set) var all: [Section] = []
    /// The number of data bytes in all sections.
    private(set) var dataSize = 0
    /// No section expires before this time. It can be too early, if that section was deleted or given more time.
    private(set) var nextExpiration: Instant?
    private var idSize = 0
    private var lastGeneratedID: UInt32 = 0

    init() {}

    /// The number of bytes that count toward `CheckpointLimits.memory`.
    var memory: Int { dataSize + idSize + all.count * CheckpointLimits.sectionOverhead }

    /// Returns the position of a section in `all`.
    func find(_ id: Bytes) -> Int? {
        let index = position(of: id)
        return index < all.count && all[index].id[...] == id ? index : nil
    }

    func index(of id: Bytes) throws(AISError) -> Int {
        guard let index = find(id) else { throw .notExist }
        return index
    }

    /// Returns the sections whose IDs are greater than `id`, or all sections if it is `nil`.
    func sections(after id: Bytes?) -> ArraySlice<Section> {
        guard let id else { return all[...] }
        return all[position(of: id)...].drop { $0.id[...] == id }
    }

    /// Returns an unused ID of 4 bytes, as OpenSAF does. It is big-endian, so iteration follows the order of creation.
    mutating func generateID() -> Bytes {
        while true {
            lastGeneratedID &+= 1
            let id = ByteWriter.bytes { $0.write(lastGeneratedID.byteSwapped) }[...]
            if find(id) == nil { return id }
        }
    }

    /// Adds a section whose ID is not in use.
    mutating func insert(_ section: Section, room: Int) throws(AISError) {
        let needed = CheckpointLimits.sectionOverhead + section.id.count + section.data.count
        guard all.count < CheckpointLimits.sectionsPerCheckpoint, needed <= room else { throw .noResources }
        all.insert(section, at: position(of: section.id[...]))
        account(for: section)
    }

    mutating func remove(at index: Int) {
        let section = all.remove(at: index)
        dataSize -= section.data.count
        idSize -= section.id.count
        // Unused capacity does not count toward the memory limit, so it must not pile up.
        if all.capacity > 4 * all.count + 16 { all = all.map { $0 } }
    }

    /// Writes into a section. A gap between its old end and `offset` is filled with zeros.
    mutating func write(_ data: Bytes, at offset: Int, in index: Int, time: Int64, room: Int) throws(AISError) {
        let end = offset + data.count
        let growth = end - all[index].data.count
        if growth > 0 {
            guard end <= CheckpointLimits.sectionSize, growth <= room else { throw .noResources }
            all[index].data += [UInt8](repeating: 0, count: growth)
            dataSize += growth
        }
        all[index].data.replaceSubrange(offset..<end, with: data)
        all[index].lastUpdate = time
    }

    mutating func overwrite(at index: Int, with data: Bytes, time: Int64, room: Int) throws(AISError) {
        let growth = data.count - all[index].data.count
        guard growth <= room else { throw .noResources }
        // A new array releases the old one's capacity, which would otherwise escape the memory limit.
        all[index].data = Array(data)
        all[index].lastUpdate = time
        dataSize += growth
    }

    mutating func setExpiration(_ expiration: Expiration, at index: Int) {
        all[index].expiration = expiration
        nextExpiration = earlier(nextExpiration, expiration.deadline)
    }

    /// Deletes the sections that have expired, in one pass because many may expire together. Returns their IDs.
    mutating func expire(at now: Instant) -> [[UInt8]] {
        let previous = all
        var expired: [[UInt8]] = []
        (all, dataSize, idSize, nextExpiration) = ([], 0, 0, nil)
        for section in previous {
            if let deadline = section.expiration.deadline, deadline <= now {
                expired.append(section.id)
            } else {
                all.append(section)
                account(for: section)
            }
        }
        return expired
    }

    private mutating func account(for section: Section) {
        dataSize += section.data.count
        idSize += section.id.count
        nextExpiration = earlier(nextExpiration, section.expiration.deadline)
    }

    /// Returns the position of the first section whose ID is not less than `id`.
    private func position(of id: Bytes) -> Int {
        var (low, high) = (0, all.count)
        while low < high {
            let middle = (low + high) / 2
            if all[middle].id.lexicographicallyPrecedes(id) { low = middle + 1 } else { high = middle }
        }
        return low
    }

    // MARK: State transfer

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        nextExpiration = try reader.readDeadline()
        lastGeneratedID = try reader.read()
        for section in try reader.readList(Section.init(from:)) {
            guard all.last?.id.lexicographicallyPrecedes(section.id) ?? true else {
                throw reader.failure("the sections of a checkpoint are not in order")
            }
            all.append(section)
            account(for: section)
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeDeadline(nextExpiration)
        writer.write(lastGeneratedID)
        writer.writeList(all) { $1.write(to: &$0) }
    }
}

/// Returns the earlier of two deadlines, where `nil` means never.
func earlier(_ first: Instant?, _ second: Instant?) -> Instant? {
    guard let first, let second else { return first ?? second }
    return min(first, second)
}
