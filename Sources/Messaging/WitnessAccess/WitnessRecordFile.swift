package import Basics
package import WitnessProtocol

/// The content of a file that holds a witness's record.
package struct WitnessRecordFile: Sendable, Equatable {
    /// More than the length of an intact file, so that reading this much reveals extra bytes.
    package static let readLimit = 128
    private static let name = Array("LSWR".utf8)
    private static let magic = name + [UInt8(StoredFormat.witnessRecord.version)]

    package var record: WitnessRecord
    /// Tells this file from others with the same record. A server stores the inode number and creation time here.
    package var identity: UInt128

    package init(record: WitnessRecord, identity: UInt128) {
        self.record = record
        self.identity = identity
    }

    /// Throws if a later release has written a file. It would otherwise count as damaged, and be replaced.
    package static func requireReadable(_ bytes: [UInt8], at path: String) throws(NewerFormat) {
        guard bytes.starts(with: name), let version = bytes.dropFirst(name.count).first else { return }
        try StoredFormat.witnessRecord.requireReadable(String(version), of: path)
    }

    /// Decodes a file, or returns `nil` if it is damaged.
    package init?(bytes: [UInt8]) {
        var reader = ByteReader(bytes.dropFirst(Self.magic.count))
        guard let record = try? reader.readRecord(), let identity = try? reader.read(UInt128.self) else { return nil }
        self.init(record: record, identity: identity)
        // This checks the magic number, the checksum and the length.
        guard self.bytes == bytes else { return nil }
    }

    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.append(Self.magic)
        writer.write(record: record)
        writer.write(identity)
        writer.write(FNV1a(writer.bytes).value)
        return writer.bytes
    }
}

private enum RecordFlag {
    static let exists: UInt8 = 1
    static let hasOwner: UInt8 = 2
    static let hasStopped: UInt8 = 4
    static let isRestored: UInt8 = 8
}

extension ByteWriter {
    /// Writes a record, or its absence, as 29 bytes.
    mutating func write(record: WitnessRecord?) {
        var flags: UInt8 = record == nil ? 0 : RecordFlag.exists
        if record?.owner != nil { flags |= RecordFlag.hasOwner }
        if record?.stoppedAfterRing != nil { flags |= RecordFlag.hasStopped }
        if record?.isRestored == true { flags |= RecordFlag.isRestored }
        write(flags)
        write(record?.version ?? 0)
        write(record?.author ?? 0)
        write(record?.owner?.rawValue ?? 0)
        write(record?.stoppedAfterRing ?? 0)
    }
}

extension ByteReader {
    mutating func readRecord() throws(DecodingFailure) -> WitnessRecord? {
        let (flags, version, author) = (try read(UInt8.self), try read(UInt64.self), try read(UInt64.self))
        let (owner, ring) = (try read(UInt32.self), try read(UInt64.self))
        guard flags & RecordFlag.exists != 0 else { return nil }
        return WitnessRecord(
            version: version, author: author, owner: flags & RecordFlag.hasOwner == 0 ? nil : NodeID(owner),
            stoppedAfterRing: flags & RecordFlag.hasStopped == 0 ? nil : ring,
            isRestored: flags & RecordFlag.isRestored != 0)
    }
}
