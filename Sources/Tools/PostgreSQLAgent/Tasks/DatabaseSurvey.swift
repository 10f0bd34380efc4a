package import CIBReading
internal import CommandLineSupport
internal import Glibc
package import JSONText
internal import PostgreSQLRules
internal import SystemAccess

/// What a node has where a database is to run.
package struct DatabaseSurvey {
    /// The system identifier, or `nil` if there is no database.
    package private(set) var system: String?
    package private(set) var release = 0
    package private(set) var isRunning = false
    package private(set) var isStandby = false
    /// Whether there are tables or databases besides those that `initdb` creates.
    package private(set) var hasUserData = false
    /// The systemd service that has started the server.
    package private(set) var unit: String?
    /// The latest record that the node has written under an earlier setup.
    package private(set) var written: ReplicationRecord?
    /// Whether this is a restored backup whose first start would replay the WAL archive.
    package private(set) var replaysArchive = false
    /// The position of the latest checkpoint.
    package private(set) var checkpoint: UInt64 = 0
    /// The bytes that a copy of this database needs, and those that are free here.
    package private(set) var neededSpace: UInt64 = 0
    package private(set) var freeSpace: UInt64 = 0
    /// The settings that replication needs, as `NAME = VALUE`. All but `wal_keep_size` and `full_page_writes` need a restart.
    package private(set) var changes: [String] = []
    package private(set) var warnings: [String] = []

    package var needsRestart: Bool {
        isRunning
            && (unit != nil || changes.contains { !$0.hasPrefix("wal_keep_size") && !$0.hasPrefix("full_page_writes") })
    }

    /// - Parameter nodeCount: If not `nil`, the settings are examined too, for a cluster of this size.
    init(_ server: LocalServer, nodeCount: Int?) throws {
        let directory = server.directory
        release = try server.release()
        try SQLConnection.loadLibrary()
        var (own, parent) = (stat(), stat())
        if lstat(directory.path, &own) == 0, stat(parentDirectory(of: directory.path), &parent) == 0,
            own.st_mode & S_IFMT != S_IFDIR || own.st_dev != parent.st_dev
                || (try? server.user.acting { access(parentDirectory(of: directory.path), W_OK) }) != 0
        {
            throw databaseFailure(
                "\(server.settings.user) cannot move \(directory.path) aside for a new copy, because it is a mount point or a link, or "
                    + "the directory above it is not writable. Put the data in a subdirectory of one that \(server.settings.user) owns"
            )
        }
        freeSpace = PostgreSQLAgent.freeSpace(at: parentDirectory(of: directory.path)) ?? 0
        neededSpace = DataCopy.space(for: 0)
        system = directory.data.system
        guard system != nil else { return }
        guard directory.text(of: "PG_VERSION").map(trimmed) == String(release) else {
            throw databaseFailure("\(directory.path) does not belong to PostgreSQL \(release)")
        }
        (isStandby, hasUserData, isRunning) = (directory.isStandby, directory.hasUserData, server.postmaster != nil)
        unit = server.unit
        written = directory.data.label?.written
        replaysArchive = directory.data.isBackup && (try? server.configured("restore_command"))?.isEmpty == false
        let control = try server.controlData()
        checkpoint = control["Latest checkpoint location"].flatMap { WALPosition(walText: $0) } ?? 0
        guard let nodeCount else { return }
        guard control["wal_level setting"] != "minimal" else {
            throw databaseFailure(
                "a standby cannot start from data with wal_level = minimal. Set it to replica, and restart PostgreSQL first"
            )
        }
        let connection: SQLConnection?
        do { connection = isRunning ? try server.connect() : nil } catch {
            throw databaseFailure(
                "the user \(server.settings.user) cannot connect to the database postgres (\(reason(for: error))). Add to pg_hba.conf: "
                    + "local all \(server.settings.user) peer")
        }
        if let size = try connection?.query("SELECT pg_tablespace_size('pg_default')", within: .seconds(30)).first {
            neededSpace = DataCopy.space(for: UInt64(size[0]) ?? 0)
        }
        try examineSettings(hasChecksums: control["Data page checksum version"] != "0", nodeCount: nodeCount) {
            try connection?.row("SHOW \($0)")[0] ?? server.configured($0)
        }
        let slots = (try? server.user.acting { Directory.names(in: directory.path + "/pg_replslot") }) ?? []
        if case let foreign = slots.filter({ !$0.hasPrefix("lockstep_") }), !foreign.isEmpty {
            warnings.append(
                "the cluster uses slots of its own. Drop any of these that only served a node, or they will keep WAL forever: \(foreign.joined(separator: ", "))"
            )
        }
        if (try? server.user.acting { linkTarget(directory.path + "/pg_wal") }) != nil {
            warnings.append(
                "pg_wal is a link. The other nodes keep their WAL in the data directory, unless you make a link there too"
            )
        }
    }

    /// Returns the settings that must change before a server can be a primary with standbys.
    ///
    /// - Parameter value: Returns the present value of a setting.
    static func missingSettings(_ value: (String) throws -> String) rethrows -> [String: String] {
        var wanted: [String: String] = [:]
        if case let addresses = try value("listen_addresses"), !addresses.contains("*"), !addresses.contains("0.0.0.0")
        {
            wanted["listen_addresses"] = "*"
        }
        if try value("full_page_writes") != "on" { wanted["full_page_writes"] = "on" }
        // A rewind reads the WAL since the last checkpoint that both nodes have.
        if try value("wal_keep_size") == "0" { wanted["wal_keep_size"] = "128MB" }
        return wanted
    }

    private mutating func examineSettings(hasChecksums: Bool, nodeCount: Int, _ value: (String) throws -> String) throws
    {
        func require(_ name: String, _ wanted: String, unless isFine: (String) -> Bool) throws {
            if !isFine(try value(name)) { changes.append("\(name) = \(wanted)") }
        }
        changes = try Self.missingSettings(value).map { "\($0.key) = \($0.value)" }.sorted()
        try require("wal_log_hints", "on") { $0 == "on" || hasChecksums }
        // A copy takes two connections, and its keeper a third.
        let senders = max(10, 3 * nodeCount + 1)
        try require("max_wal_senders", String(senders)) { Int($0) ?? 0 >= 3 * (nodeCount - 1) + 1 }
        try require("max_replication_slots", String(senders)) { Int($0) ?? 0 >= nodeCount }
        if try value("fsync") != "on" { warnings.append("fsync is off, so a power failure can destroy the data") }
        if case let names = try value("synchronous_standby_names"), !names.isEmpty,
            AwaitedStandbys(setting: names) == nil
        {
            warnings.append("the cluster replaces synchronous_standby_names, which is now \(names)")
        }
        if case let level = try value("synchronous_commit"), !["on", "remote_apply"].contains(level) {
            warnings.append(
                "synchronous_commit is \(level). Unless the mode is asynchronous, the cluster sets it to on")
        }
    }
}

extension DatabaseSurvey {
    var json: JSON {
        func number(_ value: UInt64) -> JSON { .integer(Int64(clamping: value)) }
        return .object([
            "system": system.map(JSON.string), "release": .integer(Int64(release)), "running": .bool(isRunning),
            "standby": .bool(isStandby), "user_data": .bool(hasUserData), "unit": unit.map(JSON.string),
            "written": written.map { .string($0.description) }, "replays_archive": .bool(replaysArchive),
            "checkpoint": number(checkpoint), "needed": number(neededSpace), "free": number(freeSpace),
            "changes": .array(changes.map(JSON.string)), "warnings": .array(warnings.map(JSON.string)),
        ])
    }

    package init(_ json: JSON) {
        func number(_ name: String) -> UInt64 { UInt64(clamping: json[name]?.integer ?? 0) }
        (system, unit, release) = (json["system"]?.string, json["unit"]?.string, Int(clamping: number("release")))
        (isRunning, isStandby) = (json["running"]?.bool == true, json["standby"]?.bool == true)
        hasUserData = json["user_data"]?.bool == true
        (written, replaysArchive) = (
            json["written"]?.string.flatMap(ReplicationRecord.init), json["replays_archive"]?.bool == true
        )
        (checkpoint, neededSpace, freeSpace) = (number("checkpoint"), number("needed"), number("free"))
        changes = json["changes"]?.array?.compactMap(\.string) ?? []
        warnings = json["warnings"]?.array?.compactMap(\.string) ?? []
    }
}

extension LocalServer {
    /// The systemd service of PostgreSQL in which the server runs, if any.
    var unit: String? {
        let groups = postmaster.flatMap { try? File.readText("/proc/\($0.id)/cgroup") } ?? ""
        return groups.split { "/\n".contains($0) }.last { $0.hasPrefix("postgres") && $0.hasSuffix(".service") }.map(
            String.init)
    }
}
