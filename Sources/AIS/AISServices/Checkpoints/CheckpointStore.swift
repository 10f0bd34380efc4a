internal import Basics

/// All checkpoints, with their names, their deadlines and the memory that they use.
struct CheckpointStore: Sendable {
    /// Identifies a checkpoint. The name cannot, because an unlinked checkpoint's name may be reused while it is open.
    typealias Number = UInt64

    private var checkpoints: [Number: Checkpoint] = [:]
    private var numbers: [AISName: Number] = [:]
    private var deadlines = Deadlines<Number>()
    private var lastNumber: Number = 0
    /// The number of bytes in use, including reservations.
    private(set) var memory = 0

    init() {}

    var nextDeadline: Instant? { deadlines.earliest }

    /// All checkpoints in the order of their creation.
    var all: [(key: Number, value: Checkpoint)] { checkpoints.sorted { $0.key < $1.key } }

    private var room: Int { max(CheckpointLimits.memory - memory, 0) }

    func find(_ name: AISName) -> Number? { numbers[name] }

    func number(of name: AISName) throws(AISError) -> Number {
        guard let number = numbers[name] else { throw .notExist }
        return number
    }

    /// Returns a checkpoint for reading. Keeping the result during `update` would make that copy the sections.
    func checkpoint(_ number: Number) throws(AISError) -> Checkpoint {
        guard let checkpoint = checkpoints[number] else { throw .notExist }
        return checkpoint
    }

    /// Creates a checkpoint, unless `prepare` throws. It receives the checkpoint and the number of bytes left.
    mutating func create(
        _ name: AISName, attributes: CheckpointAttributes, time: Int64, prepare: (inout Checkpoint, Int) throws -> Void
    ) throws -> Number {
        guard !name.bytes.isEmpty else { throw AISError.invalidParameter }
        var checkpoint = try Checkpoint(name: name, attributes: attributes, time: time)
        let left = room - checkpoint.memory
        guard checkpoints.count < CheckpointLimits.checkpoints, left >= 0 else { throw AISError.noResources }
        try prepare(&checkpoint, left)
        lastNumber &+= 1
        insert(checkpoint, as: lastNumber)
        return lastNumber
    }

    /// Changes a checkpoint in place, and deletes it if it has become obsolete. `change` receives the checkpoint and the
    /// number of bytes left. Returns its result, or `nil` if there is no such checkpoint.
    @discardableResult
    mutating func update<Result>(
        _ number: Number, at now: Instant, _ change: (inout Checkpoint, Int) throws -> Result
    ) rethrows -> Result? {
        guard let index = checkpoints.index(forKey: number) else { return nil }
        let (oldMemory, oldDeadline) = (checkpoints.values[index].memory, checkpoints.values[index].nextDeadline)
        defer {
            let checkpoint = checkpoints.values[index]
            memory += checkpoint.memory - oldMemory
            if checkpoint.nextDeadline != oldDeadline { deadlines[number] = checkpoint.nextDeadline }
            if checkpoint.isObsolete(at: now) { remove(number) }
        }
        let left = room
        return try change(&checkpoints.values[index], left)
    }

    mutating func unlink(_ name: AISName, at now: Instant) throws(AISError) {
        guard let number = numbers.removeValue(forKey: name) else { throw .notExist }
        update(number, at: now) { checkpoint, _ in checkpoint.unlink() }
    }

    /// Handles the earliest deadline if it is due. Returns its checkpoint and the IDs of the sections that expired.
    mutating func expireNext(at now: Instant) -> (number: Number, sections: [[UInt8]])? {
        guard let number = deadlines.takeDue(at: now) else { return nil }
        return (number, update(number, at: now) { checkpoint, _ in checkpoint.expireSections(at: now) } ?? [])
    }

    /// Counts memory that is held outside the checkpoints.
    mutating func reserve(_ size: Int) throws(AISError) {
        guard size <= room else { throw .noResources }
        memory += size
    }

    mutating func release(_ size: Int) { memory -= size }

    private mutating func insert(_ checkpoint: Checkpoint, as number: Number) {
        checkpoints[number] = checkpoint
        if !checkpoint.isUnlinked { numbers[checkpoint.name] = number }
        deadlines[number] = checkpoint.nextDeadline
        memory += checkpoint.memory
    }

    private mutating func remove(_ number: Number) {
        guard let checkpoint = checkpoints.removeValue(forKey: number) else { return }
        if !checkpoint.isUnlinked { numbers[checkpoint.name] = nil }
        deadlines[number] = nil
        memory -= checkpoint.memory
    }

    // MARK: State transfer

    /// Decodes the checkpoints. Reservations are not included; their owner must make them again.
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        lastNumber = try reader.read()
        for _ in 0..<(try reader.readCount(eachAtLeast: 8)) {
            let number = try reader.read(Number.self)
            let checkpoint = try Checkpoint(from: &reader)
            let hasUniqueName = checkpoint.isUnlinked || numbers[checkpoint.name] == nil
            guard number <= lastNumber, checkpoints[number] == nil, hasUniqueName else {
                throw reader.failure("checkpoint \(checkpoint.name) has an invalid number or a duplicate name")
            }
            insert(checkpoint, as: number)
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(lastNumber)
        writer.writeList(all) { writer, entry in
            writer.write(entry.key)
            entry.value.write(to: &writer)
        }
    }
}
