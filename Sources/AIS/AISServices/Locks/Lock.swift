internal import Basics
internal import JSONText

/// The flags of `LockOperation.lock`. The first two have the numbers of `SaLckLockFlagsT`.
package struct LockFlags: OptionSet, Sendable {
    package let rawValue: UInt32

    package init(rawValue: UInt32) { self.rawValue = rawValue }

    /// The request gets `LockStatus.notQueued` instead of waiting.
    package static let noQueue = LockFlags(rawValue: 1)
    /// The lock becomes an orphan if its owner goes away. The request does not wait for other orphans.
    package static let orphan = LockFlags(rawValue: 2)
    /// Waiting for a lock of the same session is not a deadlock, because the waiter callback may release that lock.
    package static let waitsForOwnLocks = LockFlags(rawValue: 0x1_0000)

    static let all: LockFlags = [.noQueue, .orphan, .waitsForOwnLocks]
}

/// A lock that is held, or a request that is waiting.
struct Lock: Sendable {
    /// The session and the lock ID. The session may reuse the ID of an orphan.
    let key: ClientKey
    /// The handle through which the lock was requested, or `nil` if it was requested by name.
    let handle: UInt64?
    let mode: LockMode
    let flags: LockFlags
    /// The ID of the request, for the reply.
    let requestID: UInt64
    var waiterSignal: UInt64 = 0
    var label = ""
    /// The fencing token, or 0 until the lock is granted.
    var token: UInt64 = 0
    var isOrphan = false

    var session: SessionID { key.session }
    var caller: ClientKey { ClientKey(session, requestID) }
    /// Whether the request queues behind earlier ones, even if it is compatible with the locks that are held.
    var isFair: Bool { handle == nil }

    var summary: LockSummary.Entry {
        LockSummary.Entry(
            node: session.node, processID: session.processID, mode: mode, token: token, label: label, isOrphan: isOrphan
        )
    }

    func report(nodeName: (NodeID) -> String) -> JSON {
        var members = [
            JSON.Member("node", .string(nodeName(session.node))),
            JSON.Member("pid", .integer(Int64(session.processID))),
            JSON.Member("mode", .string(mode == .shared ? "shared" : "exclusive")),
        ]
        if token != 0 { members.append(JSON.Member("token", .integer(Int64(clamping: token)))) }
        if !label.isEmpty { members.append(JSON.Member("label", .string(label))) }
        return .object(members)
    }
}

extension Lock {
    init(_ request: NamedLockRequest, from caller: ClientKey) {
        self.init(
            key: ClientKey(caller.session, request.lockID), handle: nil, mode: request.mode,
            flags: request.noWait ? .noQueue : [], requestID: caller.id)
        for scalar in request.label.unicodeScalars {
            guard label.utf8.count + UTF8.width(scalar) <= NamedLockRequest.labelLimit else { break }
            label.unicodeScalars.append(scalar)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let key = try ClientKey(from: &reader)
        let handle: UInt64? = try reader.readFlag() ? try reader.read(UInt64.self) : nil
        self.init(
            key: key, handle: handle, mode: try reader.readMode(), flags: LockFlags(rawValue: try reader.read()),
            requestID: try reader.read(), waiterSignal: try reader.read(), label: try reader.readText(),
            token: try reader.read(), isOrphan: try reader.readFlag())
    }

    func write(to writer: inout ByteWriter) {
        key.write(to: &writer)
        writer.write(handle != nil)
        if let handle { writer.write(handle) }
        writer.write(mode.rawValue)
        writer.write(flags.rawValue)
        writer.write(requestID)
        writer.write(waiterSignal)
        writer.write(label)
        writer.write(token)
        writer.write(isOrphan)
    }
}
