internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ToolSupport

/// The pending invitations to join the cluster through one of this node's addresses. Each invitation is a file that
/// holds its expiry time, its secret and, once used, the host that used it.
///
/// A single listener process serves all invitations in the directory, so that a firewall needs only one open port. The
/// listener exits when no invitations remain. Removing the directory withdraws them all.
struct InvitationStore {
    let path: String

    init(path: String) { self.path = path }

    init(root: String?, host: String) { path = Self.baseDirectory(root: root) + "/" + host }

    /// Returns the directory under which invitations are stored. It has one subdirectory for each local address.
    static func baseDirectory(root: String?) -> String { NodeDirectory(root: root).invitations }

    /// Adds an invitation, calling `open` to start a listener if none is running.
    ///
    /// - Parameter limit: The invitation's lifetime in seconds.
    /// - Returns: The listener's port.
    func invite(
        _ secret: String, for limit: Int64, at port: UInt16?, open: () throws -> (process: pid_t, port: UInt16)
    ) throws -> UInt16 {
        try makeDirectory(path)
        chmod(path, 0o700)
        return try withLock {
            let end = Int64(time(nil)) + limit
            try writeFile(
                path + "/" + InvitationToken.name(of: secret), Array("\(end) \(secret)".utf8), mode: 0o600)
            let present = numbers(in: "door")
            if present.count == 2, kill(pid_t(present[0]), 0) == 0, port == nil || port.map(Int.init) == present[1] {
                return UInt16(clamping: present[1])
            }
            let door = try open()
            try writeFile(path + "/door", Array("\(door.process) \(door.port)".utf8), mode: 0o600)
            return door.port
        }
    }

    /// Returns the secret of an invitation that is still valid and not in use.
    func secret(named name: String) -> String? {
        let isName = !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
        return isName && name != "door" ? secret(in: name) : nil
    }

    private func secret(in file: String) -> String? {
        guard let bytes = try? readFile(path + "/" + file) else { return nil }
        let words = String(decoding: bytes, as: UTF8.self).split(separator: " ")
        guard words.count >= 2, let end = Int64(words[0]), end > Int64(time(nil)) else { return nil }
        return String(words[1])
    }

    /// Marks an invitation as in use, because each invitation admits only one host. Returns false if another host has
    /// already claimed it.
    func claim(_ name: String) -> Bool {
        (try? File.rename(path + "/" + name, to: path + "/" + name + Self.takenMark)) != nil
    }

    /// Records which host is using an invitation, just before that host receives the cluster key. If a host is already
    /// recorded, nothing changes.
    ///
    /// - Parameter machine: The joining host's name and address.
    /// - Returns: The recorded host, which differs from `machine` if another host used the invitation first.
    /// - Throws: If the invitation has been withdrawn or cannot be written.
    func bind(_ name: String, to machine: String) throws -> String {
        try withLock {
            let file = path + "/" + name + Self.takenMark
            let content = try readFile(file)
            let words = content.split(separator: UInt8(ascii: " "), maxSplits: 2)
            if words.count == 3 { return String(decoding: words[2], as: UTF8.self) }
            try overwriteFile(file, content + " \(machine)".utf8)
            return machine
        }
    }

    /// Makes an invitation available again after a failed join. If a host was recorded with `bind`, only that host can
    /// retry.
    func releaseInvitation(_ name: String) {
        try? File.rename(path + "/" + name + Self.takenMark, to: path + "/" + name)
    }

    func withdraw(_ name: String) { for mark in ["", Self.takenMark] { unlink(path + "/" + name + mark) } }

    private static let takenMark = ".taken"

    /// Deletes expired invitations and returns whether none remain. If so, the listener is unregistered, and the next
    /// invitation starts a new one.
    func stopListeningIfIdle() -> Bool {
        (try? withLock {
            let names = directoryEntries(path).filter { $0 != "door" && $0 != "lock" }
            let ended = names.filter { secret(in: $0) == nil }
            for name in ended { unlink(path + "/" + name) }
            let isEmpty = ended.count == names.count
            if isEmpty { unlink(path + "/door") }
            return isEmpty
        }) ?? true
    }

    private func numbers(in file: String) -> [Int] {
        guard let bytes = try? readFile(path + "/" + file) else { return [] }
        return String(decoding: bytes, as: UTF8.self).split(separator: " ").compactMap { Int($0) }
    }

    /// Runs `body` with an exclusive lock on the directory.
    private func withLock<Result>(_ body: () throws -> Result) throws -> Result {
        let lock = open(path + "/lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard lock >= 0 else { throw CommandFailure(.cannotCreate, SystemCallFailure.latest(path).description) }
        defer { close(lock) }
        flock(lock, LOCK_EX)
        return try body()
    }
}
