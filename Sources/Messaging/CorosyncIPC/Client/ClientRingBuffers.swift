internal import CLinux
internal import CorosyncServices
internal import Glibc
internal import LocalIPC

/// The client's side of the three shared-memory ring buffers of an IPC connection: requests, responses and events. The
/// daemon creates and owns the files; the client only maps them.
final class ClientRingBuffers {
    let request: SharedRing
    let response: SharedRing
    let event: SharedRing
    private let range: UnsafeMutableRawPointer
    private let rangeSize: Int

    /// The directory for ring buffer names that are not absolute paths.
    private static let place = "/dev/shm/"

    /// Maps the ring buffers that the daemon created for a connection.
    ///
    /// - Parameters:
    ///   - names: the request, response and event buffer names from the daemon's handshake.
    ///   - chunkLimit: the negotiated maximum message size, in bytes.
    init(_ names: [String], chunkLimit: Int) throws(ServiceError) {
        let dataSize = SharedRing.dataSize(chunkLimit: chunkLimit)
        let page = Int(getpagesize())
        let headerSize = (SharedRing.headerSize + page - 1) / page * page
        let ringSize = headerSize + dataSize
        rangeSize = 3 * ringSize
        let reserved = mmap(nil, rangeSize, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
        guard let reserved, reserved != MAP_FAILED else { throw .noMemory }
        range = reserved
        var rings: [SharedRing] = []
        for (index, name) in names.prefix(3).enumerated() {
            let path = name.hasPrefix("/") ? name : Self.place + name
            let base = reserved + index * ringSize
            let data = base + headerSize
            guard Self.map(path + "-header", SharedRing.headerSize, at: base, size: headerSize),
                Self.map(path + "-data", dataSize, at: data, size: dataSize),
                let ring = SharedRing(joining: base, data: data, dataSize: dataSize)
            else { break }
            rings.append(ring)
        }
        guard rings.count == 3 else {
            munmap(reserved, rangeSize)
            throw .library
        }
        (request, response, event) = (rings[0], rings[1], rings[2])
    }

    deinit { munmap(range, rangeSize) }

    /// Maps `size` bytes of the file at `path` into memory at the address `place`.
    ///
    /// - Parameter fileSize: the expected size of the file. A file that is shorter by 4 KiB or more is rejected.
    /// - Returns: whether the file was mapped.
    private static func map(
        _ path: String, _ fileSize: Int, at place: UnsafeMutableRawPointer, size: Int
    ) -> Bool {
        let descriptor = open(path, O_RDWR | O_CLOEXEC)
        if descriptor < 0 { return false }
        defer { close(descriptor) }
        var information = stat()
        // Allow a page of slack, because the header size depends on the size of a semaphore in the daemon's build.
        guard fstat(descriptor, &information) == 0, information.st_size + 4096 > fileSize else { return false }
        return mmap(place, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, descriptor, 0) != MAP_FAILED
    }
}
