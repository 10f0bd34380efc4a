internal import JSONText

/// Finds out from a failover trial whether an application derives a name in its storage from the host, as with a hash.
///
/// Such names look alike, there is at most one for each node, and the application changes between them as it moves. A name
/// that contains a time or a counter does not come back into use, and there is a new one after the return.
struct DerivedNames {
    /// Shorter numbers are those of files that are used in turn, such as `ib_logfile0`.
    private static let shortestVariablePart = 6

    /// One for each stay on a node, the first and last being on the same. Each has the paths by their pattern, with the time of
    /// the last change in or below them.
    private var stays: [[String: [String: Int64]]] = []

    /// - Parameter listing: The answer to the task `listData`.
    mutating func note(listing: String) {
        var times: [String: Int64] = [:]
        for entry in (try? JSON(parsing: listing.utf8))?.array ?? [] {
            if let path = entry["path"]?.string { times[path] = entry["changed"]?.integer }
        }
        note(times)
    }

    /// - Parameter times: The time of the last change of each path.
    mutating func note(_ times: [String: Int64]) {
        var latest = times
        for (path, time) in times {
            var parent = path
            while let slash = parent.lastIndex(of: "/") {
                parent = String(parent[..<slash])
                if let known = latest[parent] { latest[parent] = max(known, time) }
            }
        }
        var stay: [String: [String: Int64]] = [:]
        for (path, time) in latest { stay[Self.pattern(of: path), default: [:]][path] = time }
        stays.append(stay)
    }

    /// What the application has used on the second node, in place of what it uses on the first.
    var pathOfSecondNode: String? {
        guard stays.count > 2, let last = stays.last else { return nil }
        return last.keys.sorted().lazy.compactMap(pathOfSecondNode(with:)).first
    }

    private func pathOfSecondNode(with pattern: String) -> String? {
        let groups = stays.map { $0[pattern] ?? [:] }
        let newest = groups.map { group in group.max { $0.value < $1.value }?.key }
        let end = groups.count - 1
        guard let own = newest[0], let other = newest[1], own != other, groups[end].count <= end,
            Set(groups[end].keys) == Set(groups[end - 1].keys), groups[end][own] != nil
        else { return nil }
        // A start need not write to a directory that it finds.
        let isNewDirectory =
            groups[0].count == 1 && stays[end].keys.contains { $0.hasPrefix(own + "/") }
            && groups[end][own] == groups[1][own]
        return newest[end] == own || isNewDirectory ? other : nil
    }

    /// Returns a path with a placeholder for each part of its last component that looks computed.
    private static func pattern(of path: String) -> String {
        let start = path.lastIndex(of: "/") ?? path.startIndex
        let words = path[start...].split(omittingEmptySubsequences: false) { !$0.isLetter && !$0.isNumber }
        func isComputed(_ word: Substring) -> Bool { word.allSatisfy(\.isHexDigit) || word.contains(where: \.isNumber) }
        guard words.contains(where: { $0.count >= shortestVariablePart && isComputed($0) }) else { return path }
        let shape: [String] = words.map { isComputed($0) ? "#" : String($0) }
        return "\(path[..<start])\0\(shape.joined(separator: " "))"
    }
}
