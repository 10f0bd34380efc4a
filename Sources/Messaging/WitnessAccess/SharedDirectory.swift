internal import Basics
internal import Glibc
internal import Linux
internal import WitnessProtocol

/// A compare-and-swap register in a directory on a file server, without locks.
///
/// The record is the file `record.SERIAL` with the highest serial number. A writer creates the next one with link(2),
/// which the file server refuses if the name exists. So each file has one successor, whatever a client has cached.
///
/// - Source: docs/how-to/witness-server.md, "How the directory works"; open(2) on `O_EXCL` and NFS.
final class SharedDirectory {
    /// The newest file. An empty directory has serial number 0.
    struct Latest: Equatable {
        var serial: UInt64 = 0
        var bytes: [UInt8] = []
        var record: WitnessRecord? { WitnessRecordFile(bytes: bytes)?.record }
    }

    /// How many files are kept, so that a reader rarely finds that the file it has listed is gone.
    static let keptFiles: UInt64 = 8
    private static let recordPrefix = "record."
    private static let temporaryPrefix = "temporary."
    /// The age in seconds at which a temporary file counts as left behind by a crash.
    private static let temporaryLifetime = 3600.0

    private let path: String
    private let list: (String) -> [String]
    private var durable = Latest()

    /// - Parameter list: Lists a directory. Tests replace it to imitate a cache.
    init(path: String, list: @escaping (String) -> [String] = { Directory.names(in: $0) }) {
        self.path = path
        self.list = list
    }

    func exchange(_ request: WitnessRequest) throws(WitnessFailure) -> WitnessRecord? {
        let current = try reportingFailure { () throws(SystemCallFailure) in try latest() }
        do { try WitnessRecordFile.requireReadable(current.bytes, at: file(current.serial)) } catch {
            throw WitnessFailure(description: error.description)
        }
        guard let new = request.applied(to: current.record), new != current.record else { return current.record }
        return try reportingFailure { () throws(SystemCallFailure) in try write(new, after: current) }
    }

    private func reportingFailure<Value>(_ work: () throws(SystemCallFailure) -> Value) throws(WitnessFailure) -> Value
    {
        do { return try work() } catch {
            // The operation is left out, because it has a random file name and the text should not change.
            throw WitnessFailure(
                description: Directory.exists(path) || error.code != ENOENT
                    ? "cannot update the directory \(path) (\(error.reason))"
                    : "the directory \(path) does not exist; check that the file system is mounted")
        }
    }

    /// Returns the newest file as of some moment during the call, once it is durable.
    func latest() throws(SystemCallFailure) -> Latest {
        for _ in 0..<5 {
            // Changing the directory discards the client's cached listing. A listing with this new name is not stale.
            let probe = Self.temporaryName()
            _ = try File("\(path)/\(probe)", flags: O_WRONLY | O_CREAT | O_EXCL)
            let names = list(path)
            unlink("\(path)/\(probe)")
            guard names.contains(probe) else { continue }
            guard let serial = names.compactMap(Self.serial).max() else { return Latest() }
            guard let found = try read(serial) else { continue }
            // Its writer may have crashed before it synced the directory.
            if found != durable { try syncDirectory() }
            durable = found
            return found
        }
        throw SystemCallFailure("cannot list \(path)", code: ESTALE)
    }

    /// Tries to create the successor of `previous`, and returns the record that the directory holds afterwards.
    func write(_ record: WitnessRecord, after previous: Latest) throws(SystemCallFailure) -> WitnessRecord? {
        guard previous.serial < .max else { throw SystemCallFailure("cannot write to \(path)", code: EOVERFLOW) }
        let content = WitnessRecordFile(record: record, identity: .random(in: .min ... .max))
        let new = Latest(serial: previous.serial + 1, bytes: content.bytes)
        try offer(new)
        let result = try latest()
        guard result == new else { return result.record }
        // A second proof, which needs no listing: files are removed oldest first, so the name was never used before.
        if previous.serial != 0, try read(previous.serial) != previous {
            throw SystemCallFailure("cannot confirm \(file(new.serial))", code: ESTALE)
        }
        cleanUp(newest: new.serial)
        return record
    }

    /// Creates a complete file unless its name exists.
    ///
    /// NFS can report `EEXIST` for a link that it has made, if its first reply was lost. And a link can succeed because
    /// its name was cleaned up while this writer was delayed. So only reading afterwards tells who has won.
    private func offer(_ new: Latest) throws(SystemCallFailure) {
        let temporary = "\(path)/\(Self.temporaryName())"
        defer { unlink(temporary) }
        try Self.create(temporary, with: new.bytes)
        guard link(temporary, file(new.serial)) == 0 || errno == EEXIST else {
            throw .latest("cannot link \(temporary)")
        }
    }

    /// Removes old files. What cannot be removed now is tried again after the next write.
    private func cleanUp(newest: UInt64) {
        let names = list(path)
        for serial in names.compactMap(Self.serial).sorted() where serial < newest && newest - serial >= Self.keptFiles
        {
            guard unlink(file(serial)) == 0 || errno == ENOENT else { break }
        }
        // Both times come from the file server's clock.
        guard let now = File.modificationTime(of: file(newest)) else { return }
        for name in names where name.hasPrefix(Self.temporaryPrefix) {
            let written = File.modificationTime(of: "\(path)/\(name)") ?? now
            if now - written > Self.temporaryLifetime { unlink("\(path)/\(name)") }
        }
    }

    /// Reads a file, or returns `nil` if it has been removed.
    private func read(_ serial: UInt64) throws(SystemCallFailure) -> Latest? {
        do {
            let bytes = try File(file(serial), flags: O_RDONLY | O_NONBLOCK).read(upTo: WitnessRecordFile.readLimit)
            return Latest(serial: serial, bytes: bytes)
        } catch {
            guard error.code == ENOENT || error.code == ESTALE else { throw error }
            return nil
        }
    }

    private func syncDirectory() throws(SystemCallFailure) {
        do { try Directory.sync(containing: path + "/") } catch {
            // Some network file systems have no such operation, and leave it to the server.
            guard error.code == EINVAL else { throw error }
        }
    }

    private static func create(_ path: String, with bytes: [UInt8]) throws(SystemCallFailure) {
        let file = try File(path, flags: O_WRONLY | O_CREAT | O_EXCL, mode: 0o644)
        try file.write(bytes)
        try file.sync()
    }

    private func file(_ serial: UInt64) -> String { "\(path)/\(Self.recordPrefix)\(serial)" }

    private static func serial(of name: String) -> UInt64? {
        UInt64(name.dropFirst(recordPrefix.count)).flatMap { name == "\(recordPrefix)\($0)" ? $0 : nil }
    }

    private static func temporaryName() -> String {
        temporaryPrefix + String(UInt128.random(in: .min ... .max), radix: 36)
    }
}
