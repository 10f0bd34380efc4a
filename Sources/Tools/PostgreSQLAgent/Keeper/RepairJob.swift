internal import CIBReading
internal import ClusterTypes
internal import CommandLineSupport
internal import EventLoop
internal import Glibc
internal import PostgreSQLRules
internal import SystemAccess
internal import ToolReports

/// One of PostgreSQL's programs that runs while the keeper keeps looking at the cluster.
final class BackgroundProgram {
    private let id: Int32
    private let pipe: Int32
    private var termination: Subprocess.Termination?
    /// The latest output, line by line.
    private(set) var lines: [String] = []

    init(_ process: Subprocess) throws {
        let ends = try Subprocess.makePipe()
        defer { close(ends.write) }
        var process = process
        (process.output, process.errorOutput) = (.descriptor(ends.write), .descriptor(ends.write))
        do { id = try process.start() } catch {
            close(ends.read)
            throw error
        }
        pipe = ends.read
    }

    deinit {
        close(pipe)
        guard termination == nil else { return }
        for process in ProcessTree(ProcessStatus.all()).children(of: id)
        where ProcessStatus(process)?.session == getpid() {
            kill(process, SIGKILL)
        }
        kill(id, SIGKILL)
        _ = try? Subprocess.wait(for: id)
    }

    /// Returns whether the program has succeeded, or `nil` while it runs.
    func poll() -> Bool? {
        var status: Int32 = 0
        if termination == nil, waitpid(id, &status, WNOHANG) == id { termination = .init(waitStatus: status) }
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        let count = read(pipe, &buffer, buffer.count)
        let text = String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
        lines = lines.suffix(50) + text.split(whereSeparator: \.isNewline).map(String.init)
        return termination.map { $0 == .exited(0) }
    }

    /// The latest percentage that the program has printed, such as `43%`.
    var progress: String? {
        lines.reversed().lazy.compactMap { $0.split { "()".contains($0) }.first { $0.hasSuffix("%") } }.first.map(
            String.init)
    }

    var failure: String { lines.last { $0.contains("error:") } ?? lines.last ?? "it was killed" }
}

/// A rewind or a new copy of the data, which takes as long as it takes. The server is stopped, and the node is not in the
/// record. Dropping the job, or killing the keeper, leaves either the old data with its label, or no label.
struct RepairJob {
    enum Outcome {
        case running(progress: String?)
        case succeeded
        case failed(reason: String)
    }

    let state: NodeReport.State
    let term: ReplicationRecord.Version
    private let program: BackgroundProgram
    private let node: DatabaseNode
    private let label: DataLabel
    private let copy: DataCopy?
    private let formerLabel: DataLabel?

    init(rewinding node: DatabaseNode, from primary: RemotePrimary, as name: String) throws {
        let server = node.server
        let control = try server.controlData()
        let timelines = ["Latest checkpoint's TimeLineID", "Min recovery ending loc's timeline"].map {
            control[$0].flatMap { UInt32($0) } ?? 0
        }
        // pg_rewind would otherwise run crash recovery, whose checkpoint removes the WAL that it is about to read.
        guard control["Database cluster state"]?.hasPrefix("shut down") == true else {
            throw databaseFailure("the server did not shut down cleanly")
        }
        guard try timelines[1] <= timelines[0] || server.release() >= 16 else {
            throw databaseFailure("pg_rewind 15 cannot rewind a server that has no checkpoint on its timeline")
        }
        try primary.reserveSlot(evicts: true)
        try primary.checkpoint()
        (state, term, self.node, copy, formerLabel) = (.rewinding, primary.term, node, nil, node.directory.data.label)
        label = DataLabel(node: name, era: term.era, repair: .rewound)
        try node.directory.setLabel(nil)
        let arguments = [
            "--target-pgdata=" + node.directory.path, "--config-file=" + server.settings.configFile, "--progress",
            "--no-ensure-shutdown", "--source-server=" + primary.address.adding(["dbname": "postgres"]).text,
        ]
        program = try BackgroundProgram(
            server.program("pg_rewind", arguments, variables: ["PGPASSWORD=" + server.settings.password]))
    }

    /// - Throws: `.cannotCreate` if space is short.
    init(copying node: DatabaseNode, from primary: RemotePrimary, as name: String) throws {
        let copy = try DataCopy(of: node.directory, tablespaces: try primary.tablespaces())
        try primary.reserveSlot(evicts: true)
        (state, term, self.node, self.copy, formerLabel) = (.copying, primary.term, node, copy, nil)
        label = DataLabel(node: name, era: term.era, repair: .copied)
        let arguments = [
            "--dbname=" + primary.address.text, "--no-password", "--checkpoint=fast", "--progress", "--no-manifest",
            "--wal-method=stream", "--slot=" + PeerAccess.slot(of: name),
        ]
        program = try BackgroundProgram(
            node.server.program(
                "pg_basebackup", arguments + copy.arguments, variables: ["PGPASSWORD=" + node.server.settings.password])
        )
    }

    func poll() -> Outcome {
        guard let isSuccess = program.poll() else { return .running(progress: program.progress) }
        do {
            guard isSuccess else {
                // pg_rewind announces what it needs to copy before it changes anything.
                let isUntouched =
                    program.failure.contains("error:") && program.progress == nil
                    && !program.lines.contains { $0.contains("need to copy") }
                if copy == nil, isUntouched { try node.directory.setLabel(formerLabel) }
                return .failed(reason: program.failure)
            }
            if let former = try copy?.install() { node.server.log("moved the former data directory to \(former)") }
            try node.directory.setStandby(true)
            try node.directory.setLabel(label)
            return .succeeded
        } catch {
            return .failed(reason: reason(for: error))
        }
    }
}

/// The directories of a new copy. It is made next to the old data, which is moved aside only once the copy is complete.
struct DataCopy {
    /// Room for the WAL that arrives during a short copy.
    static let reserve: UInt64 = 128 << 20

    private let directory: DataDirectory
    private let tablespaces: [String]
    /// Where `pg_wal` points, if it is a symbolic link.
    private let walDirectory: String?
    private var staging: String { directory.path + ".copy" }

    /// Returns the space that a copy of so many bytes needs.
    static func space(for size: UInt64) -> UInt64 { size + size / 10 + reserve }

    /// Removes what an interrupted copy has left, and checks that there is room.
    init(of directory: DataDirectory, tablespaces all: [(size: UInt64, location: String)]) throws {
        self.directory = directory
        tablespaces = all.map(\.location).filter { $0.hasPrefix("/") }
        walDirectory = try directory.user.acting { linkTarget(directory.path + "/pg_wal") }
        try directory.user.createDirectory(parentDirectory(of: directory.path))
        try directory.user.acting {
            let extras = tablespaces.map { $0 + "/copy" } + (walDirectory.map { [$0 + ".copy"] } ?? [])
            for path in [staging] + extras {
                Directory.removeTree(path)
            }
            for (size, location) in all {
                let place = location.hasPrefix("/") ? location : parentDirectory(of: directory.path)
                guard access(place, W_OK) == 0, case let free = freeSpace(at: place) ?? 0 else {
                    throw CommandFailure(.cannotCreate, "the database's user cannot write to \(place)")
                }
                guard free >= Self.space(for: size) else {
                    throw CommandFailure(
                        .cannotCreate,
                        "a new copy needs \(Self.space(for: size).sizeText) in \(place), where \(free.sizeText) are free"
                    )
                }
            }
        }
    }

    /// The options of `pg_basebackup`.
    var arguments: [String] {
        ["--pgdata=" + staging] + (walDirectory.map { ["--waldir=\($0).copy"] } ?? [])
            + tablespaces.map { $0.replacing("=", with: "\\=") }.map { "--tablespace-mapping=\($0)=\($0)/copy" }
    }

    /// Puts the copy in place. Returns where the old data directory is now, if there was one.
    func install() throws -> String? {
        try DataDirectory(path: staging, user: directory.user).setLabel(nil)
        try directory.setLabel(nil)
        return try directory.user.acting {
            let former = try directory.moveAside()
            let suffix = (former ?? directory.nameAside()).dropFirst(directory.path.count + 1)
            for location in tablespaces {
                for name in Directory.names(in: location + "/copy") {
                    if fileExists("\(location)/\(name)") {
                        try Directory.create("\(location)/\(suffix)", mode: 0o700)
                        try File.rename("\(location)/\(name)", to: "\(location)/\(suffix)/\(name)")
                    }
                    try File.rename("\(location)/copy/\(name)", to: "\(location)/\(name)")
                }
                rmdir(location + "/copy")
                try Directory.sync(containing: location + "/copy")
                try redirectLinks(in: staging + "/pg_tblspc", from: location + "/copy", to: location)
                if let former {
                    try redirectLinks(in: former + "/pg_tblspc", from: location, to: "\(location)/\(suffix)")
                }
            }
            if let walDirectory {
                try File.rename(walDirectory, to: "\(walDirectory).\(suffix)")
                try File.rename(walDirectory + ".copy", to: walDirectory)
                try Directory.sync(containing: walDirectory)
                try redirectLinks(in: staging, from: walDirectory + ".copy", to: walDirectory)
                if let former { try redirectLinks(in: former, from: walDirectory, to: "\(walDirectory).\(suffix)") }
            }
            try File.rename(staging, to: directory.path)
            try Directory.sync(containing: directory.path)
            return former
        }
    }

    private func redirectLinks(in parent: String, from old: String, to new: String) throws {
        for link in Directory.names(in: parent).map({ "\(parent)/\($0)" }) where linkTarget(link) == old {
            guard unlink(link) == 0, symlink(new, link) == 0 else {
                throw SystemCallFailure.latest("cannot replace \(link)")
            }
            try Directory.sync(containing: link)
        }
    }
}

extension DataDirectory {
    fileprivate func nameAside() -> String {
        let time = CivilTime(epoch: WallTime.now().seconds).text().filter { $0.isNumber || $0 == " " }.replacing(
            " ", with: "-")
        let name = "\(path).old-\(time.prefix(15))"
        return ([name] + (2...100).map { "\(name)-\($0)" }).first { !fileExists($0) } ?? name
    }

    /// Renames the directory, and returns its new path. Returns `nil` if it is empty or does not exist.
    func moveAside() throws -> String? {
        try user.acting {
            if rmdir(path) == 0 || errno == ENOENT { return nil }
            let name = nameAside()
            try File.rename(path, to: name)
            return name
        }
    }
}
