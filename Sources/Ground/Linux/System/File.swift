internal import Glibc

/// An open file, which is closed when the value goes out of scope. Every operation can block on the disk.
package struct File: ~Copyable {
    /// The most that is read of a file, in bytes, unless the caller has its own limit.
    package static let sizeLimit = 256 << 20

    package let path: String
    package let descriptor: Int32
    private let ownsDescriptor: Bool

    /// Opens a file with the flags of open(2). `O_CLOEXEC` is always added.
    package init(_ path: String, flags: Int32, mode: UInt32 = 0o600) throws(SystemCallFailure) {
        let descriptor = open(path, flags | O_CLOEXEC, mode)
        guard descriptor >= 0 else { throw .latest("cannot \(flags & O_CREAT == 0 ? "open" : "create") \(path)") }
        self.path = path
        self.descriptor = descriptor
        ownsDescriptor = true
    }

    /// Wraps a descriptor that stays open afterwards, such as standard output. `name` appears in error messages.
    package init(borrowing descriptor: Int32, name: String) {
        path = name
        self.descriptor = descriptor
        ownsDescriptor = false
    }

    init(owning descriptor: Int32, name: String) {
        path = name
        self.descriptor = descriptor
        ownsDescriptor = true
    }

    deinit { if ownsDescriptor { close(descriptor) } }

    /// Opens an input file that was named on a command line, where `-` means standard input.
    package static func input(_ path: String) throws(SystemCallFailure) -> File {
        if path == "-" { return File(borrowing: STDIN_FILENO, name: "standard input") }
        return try File(path, flags: O_RDONLY)
    }

    /// Opens a file with the rights of the user who controls it, and fails if it is a pipe or a device, which could block.
    /// With more rights than that user, use `PinnedPath`.
    package static func regular(_ path: String, flags: Int32 = 0) throws(SystemCallFailure) -> File {
        let file = try File(path, flags: flags | O_NONBLOCK | O_NOCTTY)
        var status = stat()
        guard fstat(file.descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
            throw SystemCallFailure("\(path) is not a regular file", code: EINVAL)
        }
        return file
    }

    /// Opens a file for writing, creating or truncating it. `mode` applies to a new file and is subject to the umask.
    package static func create(_ path: String, mode: UInt32) throws(SystemCallFailure) -> File {
        try File(path, flags: O_WRONLY | O_CREAT | O_TRUNC, mode: mode)
    }

    // MARK: - Reading

    /// Reads until the end of the file, or until `count` bytes have been read.
    ///
    /// - Parameter progress: called after each read with the number of bytes read so far.
    package func read(upTo count: Int, progress: (Int) -> Void = { _ in }) throws(SystemCallFailure) -> [UInt8] {
        var content: [UInt8] = []
        try read(into: &content, upTo: count, progress: progress)
        return content
    }

    private func read(
        into content: inout [UInt8], upTo count: Int, progress: (Int) -> Void = { _ in }
    ) throws(SystemCallFailure) {
        var buffer = [UInt8](repeating: 0, count: min(count, 64 << 10))
        while content.count < count {
            let length = Glibc.read(descriptor, &buffer, min(buffer.count, count - content.count))
            if length < 0, errno == EINTR { continue }
            if length < 0 { throw .latest("cannot read \(path)") }
            if length == 0 { break }
            content += buffer[..<length]
            progress(content.count)
        }
    }

    /// Reads the rest of the file. Fails with `EFBIG` if that is more than `limit` bytes.
    package func readAll(limit: Int = File.sizeLimit) throws(SystemCallFailure) -> [UInt8] {
        let tooLarge = SystemCallFailure("cannot read \(path)", code: EFBIG)
        var status = stat()
        let isRegular = fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
        let size = isRegular ? Int(status.st_size - lseek(descriptor, 0, SEEK_CUR)) : 0
        let (end, small) = (min(limit, .max - 1) + 1, 1 << 20)
        // A small size proves nothing, because sysfs gives every file that of a page.
        guard size <= max(limit, small) else { throw tooLarge }
        var content: [UInt8] = []
        try read(into: &content, upTo: min(end, small))
        if content.count == small {
            // An array that grows step by step needs twice its size. Reserved memory costs nothing until it is used.
            content.reserveCapacity(isRegular ? size : min(end, Self.sizeLimit + 1))
            try read(into: &content, upTo: end)
        }
        guard content.count <= limit else { throw tooLarge }
        return content
    }

    /// Reads the last `count` bytes, or all of a shorter file.
    package func read(last count: Int) throws(SystemCallFailure) -> [UInt8] {
        if lseek(descriptor, -count, SEEK_END) < 0 { lseek(descriptor, 0, SEEK_SET) }
        return try read(upTo: count)
    }

    /// Reads a whole file. Fails with `EFBIG` if it is larger than `limit` bytes.
    package static func read(_ path: String, limit: Int = File.sizeLimit) throws(SystemCallFailure) -> [UInt8] {
        try File(path, flags: O_RDONLY).readAll(limit: limit)
    }

    /// Reads a file that the system or Lockstep wrote, replacing invalid UTF-8. For a user's file, see `UserText`.
    package static func readText(_ path: String, limit: Int = File.sizeLimit) throws(SystemCallFailure) -> String {
        String(decoding: try read(path, limit: limit), as: UTF8.self)
    }

    // MARK: - Writing

    /// Writes all of `bytes`, continuing after partial and interrupted writes.
    package func write(_ bytes: [UInt8]) throws(SystemCallFailure) {
        var written = 0
        while written < bytes.count {
            let count = bytes[written...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            if count == 0 { errno = ENOSPC }
            guard count > 0 else { throw .latest("cannot write \(path)") }
            written += count
        }
    }

    /// Flushes the file to disk.
    package func sync() throws(SystemCallFailure) {
        guard fsync(descriptor) == 0 else { throw .latest("cannot sync \(path)") }
    }

    package func setMode(_ mode: UInt32) throws(SystemCallFailure) {
        guard fchmod(descriptor, mode) == 0 else { throw .latest("cannot change the mode of \(path)") }
    }

    /// Creates or truncates a file and writes it in place. Use `replace` if readers must never see partial content.
    package static func write(_ bytes: [UInt8], to path: String, mode: UInt32 = 0o644) throws(SystemCallFailure) {
        try create(path, mode: mode).write(bytes)
    }

    // MARK: - Names and metadata

    /// Renames a file or directory. The new name is durable only after `Directory.sync(containing:)`.
    package static func rename(_ old: String, to new: String) throws(SystemCallFailure) {
        guard Glibc.rename(old, new) == 0 else { throw .latest("cannot rename \(old) to \(new)") }
    }

    /// Returns when a file was last modified, in seconds since 1970, or `nil` if it cannot be found.
    package static func modificationTime(of path: String) -> Double? {
        status(of: path).map { Double($0.st_mtim.tv_sec) + Double($0.st_mtim.tv_nsec) / 1e9 }
    }

    package static func isRegular(_ path: String) -> Bool { status(of: path).map { $0.st_mode & S_IFMT } == S_IFREG }

    static func status(of path: String) -> stat? {
        var status = stat()
        return stat(path, &status) == 0 ? status : nil
    }
}

/// Writes all of `bytes` to a descriptor and returns whether that succeeded.
@discardableResult
package func writeAll(_ descriptor: Int32, _ bytes: [UInt8]) -> Bool {
    (try? File(borrowing: descriptor, name: "").write(bytes)) != nil
}
