internal import Glibc
internal import Linux
internal import NodeSupport

/// Finds the rows that only the primary has. A standby gets an unlogged table without them, and any recovery empties it.
///
/// - Source: PostgreSQL's manual, "Database File Layout" and "The Initialization Fork".
struct UnloggedTables {
    /// How many names are enough for a message.
    private static let limit = 5

    let server: LocalServer

    /// The OIDs of the databases that have an unlogged table with any pages. This needs no session in them.
    var databases: [String] {
        let directory = server.directory
        let tablespaces = directory.names(in: "pg_tblspc").flatMap { oid in
            directory.names(in: "pg_tblspc/\(oid)").filter { $0.hasPrefix(directory.tablespacePrefix) }.map {
                "pg_tblspc/\(oid)/\($0)"
            }
        }
        return (["base"] + tablespaces).flatMap { place in
            directory.names(in: place).filter { oid in
                (try? server.user.acting { Self.hasPages(in: directory.absolute("\(place)/\(oid)")) }) == true
            }
        }.uniqued
    }

    /// Indexes and sequences always have pages, but so have their initialization forks.
    private static func hasPages(in path: String) -> Bool {
        func size(_ name: Substring) -> Int64? {
            var status = stat()
            return stat("\(path)/\(name)", &status) == 0 ? Int64(status.st_size) : nil
        }
        return Directory.names(in: path).contains {
            $0.hasSuffix("_init") && size($0[...]) == 0 && size($0.dropLast("_init".count)) ?? 0 > 0
        }
    }

    /// Returns phrases for the first few tables that have rows, such as `public.staging in shop`. A table that cannot be
    /// read counts too.
    func withRows() throws -> [String] {
        let databases = databases
        guard !databases.isEmpty else { return [] }
        guard server.postmaster != nil else {
            // After a crash, PostgreSQL empties them wherever it starts.
            return try server.controlData().isStoppedPrimary ? ["those of the stopped server"] : []
        }
        let names = try server.connect().query("SELECT oid, datname FROM pg_database").filter {
            databases.contains($0[0])
        }.map { $0[1] }
        var found: [String] = []
        for name in names where found.count < Self.limit {
            do { found += try tables(in: name).map { "\($0) in \(name)" } } catch { found.append("those in \(name)") }
        }
        return Array(found.prefix(Self.limit))
    }

    private func tables(in database: String) throws -> [String] {
        let connection = try server.connect(database: database)
        var found: [String] = []
        for row in try connection.query(
            "SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY relname")
        where found.count < Self.limit {
            // The server has quoted the name.
            if try !connection.query("SELECT FROM ONLY \(row[0]) LIMIT 1").isEmpty { found.append(row[0]) }
        }
        return found
    }
}
