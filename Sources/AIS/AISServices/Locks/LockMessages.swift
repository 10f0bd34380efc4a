package import Basics

/// The body of `LockOperation.acquire`.
package struct NamedLockRequest: Sendable, Equatable {
    /// The longest label, in bytes. The service shortens longer ones.
    package static let labelLimit = 200

    package var name: AISName
    package var lockID: UInt64
    package var mode: LockMode
    /// Whether the request gets `LockStatus.notQueued` instead of waiting.
    package var noWait: Bool
    /// How long the request may wait, in nanoseconds. `Int64.max` means "forever".
    package var timeout: Int64
    /// Tells administrators what the lock is for, for example with a command line.
    package var label: String

    package init(
        name: AISName, lockID: UInt64, mode: LockMode = .exclusive, noWait: Bool = false, timeout: Int64 = .max,
        label: String = ""
    ) {
        self.name = name
        self.lockID = lockID
        self.mode = mode
        self.noWait = noWait
        self.timeout = timeout
        self.label = label
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        self.init(
            name: try AISName(from: &reader), lockID: try reader.read(), mode: try reader.readMode(),
            noWait: try reader.readFlag(), timeout: try reader.read(), label: try reader.readText())
    }

    package func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        writer.write(lockID)
        writer.write(mode.rawValue)
        writer.write(noWait)
        writer.write(timeout)
        writer.write(label)
    }
}

/// The reply to `LockOperation.lock` and `LockOperation.acquire`: the status (1 byte) and the token (8 bytes).
package struct LockResult: Sendable, Equatable {
    package var status: LockStatus
    /// The fencing token, or 0 unless the lock was granted. It is larger than that of every earlier conflicting lock.
    /// Shared locks that are granted together have the same token.
    package var token: UInt64

    package init(status: LockStatus, token: UInt64 = 0) {
        self.status = status
        self.token = token
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        guard let status = LockStatus(rawValue: try reader.read()) else { throw reader.failure("unknown lock status") }
        self.init(status: status, token: try reader.read())
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(status.rawValue)
        writer.write(token)
    }
}

/// The holders and waiters of one resource. If the resource does not exist, there are none.
package struct LockSummary: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package var node: NodeID
        package var processID: UInt32
        package var mode: LockMode
        /// The fencing token, or 0 for a waiter.
        package var token: UInt64
        package var label: String
        /// Whether the owner has gone, and the lock stays until it is purged.
        package var isOrphan: Bool

        package init(
            node: NodeID, processID: UInt32, mode: LockMode, token: UInt64 = 0, label: String = "",
            isOrphan: Bool = false
        ) {
            self.node = node
            self.processID = processID
            self.mode = mode
            self.token = token
            self.label = label
            self.isOrphan = isOrphan
        }

        fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
            self.init(
                node: NodeID(try reader.read()), processID: try reader.read(), mode: try reader.readMode(),
                token: try reader.read(), label: try reader.readText(), isOrphan: try reader.readFlag())
        }

        fileprivate func write(to writer: inout ByteWriter) {
            writer.write(node.rawValue)
            writer.write(processID)
            writer.write(mode.rawValue)
            writer.write(token)
            writer.write(label)
            writer.write(isOrphan)
        }
    }

    package var name: AISName
    /// The locks that are held, including orphans, oldest first.
    package var holders: [Entry]
    /// The waiting requests, oldest first.
    package var waiters: [Entry]

    package init(name: AISName, holders: [Entry] = [], waiters: [Entry] = []) {
        self.name = name
        self.holders = holders
        self.waiters = waiters
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        self.init(
            name: try AISName(from: &reader), holders: try reader.readList(Entry.init(from:)),
            waiters: try reader.readList(Entry.init(from:)))
    }

    package func write(to writer: inout ByteWriter) {
        name.write(to: &writer)
        writer.writeList(holders) { $1.write(to: &$0) }
        writer.writeList(waiters) { $1.write(to: &$0) }
    }
}

extension ByteReader {
    mutating func readMode() throws(DecodingFailure) -> LockMode {
        guard let mode = LockMode(rawValue: try read()) else { throw failure("unknown lock mode") }
        return mode
    }
}
