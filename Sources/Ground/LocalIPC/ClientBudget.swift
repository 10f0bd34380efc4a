internal import Glibc
internal import Linux

/// How many clients the daemon can serve without running out of descriptors or memory mappings itself.
///
/// A process that has exhausted its mappings cannot allocate memory and dies, so clients are refused before that point.
struct ClientBudget: Sendable, Equatable {
    /// Descriptors reserved for the daemon's own files, links and agents.
    static let reservedDescriptors = 256
    /// The memory mappings reserved for the daemon itself. It normally has a few hundred; each large allocation and
    /// each damaged ring buffer takes one more.
    static let reservedMappings = 5000
    /// The value that the daemon raises its file descriptor limit to, if the hard limit allows it.
    static let descriptorsWanted = 65536

    /// The soft `RLIMIT_NOFILE`.
    var descriptorLimit: Int
    /// The maximum number of memory mappings per process: `vm.max_map_count` in proc(5).
    var mappingLimit: Int

    /// The maximum number of clients, each with its ring buffers.
    var clientLimit: Int {
        let byDescriptors = descriptorLimit - Self.reservedDescriptors
        let byMappings = (mappingLimit - Self.reservedMappings) / SharedRings.mappingCount
        return max(0, min(byDescriptors, byMappings))
    }

    /// A description of the system limit (file descriptors or memory mappings) that determines `clientLimit`, for use
    /// in log messages.
    var bottleneck: String {
        descriptorLimit - Self.reservedDescriptors <= clientLimit
            ? "RLIMIT_NOFILE is \(descriptorLimit)" : "vm.max_map_count is \(mappingLimit)"
    }

    /// Raises the descriptor limit as far as is permitted and useful, and reads the resulting limits.
    static func ofThisProcess() -> ClientBudget {
        var limit = rlimit()
        let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        getrlimit(resource, &limit)
        let wanted = min(limit.rlim_max, rlim_t(descriptorsWanted))
        if limit.rlim_cur < wanted {
            limit.rlim_cur = wanted
            if setrlimit(resource, &limit) != 0 { getrlimit(resource, &limit) }
        }
        return ClientBudget(
            descriptorLimit: Int(clamping: limit.rlim_cur),
            mappingLimit: number(in: "/proc/sys/vm/max_map_count") ?? 65530)
    }

    private static func number(in path: String) -> Int? {
        (try? File.readText(path, limit: 32)).flatMap { Int($0.prefix { $0.isNumber }) }
    }
}
