package import APIMessages
internal import CIBReading
internal import Glibc
internal import Linux
internal import NodeSupport
internal import XMLTree

extension NodeFinding.Kind {
    /// The detail is a path in an application's storage that is named after a host.
    package static let hostNamedData = Self(rawValue: "host_named_data")
}

/// Looks for data that an application would not find on another node, such as RabbitMQ's `mnesia/rabbit@HOST`.
///
/// A unit cannot be given a host name of its own before systemd 257, and a name that does not resolve breaks many programs.
struct HostNamedData {
    /// The search runs every minute, on storage of any size.
    private static let limits = (depth: 5, entriesOfDirectory: 1000, entries: 10_000)
    /// Programs put host names there without ever looking for them: in logs, lock files and the messages of a Maildir.
    private static let harmlessDirectories: Set = ["log", "logs", "tmp", "cur", "new", "lost+found"]
    private static let harmlessExtensions: Set<Substring> = ["log", "err", "pid", "lock", "lck", "sock", "tmp"]

    private let names: [String]

    init(names: [String]) { self.names = names.map { $0.lowercased() }.filter { !$0.isEmpty && $0 != "localhost" } }

    /// Looks for the names of all nodes, and for this host's own name and machine ID.
    init(_ node: NodeView, also other: String? = nil) {
        let own = ["/proc/sys/kernel/hostname", "/etc/machine-id"].compactMap { try? File.readText($0, limit: 4096) }
        let all = node.reader.nodes.compactMap { $0["uname"] } + own + [other ?? ""]
        self.init(names: all.map { name in String(name.prefix { $0 != "." && $0 != "\n" }) })
    }

    /// Returns the path that is nearest to the top, if there is any. No link below the directories is followed.
    func first(under directories: [String]) -> String? {
        var (pending, budget) = (directories.map { (path: $0, depth: 1) }[...], Self.limits.entries)
        while budget > 0, let (path, depth) = pending.popFirst() {
            let entries = Self.entries(of: path, followsLink: depth == 1)
            budget -= entries.count + 1
            if let entry = entries.first(where: { isMeant($0.name, isDirectory: $0.isDirectory) }) {
                return "\(path)/\(entry.name)"
            }
            guard depth < Self.limits.depth else { continue }
            pending += entries.filter { $0.isDirectory && !Self.harmlessDirectories.contains($0.name) }
                .map { (path: "\(path)/\($0.name)", depth: depth + 1) }
        }
        return nil
    }

    private func isMeant(_ entry: String, isDirectory: Bool) -> Bool {
        let entry = entry.lowercased()
        // MariaDB names its binary logs after the host, but has its tables without them.
        let isHarmless =
            entry.contains("-bin.")
            || entry.split(separator: ".").dropFirst().contains(where: Self.harmlessExtensions.contains)
        guard isDirectory || !isHarmless else { return false }
        func isInWord(_ character: Character?) -> Bool { character.map { $0.isLetter || $0.isNumber } == true }
        return names.contains { name in
            entry.ranges(of: name).contains {
                !isInWord(entry[..<$0.lowerBound].last) && !isInWord(entry[$0.upperBound...].first)
            }
        }
    }

    /// Returns the first files and directories in a directory.
    private static func entries(of path: String, followsLink: Bool) -> [(name: String, isDirectory: Bool)] {
        guard let pinned = try? PinnedPath.lookUp(path, followsLastLink: followsLink), pinned.type == S_IFDIR
        else { return [] }
        return pinned.withPath { directory in
            Directory.names(in: directory).prefix(limits.entriesOfDirectory).compactMap { name in
                var status = stat()
                let type = lstat("\(directory)/\(name)", &status) == 0 ? status.st_mode & S_IFMT : 0
                return type == S_IFDIR || type == S_IFREG ? (name: name, isDirectory: type == S_IFDIR) : nil
            }
        }
    }
}
