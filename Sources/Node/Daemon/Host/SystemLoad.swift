internal import CorosyncConf
internal import Linux

/// Reads the host's load and memory use from /proc. These reads take microseconds and never block.
///
/// - Source: proc(5).
package enum SystemLoad {
    private static let limit = 64 << 10

    /// Returns the current memory use or 15-minute load average, or `nil` if the kernel does not provide it.
    static func now(_ resource: SystemResource) -> Double? {
        switch resource {
        case .memoryUsed: read("/proc/meminfo").flatMap(memoryUsed)
        case .load15Minutes: read("/proc/loadavg").flatMap(load15Minutes)
        }
    }

    /// The one-minute load average.
    static var recentLoad: Double? {
        read("/proc/loadavg").flatMap { $0.split(separator: " ").first }.flatMap { Double($0) }
    }

    private static func read(_ path: String) -> String? {
        try? File.readText(path, limit: limit)
    }

    /// Parses the 15-minute load average from /proc/loadavg.
    package static func load15Minutes(_ text: String) -> Double? {
        let words = text.split(separator: " ")
        guard words.count > 2, let load = Double(words[2]), load.isFinite, load >= 0 else { return nil }
        return load
    }

    /// Computes the whole percentage of memory and swap in use from /proc/meminfo. The page cache counts as free, as in
    /// libstatgrab, which Corosync uses.
    package static func memoryUsed(_ text: String) -> Double? {
        var sizes: [Substring: UInt64] = [:]
        for line in text.split(separator: "\n") {
            guard let colon = line.firstIndex(of: ":") else { continue }
            let words = line[line.index(after: colon)...].split(separator: " ")
            if let size = words.first.flatMap({ UInt64($0) }), size < 1 << 50 { sizes[line[..<colon]] = size }
        }
        guard let total = sizes["MemTotal"], let free = sizes["MemFree"] else { return nil }
        let all = total + (sizes["SwapTotal"] ?? 0)
        let unused = min(all, free + (sizes["Cached"] ?? 0) + (sizes["SwapFree"] ?? 0))
        return all > 0 ? Double((all - unused) * 100 / all) : nil
    }
}
