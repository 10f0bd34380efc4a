internal import CLinux
package import CorosyncServices
internal import Glibc

/// The zero-copy buffer files that CPG clients share with the daemon, by connection and ticket. A ticket is the ID that
/// the daemon assigns to a buffer.
package struct SharedBufferFiles {
    private var files: [ClientID: [UInt64: SharedBufferFile]] = [:]

    package init() {}

    package mutating func share(_ ticket: UInt64, path: [UInt8], size: UInt64, with client: LocalClient)
        -> SharedBufferOutcome
    {
        guard let file = SharedBufferFile(path: path, size: size, user: client.userID, ticket: ticket) else {
            return .failed
        }
        files[client.id, default: [:]][ticket] = file
        return .shared(ticket)
    }

    package mutating func unshare(_ ticket: UInt64, of client: ClientID) { files[client]?[ticket] = nil }

    package func read(_ ticket: UInt64, of client: ClientID) -> SharedBufferOutcome {
        files[client]?[ticket]?.content().map { .content($0) } ?? .failed
    }

    /// Releases the files of a client that has disconnected.
    package mutating func forget(_ client: ClientID) { files[client] = nil }
}

/// A file that a CPG client and the daemon both map into memory, so that the client can send messages without copying
/// them. See cpg_zcb_alloc(3).
///
/// The file must belong to the client and be directly inside one of the directories that libcpg uses. The daemon
/// unlinks it on the client's behalf, so the client must not be able to name any other file.
final class SharedBufferFile {
    private let start: UnsafeMutableRawPointer
    private let size: Int
    private let guardTicket: Int32

    private static let directories = ["/dev/shm/", "/var/run/", "/run/"]
    /// The size of the file's header, which contains the buffer's size and its ticket (the ID that the daemon
    /// assigned).
    private static let headerSize = 16
    /// The size in bytes of a multicast request in the buffer, excluding its payload. The request states its payload
    /// size at `messageSizeOffset`.
    private static let requestSize = 40
    private static let messageSizeOffset = 32

    /// Maps the client's file at `path` and writes the buffer's ID (`ticket`) into it. Returns `nil` if the file fails
    /// validation.
    init?(path: [UInt8], size: UInt64, user: UInt32, ticket: UInt64) {
        guard let name = String(validating: path, as: UTF8.self), let count = Int(exactly: size),
            count >= Self.headerSize + Self.requestSize,
            let directory = Self.directories.first(where: { name.hasPrefix($0) }),
            !name.dropFirst(directory.count).contains("/")
        else { return nil }
        let descriptor = open(name, O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
        if descriptor < 0 { return nil }
        defer { close(descriptor) }
        var information = stat()
        guard fstat(descriptor, &information) == 0, information.st_mode & S_IFMT == S_IFREG,
            information.st_uid == user || user == 0, information.st_nlink == 1, information.st_size >= count
        else { return nil }
        unlink(name)
        guard let mapped = mmap(nil, count, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0), mapped != MAP_FAILED
        else { return nil }
        guardTicket = lockstep_guard_range(mapped, count)
        guard guardTicket >= 0 else {
            munmap(mapped, count)
            return nil
        }
        start = mapped
        self.size = count
        start.storeBytes(of: ticket, toByteOffset: 8, as: UInt64.self)
    }

    deinit {
        lockstep_unguard_range(guardTicket)
        munmap(start, size)
    }

    /// Returns a copy of the multicast request that the client wrote into the buffer, after the file's header. Returns
    /// `nil` if the request claims a payload that does not fit in the file.
    func content() -> [UInt8]? {
        let request = start + Self.headerSize
        let stated = lockstep_load_word(request + Self.messageSizeOffset)
        guard let messageSize = Int(exactly: stated), messageSize <= size - Self.headerSize - Self.requestSize else {
            return nil
        }
        let count = Self.requestSize + messageSize
        return [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
            if let target = buffer.baseAddress { memcpy(target, request, count) }
            initialized = count
        }
    }
}
