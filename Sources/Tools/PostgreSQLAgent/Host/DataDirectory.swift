internal import CommandLineSupport
internal import Glibc
internal import PostgreSQLRules
internal import SystemAccess

/// The files of a database on this node. Every access has the rights of the database's user.
struct DataDirectory {
    let path: String
    let user: DatabaseUser

    var passwordFile: String { path + "/lockstep.pgpass" }
    private var labelFile: String { path + "/lockstep.label" }

    func contains(_ name: String) -> Bool { (try? user.acting { fileExists("\(path)/\(name)") }) == true }

    func text(of name: String) -> String? { try? user.acting { try File.readText("\(path)/\(name)", limit: 1 << 20) } }

    var data: LocalData {
        // The system identifier is the first field of the control file in every release.
        let start = try? user.acting { try File(path + "/global/pg_control", flags: O_RDONLY).read(upTo: 8) }
        let system = start?.count == 8 ? start?.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) } : nil
        return LocalData(
            system: system.flatMap { $0 == 0 ? nil : String($0) },
            label: text(of: "lockstep.label").flatMap(DataLabel.init), isBackup: contains("backup_label"))
    }

    /// Durably writes the label, or removes it.
    func setLabel(_ label: DataLabel?) throws {
        try user.acting {
            if let label { return try File.replace(labelFile, with: Array(label.description.utf8)) }
            if unlink(labelFile) == 0 {
                try Directory.sync(containing: labelFile)
            } else if errno != ENOENT {
                throw SystemCallFailure.latest("cannot remove \(labelFile)")
            }
        }
    }

    /// Whether a server would start as a standby.
    var isStandby: Bool { contains("standby.signal") }

    func setStandby(_ isStandby: Bool) throws {
        guard isStandby != self.isStandby else { return }
        let signal = path + "/standby.signal"
        try user.acting { if isStandby { try File.replace(signal, with: []) } else { unlink(signal) } }
    }

    /// Sets values in `postgresql.auto.conf`, which overrides all other files. `ALTER SYSTEM` would need a running server.
    ///
    /// - Returns: Whether the file has changed.
    @discardableResult
    func configure(_ values: [String: String]) throws -> Bool {
        let file = path + "/postgresql.auto.conf"
        return try user.acting {
            let old = fileExists(file) ? try File.readText(file).split(separator: "\n").map(String.init) : []
            let own = values.map { "\($0.key) = \(settingLiteral($0.value))" }.sorted()
            let others = old.filter { values[trimmed($0).prefix { $0 != "=" && !$0.isWhitespace }.lowercased()] == nil }
            guard (others + own).sorted() != old.sorted() else { return false }
            try File.replace(file, with: Array((others + own).map { $0 + "\n" }.joined().utf8))
            return true
        }
    }

    /// Stores the password for the server's own connections, which keeps it out of `primary_conninfo`.
    func store(password: String) throws {
        let escaped = password.replacing("\\", with: "\\\\").replacing(":", with: "\\:")
        let line = "*:*:*:\(DatabaseSettings.replicationRole):\(escaped)\n"
        guard text(of: "lockstep.pgpass") != line else { return }
        try user.acting { try File.replace(passwordFile, with: Array(line.utf8), permissions: .exactly(0o600)) }
    }

    /// The former data directories that were moved aside.
    var formerDirectories: [String] {
        let parent = parentDirectory(of: path)
        let names = (try? user.acting { Directory.names(in: parent) }) ?? []
        return names.map { normalizedPath("\(parent)/\($0)") }.filter { $0.hasPrefix(path + ".old-") }
    }

    /// Whether there is anything besides what `initdb` creates. Objects of users have numbers from 16384.
    var hasUserData: Bool {
        func hasUserObjects(_ directory: String) -> Bool {
            Directory.names(in: path + directory).contains { Int($0) ?? 0 >= 16384 }
        }
        return (try? user.acting { ["/base", "/base/1", "/base/5", "/pg_tblspc"].contains(where: hasUserObjects) })
            ?? true
    }
}

func parentDirectory(of path: String) -> String { "/" + path.split(separator: "/").dropLast().joined(separator: "/") }

/// Returns the bytes that a user other than root can still write where a path is or would be.
func freeSpace(at path: String) -> UInt64? {
    var status = statvfs()
    if statvfs(path, &status) == 0 { return UInt64(status.f_bavail) * UInt64(status.f_frsize) }
    return errno == ENOENT && path != "/" ? freeSpace(at: parentDirectory(of: path)) : nil
}
