internal import ClusterTypes

/// A cache of the results of each device's `list` action. Entries expire after one minute.
struct FenceHostListCache: Sendable {
    private static let lifetime = Duration.seconds(60)

    private var lists: [String: (hosts: Set<NodeName>, since: Instant)] = [:]

    /// Returns a device's cached host list, or `nil` if it is missing or has expired.
    func hosts(of device: String, at now: Instant) -> Set<NodeName>? {
        guard let list = lists[device], now - list.since < Self.lifetime else { return nil }
        return list.hosts
    }

    /// Parses and caches the output of `list`: names and aliases, separated by commas, semicolons or whitespace.
    mutating func store(_ text: String, of device: String, at now: Instant) -> Set<NodeName> {
        let hosts = Set(text.split { $0 == "," || $0 == ";" || $0.isWhitespace }.map { NodeName($0) })
        lists[device] = (hosts, now)
        return hosts
    }

    mutating func removeAll() { lists.removeAll() }
}
