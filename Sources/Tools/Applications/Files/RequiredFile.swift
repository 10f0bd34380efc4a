internal import APIMessages
internal import Accounts
internal import ClusterConfiguration
internal import ClusterSession
internal import CommandLineSupport
internal import Glibc
internal import JSONText
internal import SystemAccess
internal import ToolReports
internal import XMLTree

/// A file, directory or symbolic link among a resource's `required-files`, described so that nodes can compare it.
struct RequiredFile: Equatable {
    enum Kind: String { case file, directory, link }

    /// The largest file that is copied, in bytes.
    static let copyLimit = 1 << 20
    /// A larger file is compared only by its size, because it would be read every minute.
    private static let digestLimit = 16 << 20
    private static let countLimit = 1000

    let path: String
    let kind: Kind
    let mode: UInt32
    /// Names, because the numbers may differ between nodes.
    let owner: String
    let group: String
    /// A file's digest, or a link's target.
    let content: String

    /// Returns the first 1,000 entries at and below some paths, with each directory before its entries. Only a link to a
    /// directory at one of the paths themselves is followed.
    static func all(under paths: [String]) -> [RequiredFile] {
        var (found, pending) = ([RequiredFile](), Array(paths.reversed()))
        while found.count < countLimit, let path = pending.popLast() {
            guard let file = RequiredFile(path: path, followsLink: paths.contains(path) && Directory.exists(path))
            else { continue }
            found.append(file)
            if file.kind == .directory { pending += Directory.names(in: path).sorted(by: >).map { path + "/" + $0 } }
        }
        return found
    }

    /// Returns `nil` for something that does not exist, or is a socket or device.
    private init?(path: String, followsLink: Bool) {
        var status = stat()
        guard (followsLink ? stat(path, &status) : lstat(path, &status)) == 0 else { return nil }
        switch status.st_mode & S_IFMT {
        case S_IFDIR: (kind, content) = (.directory, "")
        case S_IFLNK: (kind, content) = (.link, linkTarget(path) ?? "")
        case S_IFREG:
            let bytes = status.st_size > Self.digestLimit ? nil : try? Self.content(of: path, limit: Self.digestLimit)
            (kind, content) = (.file, bytes.map(md5Digest) ?? "\(status.st_size) bytes")
        default: return nil
        }
        self.path = path
        mode = status.st_mode & 0o7777
        owner = Account(number: status.st_uid)?.name ?? String(status.st_uid)
        group = getgrgid(status.st_gid).map { String(cString: $0.pointee.gr_name) } ?? String(status.st_gid)
    }

    var permissions: String { "\(owner):\(group) \(String(mode, radix: 8))" }

    func finding(about resource: String) -> NodeFinding {
        let summary = md5Digest(of: Array("\(kind) \(permissions) \(content)".utf8))
        return NodeFinding(subject: resource, kind: .file, detail: "\(printable(path))\t\(summary)")
    }

    static func content(of path: String, limit: Int = copyLimit) throws -> [UInt8] {
        let parent = try PinnedDirectory(containing: path)
        defer { withExtendedLifetime(parent) {} }
        return try File(parent.entry(path), flags: O_RDONLY | O_NOFOLLOW | O_NONBLOCK).readAll(limit: limit)
    }

    /// Creates or replaces the file on this node.
    ///
    /// - Parameters:
    ///   - top: The declared path that contains the file. No link below it is followed, and only root's links
    ///     above it, because the application's user may have made them.
    ///   - backups: The directory under which the previous content is kept.
    func install(_ bytes: [UInt8], under top: String, backups: String) throws {
        guard let user = Account(name: owner)?.number ?? UInt32(owner),
            let groupID = Account.groupNumber(named: group) ?? UInt32(group)
        else { throw CommandFailure(.failure, "the owner \(owner):\(group) does not exist there") }
        let names = path.split(separator: "/")
        let parents = (0..<names.count).map { "/" + names[..<$0].joined(separator: "/") }
        guard isPath(path, within: top), !names.contains(".."), let parent = parents.last,
            !parents.contains(where: { $0.count > top.count && linkTarget($0) != nil })
        else { throw CommandFailure(.failure, "one of its directories is a symbolic link there") }
        // A link at the top stands for its directory.
        let isLinkedTop = path == top && kind == .directory && Directory.exists(path)
        let pinned = try PinnedDirectory(isLinkedTop ? path : parent, creates: true)
        defer { withExtendedLifetime(pinned) {} }
        let (declared, path) = (path, isLinkedTop ? pinned.entry(".") : pinned.entry(path))
        let old = RequiredFile(path: path, followsLink: false)
        if let old, old.kind != kind {
            throw CommandFailure(
                .failure, "it is a \(old.kind.rawValue) there, not a \(kind.rawValue). Remove it first")
        }
        switch kind {
        case .directory: try Directory.create(path, mode: 0o700)
        case .link:
            unlink(path)
            guard symlink(content, path) == 0, lchown(path, user, groupID) == 0 else {
                throw SystemCallFailure.latest(declared)
            }
            return
        case .file where old?.content != content:
            if old != nil {
                try Directory.create(backups + parent, mode: 0o700, parentMode: 0o700)
                try File.replace(
                    backups + declared, with: try Self.content(of: declared, limit: .max), permissions: .exactly(0o600))
            }
            try File.replace(path, with: bytes, via: .perProcess)
        case .file: break
        }
        let file = try File(path, flags: O_RDONLY | O_NONBLOCK | O_NOFOLLOW)
        guard fchown(file.descriptor, user, groupID) == 0 else {
            throw SystemCallFailure.latest("cannot change the owner of \(declared)")
        }
        try file.setMode(mode)
    }
}

extension RequiredFile {
    var json: JSON {
        .object([
            "path": .string(path), "kind": .string(kind.rawValue), "mode": .integer(Int64(mode)),
            "owner": .string(owner),
            "group": .string(group), "content": .string(content),
        ])
    }

    init?(_ json: JSON) {
        guard let path = json["path"]?.string, let kind = json["kind"]?.string.flatMap(Kind.init),
            let mode = json["mode"]?.integer.flatMap({ UInt32(exactly: $0) }), let owner = json["owner"]?.string,
            let group = json["group"]?.string, let content = json["content"]?.string
        else { return nil }
        (self.path, self.kind, self.mode, self.owner, self.group, self.content) = (
            path, kind, mode, owner, group, content
        )
    }
}

/// An open directory that root may write to on a user's behalf. Its path contains no symbolic link of another user, and
/// cannot be given one later.
private final class PinnedDirectory {
    /// `O_PATH`, which Glibc's module does not export.
    private static let pathOnly: Int32 = 0o10_000_000

    private let file: File

    convenience init(containing path: String) throws {
        try self.init("/" + path.split(separator: "/").dropLast().joined(separator: "/"))
    }

    /// - Parameter creates: Whether to create the directories that are missing.
    init(_ path: String, creates: Bool = false) throws {
        var current = try File("/", flags: Self.pathOnly)
        var (names, links) = (Array(path.split(separator: "/").map(String.init).reversed()), 0)
        while let name = names.popLast() {
            let entry = "/proc/self/fd/\(current.descriptor)/\(name)"
            if creates { mkdir(entry, 0o755) }
            var (status, target) = (stat(), [UInt8](repeating: 0, count: Int(PATH_MAX)))
            guard let next = try? File(entry, flags: Self.pathOnly | O_NOFOLLOW), fstat(next.descriptor, &status) == 0
            else {
                throw SystemCallFailure.latest("cannot open \(path)")
            }
            guard status.st_mode & S_IFMT == S_IFLNK else {
                current = next
                continue
            }
            let length = readlinkat(next.descriptor, "", &target, target.count)
            links += 1
            guard [0, geteuid()].contains(status.st_uid), length > 0, links <= 40 else {
                throw CommandFailure(.failure, "\(path) leads through a symbolic link that does not belong to root")
            }
            if target[0] == UInt8(ascii: "/") { current = try File("/", flags: Self.pathOnly) }
            names += String(decoding: target[..<length], as: UTF8.self).split(separator: "/").map(String.init)
                .reversed()
        }
        file = current
    }

    /// Returns a path for the entry that has the last name in `path`. It is valid for as long as this object exists.
    func entry(_ path: String) -> String {
        "/proc/self/fd/\(file.descriptor)/\(path.split(separator: "/").last ?? ".")"
    }
}

/// The directory in which a node keeps the previous version of each file that a copy has replaced.
func replacedFilesDirectory(_ session: Session) -> String {
    NodeDirectory(root: session.root).state + "/replaced-files"
}
