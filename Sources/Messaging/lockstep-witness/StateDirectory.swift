internal import Basics
internal import CLinux
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import WitnessAccess
internal import WitnessProtocol

/// The witness's files: `ID/key` and `ID/record` for each registered cluster.
struct StateDirectory: Sendable {
    let path: String

    func keyFile(_ cluster: String) -> String { "\(path)/\(cluster)/key" }
    func recordFile(_ cluster: String) -> String { "\(path)/\(cluster)/record" }

    /// Makes root continue as the directory's owner. New files then belong to the service, and the service's user
    /// cannot mislead root with symbolic links.
    func becomeOwner() throws(SystemCallFailure) {
        var status = stat()
        guard stat(path, &status) == 0, access(path, R_OK | X_OK) == 0 else { throw .latest("cannot open \(path)") }
        guard geteuid() == 0, status.st_uid != 0 else { return }
        guard setgroups(0, nil) == 0, setgid(status.st_gid) == 0, setuid(status.st_uid) == 0 else {
            throw .latest("cannot switch to the owner of \(path)")
        }
    }

    // MARK: - Clusters

    var clusters: [String] {
        Directory.names(in: path).filter {
            WitnessSettings.isValid(id: $0) && (access(keyFile($0), F_OK) == 0 || errno == EACCES)
        }
    }

    /// Returns a cluster's key, or `nil` if the cluster is not registered.
    func key(of cluster: String) throws(SystemCallFailure) -> WitnessKey? {
        let text: String
        do { text = try File.readText(keyFile(cluster), limit: WitnessKey.fileLimit) } catch {
            guard error.code == ENOENT || error.code == ENOTDIR else { throw error }
            return nil
        }
        guard let key = WitnessKey(text: text) else {
            throw SystemCallFailure("cannot read a key from \(keyFile(cluster))", code: EBADMSG)
        }
        return key
    }

    /// Registers a cluster, and returns `false` if it already has another key.
    func add(_ cluster: String, key: WitnessKey) throws(SystemCallFailure) -> Bool {
        try Directory.create("\(path)/\(cluster)", mode: 0o700)
        let temporary = "\(keyFile(cluster)).\(getpid())"
        defer { unlink(temporary) }
        try File.replace(temporary, with: Array(key.text.utf8), permissions: .exactly(0o600))
        guard link(temporary, keyFile(cluster)) == 0 || errno == EEXIST else {
            throw .latest("cannot create \(keyFile(cluster))")
        }
        try Directory.sync(containing: keyFile(cluster))
        try Directory.sync(containing: "\(path)/\(cluster)")
        return try self.key(of: cluster) == key
    }

    /// Removes a cluster's key and record, and returns `false` if there were none.
    func remove(_ cluster: String) throws(SystemCallFailure) -> Bool {
        // The rename takes both away at once, even if the server is writing.
        let removed = "\(path)/\(cluster).removed.\(getpid())"
        do { try File.rename("\(path)/\(cluster)", to: removed) } catch {
            guard error.code == ENOENT else { throw error }
            return false
        }
        try Directory.sync(containing: removed)
        for name in Directory.names(in: removed, followingLink: false) { unlink("\(removed)/\(name)") }
        guard rmdir(removed) == 0 else { throw .latest("cannot remove \(removed)") }
        return true
    }

    // MARK: - Records

    /// Returns a cluster's record, or `nil` if its file is missing or damaged.
    ///
    /// - Throws: `SystemCallFailure` or `NewerFormat`.
    func record(of cluster: String) throws -> WitnessRecord? {
        do {
            let file = try File(recordFile(cluster), flags: O_RDONLY)
            let bytes = try file.read(upTo: WitnessRecordFile.readLimit)
            try WitnessRecordFile.requireReadable(bytes, at: recordFile(cluster))
            guard var stored = WitnessRecordFile(bytes: bytes) else { return nil }
            stored.record.isRestored = try stored.identity != Self.identity(of: file)
            return stored.record
        } catch let error as SystemCallFailure where error.code == ENOENT {
            return nil
        }
    }

    /// Replaces a cluster's record atomically. It is durable only after `Directory.sync(containing:)`.
    func write(_ record: WitnessRecord, of cluster: String) throws(SystemCallFailure) {
        // Every record gets a new file, so that a backup is recognized even if it is copied over the current file.
        let temporary = recordFile(cluster) + ".new"
        unlink(temporary)
        let file = try File(temporary, flags: O_WRONLY | O_CREAT | O_EXCL)
        try file.write(WitnessRecordFile(record: record, identity: try Self.identity(of: file)).bytes)
        try file.sync()
        try File.rename(temporary, to: recordFile(cluster))
    }

    /// Returns the inode number and creation time, which no backup tool can restore.
    private static func identity(of file: borrowing File) throws(SystemCallFailure) -> UInt128 {
        var (inode, birth): (UInt64, UInt64) = (0, 0)
        guard lockstep_file_identity(file.descriptor, &inode, &birth) == 0 else {
            let code = errno
            throw SystemCallFailure("cannot get the status of \(file.path)", code: code)
        }
        return UInt128(inode) << 64 | UInt128(birth)
    }
}

extension WitnessRecord {
    /// The record's state, for the log and for `list`.
    var summary: String { (owner.map { "node \($0)" } ?? "open") + (isRestored ? " (restored)" : "") }
}
