internal import Agents
internal import Glibc
internal import Linux
internal import NodeSupport

/// The system user that owns a database.
///
/// The agent runs as root to reach the daemon. It touches the database's files only as this user, who could otherwise
/// lead root to any file with a symbolic link. Its process has one thread, so it can simply change its effective IDs.
struct DatabaseUser {
    private let account: Account
    private let switches: Bool

    /// Also gives this process the user's groups, such as the one that may read the TLS key.
    init(name: String) throws(CommandFailure) {
        guard let account = Account(name: name) else {
            throw CommandFailure(.notInstalled, "the user \(name) does not exist")
        }
        self.account = account
        switches = geteuid() != account.number
        guard !switches || setgroups(account.groups.count, account.groups) == 0 else {
            throw CommandFailure(.insufficientPrivileges, "only root can act as the user \(name)")
        }
    }

    var name: String { account.name }
    var home: String { getpwuid(account.number).map { String(cString: $0.pointee.pw_dir) } ?? "/" }

    func owns(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_uid == account.number
    }

    /// Runs `work` with the user's rights.
    func acting<Value>(_ work: () throws -> Value) throws -> Value {
        guard geteuid() != account.number else { return try work() }
        let (user, group) = (geteuid(), getegid())
        defer { _ = seteuid(user) == 0 && setegid(group) == 0 }
        guard setegid(account.primaryGroup) == 0, seteuid(account.number) == 0 else {
            throw SystemCallFailure.latest("cannot act as the user \(account.name)")
        }
        return try work()
    }

    /// Reads a file of a limited size. It does not block on a named pipe, with which the user could make a stop time out,
    /// and so have the node fenced.
    func read(_ path: String) throws -> [UInt8] { try acting { try File.regular(path).readAll(limit: 4 << 20) } }

    func readText(_ path: String) throws -> String { String(decoding: try read(path), as: UTF8.self) }

    func text(of path: String) -> String? { try? readText(path) }

    /// Returns a program that runs as the user, and ends with this process. Start it outside `acting`.
    func process(_ program: String, _ arguments: [String], variables: [String: String] = [:]) -> Subprocess {
        let environment = ["PATH": AgentInvocation.standardPath, "HOME": home, "USER": name].merging(variables) { $1 }
        var process = Subprocess(program, arguments, environment: environment.map { "\($0)=\($1)" }, mode: .supervised)
        if switches { process.account = (account.number, account.primaryGroup) }
        (process.keepsGroups, process.input, process.output, process.errorOutput) = (true, .null, .null, .null)
        return process
    }

    /// Creates a directory that belongs to the user, unless it exists.
    func createDirectory(_ path: String) throws {
        guard !fileExists(path) else { return }
        if (try? acting { try Directory.create(path, mode: 0o755) }) != nil { return }
        // Root is needed only where the user cannot write, but the user may have led the path there.
        let directory = try PinnedPath.lookUp(path, creating: .directories)
        if directory.isNew { try directory.setOwner(user: account.number, group: account.primaryGroup) }
    }
}
