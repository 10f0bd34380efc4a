internal import Glibc
internal import Linux

/// The cluster's event timeline on disk, oldest event first. `crm history` reads it.
///
/// At the size limit the file is rotated to `PATH.old`. That keeps weeks of events without filling the disk.
struct TimelineFile {
    /// The size limit of each of the two files, in bytes; about 60,000 events.
    static let sizeLimit = 8 << 20

    private let path: String
    private let limit: Int
    private var descriptor: Int32 = -1
    private var size = 0

    init(path: String) { self.init(path: path, limit: Self.sizeLimit) }

    init(path: String, limit: Int) {
        self.path = path
        self.limit = limit
    }

    /// Appends lines. If the disk is full they are lost, but the log has the same information.
    mutating func append(_ lines: [UInt8]) {
        if descriptor < 0 { open() }
        if size > 0, size + lines.count > limit { makeRoom() }
        guard descriptor >= 0 else { return }
        let written = lines.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
        if written > 0 { size += written }
    }

    private mutating func makeRoom() {
        close(descriptor)
        try? File.rename(path, to: path + ".old")
        open()
    }

    private mutating func open() {
        descriptor = Glibc.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o640)
        size = descriptor < 0 ? 0 : max(0, Int(lseek(descriptor, 0, SEEK_END)))
    }
}
