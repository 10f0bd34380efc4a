internal import Glibc
internal import Linux

/// Looks for data that an application would not find on another node, such as RabbitMQ's `mnesia/rabbit@HOST`.
///
/// A unit cannot be given a host name of its own before systemd 257, and a name that does not resolve breaks many programs.
package struct HostNamedData: Sendable {
    /// The search runs every minute, on storage of any size.
    private static let limits = (depth: 5, entriesOfDirectory: 1000, entries: 10_000)
    /// Programs put host names there without ever looking for them: in logs, lock files and the messages of a Maildir.
    private static let harmlessDirectories: Set = ["log", "logs", "tmp", "cur", "new", "lost+found"]
    private static let harmlessExtensions: Set<Substring> = ["log", "err", "pid", "lock", "lck", "sock", "tmp"]

    private let names: [String]

    package init(names: [String]) {
        let short: [String] = names.map { name in name.prefix { $0 != "." && $0 != "\n" }.lowercased() }
        self.names = short.filter { !$0.isEmpty && $0 != "localhost" }
    }

    /// Returns the path that is nearest to the top, if there is any.
    package func first(under directories: [String]) -> String? {
        Self.walk(directories) { isMeant($0.name) }
    }

    /// Returns what could be an application's data, with the time of its last change in microseconds since 1970.
    package static func changeTimes(under directories: [String]) -> [String: Int64] {
        var times: [String: Int64] = [:]
        _ = walk(directories) {
            times[$0.path] = File.modificationTime(of: $0.path).flatMap { Int64(exactly: ($0 * 1e6).rounded()) }
            return false
        }
        return times
    }

    private struct Entry {
        let path: String
        let name: String
        let isDirectory: Bool

        /// MariaDB names its binary logs after the host, but has its tables without them.
        var isHarmless: Bool {
            let name = name.lowercased()
            return !isDirectory
                && (name.contains("-bin.")
                    || name.split(separator: ".").dropFirst().contains(where: HostNamedData.harmlessExtensions.contains))
        }
    }

    /// Returns the path of the first entry that is wanted, level by level. No link below the directories is followed.
    private static func walk(_ directories: [String], until isWanted: (Entry) -> Bool) -> String? {
        var pending = directories.map { (path: $0, depth: 1) }[...]
        var budget = limits.entries
        while budget > 0, let (path, depth) = pending.popFirst() {
            let entries = entries(of: path, followsLink: depth == 1)
            budget -= entries.count + 1
            if let entry = entries.first(where: { !$0.isHarmless && isWanted($0) }) { return entry.path }
            guard depth < limits.depth else { continue }
            pending += entries.filter { $0.isDirectory && !harmlessDirectories.contains($0.name) }
                .map { (path: $0.path, depth: depth + 1) }
        }
        return nil
    }

    private func isMeant(_ entry: String) -> Bool {
        let entry = entry.lowercased()
        func isInWord(_ character: Character?) -> Bool { character.map { $0.isLetter || $0.isNumber } == true }
        return names.contains { name in
            entry.ranges(of: name).contains {
                !isInWord(entry[..<$0.lowerBound].last) && !isInWord(entry[$0.upperBound...].first)
            }
        }
    }

    /// Returns the first files and directories in a directory.
    private static func entries(of path: String, followsLink: Bool) -> [Entry] {
        guard let pinned = try? PinnedPath.lookUp(path, followsLastLink: followsLink), pinned.type == S_IFDIR
        else { return [] }
        return pinned.withPath { directory in
            Directory.names(in: directory).prefix(limits.entriesOfDirectory).compactMap { name in
                var status = stat()
                let type = lstat("\(directory)/\(name)", &status) == 0 ? status.st_mode & S_IFMT : 0
                guard type == S_IFDIR || type == S_IFREG else { return nil }
                return Entry(path: "\(path)/\(name)", name: name, isDirectory: type == S_IFDIR)
            }
        }
    }
}
