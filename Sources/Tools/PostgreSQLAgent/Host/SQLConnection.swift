internal import Basics
internal import CLibPQ
internal import Glibc
internal import Linux
internal import ToolSupport

/// A libpq connection string.
///
/// - Source: PostgreSQL's manual, "Connection Strings".
struct ConnectionString: Equatable {
    private(set) var text = ""

    init(_ pairs: KeyValuePairs<String, String>) { self = adding(pairs) }

    func adding(_ pairs: KeyValuePairs<String, String>) -> ConnectionString {
        var result = self
        for (name, value) in pairs {
            let isPlain = !value.isEmpty && !value.contains { $0.isWhitespace || "'\\".contains($0) }
            let word = isPlain ? value : "'\(value.replacing("\\", with: "\\\\").replacing("'", with: "\\'"))'"
            result.text += (result.text.isEmpty ? "" : " ") + "\(name)=\(word)"
        }
        return result
    }
}

/// Returns a string as a literal for SQL.
func sqlLiteral(_ text: String) -> String { "E" + settingLiteral(text) }

/// Returns a string as a value for PostgreSQL's configuration files.
func settingLiteral(_ text: String) -> String {
    "'\(text.replacing("\\", with: "\\\\").replacing("'", with: "''"))'"
}

/// A connection to a PostgreSQL server, on which no query waits without a limit.
final class SQLConnection {
    /// The values of a row as text. NULL is an empty string.
    struct Row {
        let values: [String]

        subscript(column: Int) -> String { column < values.count ? values[column] : "" }
    }

    private let handle: OpaquePointer
    private var rows: [Row] = []
    private var problem: String?

    static func loadLibrary() throws(CommandFailure) {
        guard let problem = lockstep_load_libpq() else { return }
        throw CommandFailure(.notInstalled, "cannot load PostgreSQL's client library: \(String(cString: problem))")
    }

    /// Returns whether a server accepts connections, has answered that it does not yet or any more, or is silent.
    static func ping(_ target: ConnectionString) throws(CommandFailure) -> PGPing {
        try loadLibrary()
        return PQping(target.text)
    }

    init(_ target: ConnectionString) throws(CommandFailure) {
        try Self.loadLibrary()
        guard let handle = PQconnectdb(target.text) else { throw databaseFailure("out of memory") }
        self.handle = handle
        guard PQstatus(handle) == CONNECTION_OK else { throw failure }
    }

    deinit { PQfinish(handle) }

    private var failure: CommandFailure { databaseFailure(trimmed(String(cString: PQerrorMessage(handle)))) }

    /// Runs statements, and returns the rows of the last one that has any. After a timeout, the connection is unusable.
    @discardableResult
    func query(_ statements: String, within limit: Duration = .seconds(10)) throws(CommandFailure) -> [Row] {
        try send(statements)
        guard let rows = try result(within: limit) else {
            throw databaseFailure("PostgreSQL has not answered within \(limit.timeText)")
        }
        return rows
    }

    func row(_ statement: String) throws(CommandFailure) -> Row { try query(statement).first ?? Row(values: []) }

    func send(_ statements: String) throws(CommandFailure) {
        (rows, problem) = ([], nil)
        guard PQsendQuery(handle, statements) == 1 else { throw failure }
    }

    /// Returns the result of what was sent, or `nil` if it has not arrived in time.
    func result(within limit: Duration) throws(CommandFailure) -> [Row]? {
        let deadline = Instant.now() + limit
        while true {
            guard PQconsumeInput(handle) == 1 else { throw failure }
            while PQisBusy(handle) == 0 {
                guard let result = PQgetResult(handle) else {
                    if let problem { throw databaseFailure(problem) }
                    return rows
                }
                read(result)
            }
            guard Instant.now() < deadline else { return nil }
            var request = pollfd(fd: PQsocket(handle), events: Int16(POLLIN), revents: 0)
            poll(&request, 1, Int32(clamping: max(0, (deadline - .now()).milliseconds) + 1))
        }
    }

    private func read(_ result: OpaquePointer) {
        defer { PQclear(result) }
        switch PQresultStatus(result) {
        case PGRES_COMMAND_OK: break
        case PGRES_TUPLES_OK:
            rows = (0..<PQntuples(result)).map { row in
                Row(values: (0..<PQnfields(result)).map { String(cString: PQgetvalue(result, row, $0)) })
            }
        default: problem = problem ?? trimmed(String(cString: PQresultErrorMessage(result)))
        }
    }

    /// Returns a password's SCRAM verifier, so that the password itself never reaches the server's log.
    func verifier(of password: String, for role: String) throws(CommandFailure) -> String {
        guard let text = PQencryptPasswordConn(handle, password, role, "scram-sha-256") else { throw failure }
        defer { PQfreemem(text) }
        return String(cString: text)
    }
}
