package import Glibc

/// What a path leads to, for a privileged process that must use a path which another user may control.
///
/// A symbolic link that another user owns, or that is in that user's directory, may lead only to what belongs to that
/// user, or is directly in a directory that does. A file is refused if another user may have given it this name with a
/// hard link. Later changes to the path have no effect. Every operation can block on the disk.
///
/// - Source: docs/explanation/threat-model.md, "Service accounts".
package final class PinnedPath {
    /// Why a path is not used, and what to do about it.
    package struct Refusal: Error, CustomStringConvertible {
        package let description: String
    }

    /// What to create if it is missing.
    package enum Creation: Sendable {
        case nothing
        /// An empty file, in a directory that exists.
        case file
        /// A directory and its parents.
        case directories
    }

    /// `O_PATH` and `AT_EMPTY_PATH`, which Glibc's module does not export.
    private static let (pathOnly, emptyPath): (Int32, Int32) = (0o10_000_000, 0x1000)

    /// The metadata at the time of the lookup.
    package let status: stat
    /// Whether the lookup has created it.
    package private(set) var isNew = false
    private let name: String
    private let descriptor: Int32

    private init(_ entry: String, in directory: PinnedPath?, name: String) throws(SystemCallFailure) {
        let (base, flags) = (directory?.descriptor ?? AT_FDCWD, Self.pathOnly | O_NOFOLLOW | O_CLOEXEC)
        defer { withExtendedLifetime(directory) {} }
        // Only a request for a directory triggers the automounter.
        var (opened, status) = (openat(base, entry, flags | O_DIRECTORY), stat())
        if opened < 0, errno == ENOTDIR { opened = openat(base, entry, flags) }
        guard opened >= 0, fstat(opened, &status) == 0 else {
            defer { if opened >= 0 { close(opened) } }
            throw .latest("cannot open \(name)")
        }
        (descriptor, self.status, self.name) = (opened, status, name)
    }

    deinit { close(descriptor) }

    /// Follows a path, one name at a time.
    ///
    /// - Parameter followsLastLink: If false, the result may be a symbolic link.
    /// - Throws: A `Refusal` or a `SystemCallFailure`.
    package static func lookUp(_ path: String, followsLastLink: Bool = true, creating: Creation = .nothing) throws
        -> PinnedPath
    {
        var current = try PinnedPath(path.utf8.first == slash ? "/" : ".", in: nil, name: path)
        var (left, links) = (pathComponents(path)[...], 0)
        var (linkOwners, parentOwner) = (Set<uid_t>(), uid_t?.none)
        func requireLinkOwners(among owners: [uid_t?]) throws {
            guard let user = linkOwners.first(where: { !owners.contains($0) }) else { return }
            throw Refusal(
                description: "\(path) leads through a symbolic link that user \(user) controls, to a place that is not "
                    + "that user's. Remove the link, or use the real path. To find it, run: namei -l \(path)")
        }
        while let name = left.popFirst() {
            var isNew = false
            if creating == .directories || creating == .file && left.isEmpty, current.status(of: name) == nil {
                try requireLinkOwners(among: [current.status.st_uid])
                isNew = try current.create(name, isDirectory: creating == .directories)
            }
            let next = try PinnedPath(name, in: current, name: path)
            guard let target = next.linkTarget, followsLastLink || !left.isEmpty else {
                try current.refuseHardLink(next, named: name)
                next.isNew = isNew
                (parentOwner, current) = (name == ".." ? nil : current.status.st_uid, next)
                continue
            }
            links += 1
            guard links <= 40 else { throw SystemCallFailure("cannot open \(path)", code: ELOOP) }
            // The owner of a directory can rename root's links in it.
            linkOwners.formUnion([next, current].filter { !$0.hasTrustedOwner }.map(\.status.st_uid))
            if target.utf8.first == slash { (parentOwner, current) = (nil, try PinnedPath("/", in: nil, name: path)) }
            left = pathComponents(target)[...] + left
        }
        try requireLinkOwners(among: [current.status.st_uid, parentOwner])
        return current
    }

    /// Whether only root and this process's user can change its content.
    package var isProtected: Bool {
        hasTrustedOwner && status.st_mode & (status.st_gid == 0 ? S_IWOTH : S_IWOTH | S_IWGRP) == 0
    }

    /// The file type, such as `S_IFREG`.
    package var type: mode_t { status.st_mode & S_IFMT }

    /// The target, if it is a symbolic link.
    package var linkTarget: String? {
        guard type == S_IFLNK else { return nil }
        var buffer = [UInt8](repeating: 0, count: Int(PATH_MAX))
        let length = readlinkat(descriptor, "", &buffer, buffer.count)
        return length > 0 ? String(decoding: buffer[..<length], as: UTF8.self) : nil
    }

    /// Opens a regular file with the flags of open(2). Only root's pipes and devices can be opened, and only for writing.
    package func open(flags: Int32 = O_RDONLY) throws -> File {
        guard type == S_IFREG || flags & O_WRONLY != 0 && hasTrustedOwner else {
            throw Refusal(description: "\(name) is not a regular file. To see what it is, run: ls -ld \(name)")
        }
        // The owner of a file can also delay this with a lease.
        let opened = withPath { Glibc.open($0, flags | O_NONBLOCK | O_NOCTTY | O_CLOEXEC) }
        guard opened >= 0 else { throw SystemCallFailure.latest("cannot open \(name)") }
        _ = fcntl(opened, F_SETFL, flags)
        return File(owning: opened, name: name)
    }

    /// Changes the owner, even of a symbolic link, and then the mode, if one is given.
    package func setOwner(user: UInt32, group: UInt32, mode: UInt32? = nil) throws(SystemCallFailure) {
        guard fchownat(descriptor, "", user, group, Self.emptyPath) == 0,
            mode.map({ mode in withPath { chmod($0, mode) } }) ?? 0 == 0
        else { throw .latest("cannot change the owner and mode of \(name)") }
    }

    /// Calls `body` with a path that no user can redirect. The entries of a directory can still be links.
    package func withPath<Value>(_ body: (String) throws -> Value) rethrows -> Value {
        defer { withExtendedLifetime(self) {} }
        return try body("/proc/self/fd/\(descriptor)")
    }

    /// Calls `body` with a path for the same entry as `path`, in a directory that no user can redirect. `body` must not
    /// follow the entry, but may create, replace or remove it.
    package static func withEntry(_ path: String, creating: Creation = .nothing, _ body: (String) throws -> Void) throws
    {
        try lookUp(parentDirectory(of: path), creating: creating).withPath {
            do { try body("\($0)/\(pathComponents(path).last ?? ".")") } catch let failure as SystemCallFailure {
                throw SystemCallFailure("cannot change \(path)", code: failure.code)
            }
        }
    }

    private var hasTrustedOwner: Bool { status.st_uid == 0 || status.st_uid == geteuid() }

    private func status(of entry: String) -> stat? {
        var status = stat()
        return fstatat(descriptor, entry, &status, AT_SYMLINK_NOFOLLOW) == 0 ? status : nil
    }

    /// Returns false if another process was quicker.
    private func create(_ entry: String, isDirectory: Bool) throws(SystemCallFailure) -> Bool {
        let result =
            isDirectory
            ? mkdirat(descriptor, entry, 0o755) : openat(descriptor, entry, O_CREAT | O_EXCL | O_CLOEXEC, 0o644)
        guard result >= 0 || errno == EEXIST else { throw .latest("cannot create \(name)") }
        if result >= 0, !isDirectory { close(result) }
        return result >= 0
    }

    /// Without `fs.protected_hardlinks`, a user who can write to this directory can link any file into it.
    private func refuseHardLink(_ file: PinnedPath, named entry: String) throws {
        guard file.type != S_IFDIR, !isProtected, hasTrustedOwner || file.status.st_uid != status.st_uid else { return }
        // Removing the link just after it was opened would hide it from the file's own count.
        if let now = status(of: entry), now.st_ino == file.status.st_ino, now.st_nlink == 1 { return }
        throw Refusal(
            description: "\(name) is a hard link that another user may have made. Remove it, or replace it with a copy")
    }
}

private let slash = UInt8(ascii: "/")

/// Splits a path as the kernel does. A slash that is followed by a combining mark would not be a `Character` of its own.
func pathComponents(_ path: String) -> [String] {
    path.utf8.split(separator: slash).map { String(decoding: $0, as: UTF8.self) }
}
