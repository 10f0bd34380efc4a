internal import CLinux
internal import Glibc
internal import Linux

/// The three ring buffers of a connection (requests, responses and events), and the files through which the client maps
/// them.
///
/// The files are sparse and are removed when this object is released. All mappings are in one address range that is
/// protected against truncation: if a client truncates its files, the daemon reads zeros instead of crashing.
final class SharedRings {
    /// The paths of the three ring buffers, as they are sent to the client. The client appends `-header` or `-data` to
    /// get the file names.
    struct Names {
        var request: String
        var response: String
        var event: String
    }

    let names: Names
    let request: SharedRing
    let response: SharedRing
    let event: SharedRing
    private let directory: String
    private let range: UnsafeMutableRawPointer
    private let rangeSize: Int
    private let guardTicket: Int32

    /// The number of memory mappings per connection: a header and a data mapping for each ring.
    static let mappingCount = 6

    /// Creates the files, owned by the client's user, and maps them.
    ///
    /// - Parameters:
    ///   - service: the last part of the file names.
    ///   - place: the parent of the new directory for the files.
    ///   - chunkLimit: the largest message, in bytes.
    init(
        service: String, in place: RingBufferDirectory, user: UInt32, group: UInt32, chunkLimit: Int
    ) throws(SystemCallFailure) {
        let dataSize = SharedRing.dataSize(chunkLimit: chunkLimit)
        let page = Int(getpagesize())
        let headerSize = (SharedRing.headerSize + page - 1) / page * page
        let ringSize = headerSize + dataSize
        directory = try place.makeDirectory(user: user, group: group)
        rangeSize = 3 * ringSize
        let reserved = mmap(nil, rangeSize, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
        guard let reserved, reserved != MAP_FAILED else {
            let failure = SystemCallFailure.latest("cannot map the ring buffers")
            Self.remove(directory, service)
            throw failure
        }
        range = reserved
        guardTicket = lockstep_guard_range(reserved, rangeSize)
        let directory = directory
        var rings: [SharedRing] = []
        var failure: SystemCallFailure?
        for (index, kind) in Self.kinds.enumerated() where failure == nil {
            let path = "\(directory)/qb-\(kind)-\(service)"
            do throws(SystemCallFailure) {
                if guardTicket < 0 { throw SystemCallFailure("too many ring buffers are in use", code: ENOMEM) }
                let base = reserved + index * ringSize
                try Self.map("\(path)-header", SharedRing.headerSize, user, group, at: base, size: headerSize)
                let data = base + headerSize
                try Self.map("\(path)-data", dataSize, user, group, at: data, size: dataSize)
                rings.append(
                    SharedRing(
                        header: base, data: data, dataSize: dataSize, headerPath: "\(path)-header",
                        dataPath: "\(path)-data"))
            } catch { failure = error }
        }
        guard failure == nil, rings.count == Self.kinds.count else {
            lockstep_unguard_range(guardTicket)
            munmap(reserved, rangeSize)
            Self.remove(directory, service)
            throw failure ?? SystemCallFailure("cannot create the ring buffers", code: ENOMEM)
        }
        (request, response, event) = (rings[0], rings[1], rings[2])
        self.service = service
        names = Names(
            request: "\(directory)/qb-request-\(service)", response: "\(directory)/qb-response-\(service)",
            event: "\(directory)/qb-event-\(service)")
    }

    private let service: String
    private static let kinds = ["request", "response", "event"]

    deinit {
        lockstep_unguard_range(guardTicket)
        munmap(range, rangeSize)
        Self.remove(directory, service)
    }

    private static func map(
        _ path: String, _ fileSize: Int, _ user: UInt32, _ group: UInt32, at place: UnsafeMutableRawPointer, size: Int
    ) throws(SystemCallFailure) {
        let descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0o600)
        if descriptor < 0 { throw .latest("open \(path)") }
        defer { close(descriptor) }
        if ftruncate(descriptor, fileSize) != 0 { throw .latest("ftruncate \(path)") }
        _ = fchown(descriptor, user, group)
        let mapped = mmap(place, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, descriptor, 0)
        if mapped == MAP_FAILED { throw .latest("mmap \(path)") }
    }

    private static func remove(_ directory: String, _ service: String) {
        for kind in kinds {
            unlink("\(directory)/qb-\(kind)-\(service)-header")
            unlink("\(directory)/qb-\(kind)-\(service)-data")
        }
        rmdir(directory)
    }
}
