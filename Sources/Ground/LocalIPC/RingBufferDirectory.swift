internal import Glibc
internal import Linux

/// The shared-memory directory in which a daemon keeps its clients' ring buffers.
///
/// A daemon keeps its directory locked while it runs. If another such directory belongs to the same user and is not
/// locked, a killed daemon left it behind, and it is removed. Checking a process ID would not be reliable, because
/// process IDs are reused and the processes of other containers are not visible.
final class RingBufferDirectory {
    private let place: String
    private let path: String
    private let descriptor: Int32
    private var lastNumber: UInt64 = 0

    static let prefix = "qb-lockstep-"

    /// Creates a directory for this daemon, after removing those of daemons that have exited.
    ///
    /// - Parameter place: a directory on a shared-memory file system.
    init(in place: String = "/dev/shm") throws(SystemCallFailure) {
        self.place = place
        Self.sweep(place)
        // Another daemon may remove the new directory as stale before it is locked. In that case, create another.
        for _ in 0..<16 {
            let path = try Self.makeDirectory("\(place)/\(Self.prefix)XXXXXX")
            if let descriptor = Self.lock(path) {
                // Clients of any user can reach their own rings, but cannot list the others.
                chmod(path, 0o711)
                self.path = path
                self.descriptor = descriptor
                return
            }
        }
        throw SystemCallFailure("cannot create a directory for IPC clients in \(place)", code: EAGAIN)
    }

    deinit {
        rmdir(path)
        close(descriptor)
    }

    /// Creates a directory for one client's rings, which the client's user may enter.
    func makeDirectory(user: UInt32, group: UInt32) throws(SystemCallFailure) -> String {
        lastNumber += 1
        let directory = "\(path)/\(lastNumber)"
        guard mkdir(directory, 0o770) == 0 else { throw .latest("mkdir \(directory)") }
        // Fails if the daemon is not root. The client then either has the same user or cannot open the files.
        _ = chown(directory, user, group)
        chmod(directory, 0o770)
        return directory
    }

    private static func makeDirectory(_ template: String) throws(SystemCallFailure) -> String {
        var path = Array(template.utf8CString)
        let isMade = path.withUnsafeMutableBufferPointer { buffer in
            buffer.baseAddress.map { mkdtemp($0) != nil } ?? false
        }
        if !isMade { throw .latest("mkdtemp \(template)") }
        return String(decoding: path.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Locks a directory owned by this user. Returns `nil` if it has another owner, is locked by a running daemon, or
    /// no longer exists.
    private static func lock(_ path: String) -> Int32? {
        let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
        if descriptor < 0 { return nil }
        var (opened, named) = (stat(), stat())
        guard fstat(descriptor, &opened) == 0, opened.st_uid == geteuid(), flock(descriptor, LOCK_EX | LOCK_NB) == 0,
            lstat(path, &named) == 0, named.st_ino == opened.st_ino, named.st_dev == opened.st_dev
        else {
            close(descriptor)
            return nil
        }
        return descriptor
    }

    // MARK: Stale directories

    private static func sweep(_ place: String) {
        for name in entries(of: place) where name.hasPrefix(prefix) {
            let path = "\(place)/\(name)"
            guard let descriptor = lock(path) else { continue }
            for client in entries(of: path) {
                // Clients own these directories. Anything that cannot be unlinked stays, and so does its directory.
                for file in entries(of: "\(path)/\(client)") { unlink("\(path)/\(client)/\(file)") }
                rmdir("\(path)/\(client)")
            }
            rmdir(path)
            close(descriptor)
        }
    }

    private static func entries(of path: String) -> [String] {
        Directory.names(in: path, followingLink: false)
    }
}
