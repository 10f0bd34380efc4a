internal import Glibc
internal import Linux
internal import ResourceHost
internal import ToolSupport

/// Collects the places where an application keeps data. It looks only at names and metadata, and opens no file.
///
/// - Source: docs/how-to/applications.md, "Decide what happens to the data".
struct DataSearch {
    struct Place: Hashable {
        /// As in messages.
        let name: String
        /// Its path on this host, or `nil` if that is unknown. It is `/` for anywhere on the system's own disk.
        let path: String?
        /// Whether it is known to have data, without a look at `path`.
        var isFilled = false
    }

    /// Besides the system's directories for logs, caches and runtime state, those of packages that keep nothing else.
    private static let transientDirectories =
        ["/dev", "/proc", "/sys", "/run", "/tmp", "/var/cache", "/var/lock", "/var/log", "/var/run", "/var/tmp"]
        + ["apache2", "dpkg", "haproxy", "httpd", "nginx", "sss", "systemd", "ucf"].map { "/var/lib/\($0)" }
    private static let transientNames: Set<Substring> = ["log", "logs", "cache", ".cache", "__pycache__"]
    private static let transientEndings = [".log", "_log", ".out", ".pid", ".lock", ".sock"]
    private static let databaseEndings = [".db", ".sqlite", ".sqlite3", ".rdb", ".mdb"]
    /// A deployment changes such files while the service runs.
    private static let sourceEndings = [".py", ".js", ".php", ".rb", ".pl", ".sh", ".jar", ".html", ".css", ".conf"]
    private static let placeLimit = 50

    private let configuration: [String]
    private var paths: Set<String>
    private var others: [Place] = []
    /// The files that are open for writing, but are no longer the ones at their paths.
    private(set) var covered: [String] = []
    /// How many more files may be looked at, because the service decides how many there are.
    private var budget = 20_000

    /// - Parameters:
    ///   - earlier: The paths that were found before. They count for as long as they exist.
    ///   - configuration: The paths that the administrator keeps the same on all nodes.
    init(earlier: [String], configuration: [String]) {
        self.configuration = configuration
        paths = Set(earlier.filter { path in fileExists(path) && !configuration.contains { isPath(path, within: $0) } })
    }

    /// Whether there were too many files to look at all of them.
    var isExhausted: Bool { budget <= 0 }

    /// What was found, without what lies within another place.
    var places: [Place] {
        var outer: [String] = []
        for path in paths.sorted() where outer.count < Self.placeLimit {
            let real = resolvedPath(path)
            if !outer.contains(where: { isPath(real, within: resolvedPath($0)) }) { outer.append(path) }
        }
        return outer.map { Place(name: $0, path: resolvedPath($0)) } + others.uniqued.prefix(Self.placeLimit)
    }

    /// Returns whether a path is that of a log, a cache, a PID file or the like.
    static func isTransient(_ path: String) -> Bool {
        isInTransientDirectory(path) || transientEndings.contains(where: path.hasSuffix)
            || path.split(separator: "/").contains(where: transientNames.contains)
    }

    static func isInTransientDirectory(_ path: String) -> Bool {
        transientDirectories.contains { isPath(path, within: $0) }
    }

    static func isDatabase(_ path: String) -> Bool { databaseEndings.contains(where: path.hasSuffix) }

    /// Returns the absolute paths in a command line or an assignment, including those in `sqlite:////srv/a.db`.
    static func paths(in text: String) -> [String] {
        text.split { " \t=:;\"'!".contains($0) }.filter { $0.hasPrefix("/") }.map { normalizedPath(String($0)) }
    }

    mutating func add(_ place: Place) { others.append(place) }

    /// Adds a path that is meant for data, whatever it is called.
    mutating func add(declared path: String) { paths.insert(normalizedPath(path)) }

    /// Adds a path that the application writes, or may write, unless it is transient.
    mutating func add(written path: String) { if !Self.isTransient(path) { add(declared: path) } }

    /// Adds the files that processes have open for writing, and those that they seem to have written and closed.
    mutating func add(processes: [ProcessStatus]) {
        guard let first = processes.map(\.startTime).min() else { return }
        var workplaces: [String] = []
        for process in processes.sorted(by: { $0.startTime < $1.startTime }).prefix(100) {
            let directory = "/proc/\(process.id)"
            let current = linkTarget("\(directory)/cwd") ?? "/"
            workplaces += Self.paths(in: commandLine(of: process.id)) + [current]
            // A queue is empty most of the time.
            if current.hasPrefix("/var/spool/") { add(written: current) }
            // Standard output and standard error are logs.
            for number in Directory.names(in: "\(directory)/fd").compactMap({ Int($0) }).sorted().prefix(1000)
            where number > 2 {
                let link = "\(directory)/fd/\(number)"
                // The link's permissions are the mode in which the file was opened.
                guard let mode = status(of: link)?.st_mode, mode & S_IWUSR != 0, let path = linkTarget(link),
                    path.hasPrefix("/"), !path.hasSuffix(" (deleted)"), File.isRegular(link)
                else { continue }
                add(written: path)
                var (open, named) = (stat(), stat())
                if !Self.isTransient(path), stat(link, &open) == 0, stat(path, &named) == 0,
                    (open.st_dev, open.st_ino) != (named.st_dev, named.st_ino), linkTarget(link) == path
                {
                    covered.append(path)
                }
            }
        }
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        let age = ProcessSnapshot.tick * (max(ProcessSnapshot.currentTime, first) - first)
        add(workplaces: workplaces, changedSince: Duration(now) - age)
    }

    /// Adds the database files at and below some paths, and the files there that have changed since a time after the epoch.
    ///
    /// - Parameter user: The application's account, if it is not running. Its files count too, unless that is root.
    mutating func add(workplaces: [String], changedSince start: Duration? = nil, ownedBy user: String? = nil) {
        let owner = user.flatMap { Account(name: $0)?.number }
        let system = ["/etc", "/bin", "/sbin", "/lib", "/usr/bin", "/usr/sbin", "/usr/lib", "/usr/share"]
        var pending = workplaces.uniqued.prefix(100).map { (path: resolvedPath($0), depth: 0) }[...]
        while budget > 0, let (path, depth) = pending.popFirst() {
            guard path != "/", !Self.isTransient(path), !system.contains(where: { isPath(path, within: $0) }) else {
                continue
            }
            let file = status(of: path)
            if Self.isDatabase(path) {
                add(declared: path)
            } else if let file, file.st_mode & S_IFMT == S_IFDIR, depth < 4 {
                let names = Directory.names(in: path, followingLink: false).filter {
                    $0 == ".local" || !$0.hasPrefix(".") && !["node_modules", "venv", "vendor"].contains($0)
                }
                pending += names.prefix(max(0, budget - pending.count)).map { ("\(path)/\($0)", depth + 1) }
            } else if let file, file.st_mode & (S_IFMT | S_IXUSR) == S_IFREG,
                start.map({ Duration(file.st_mtim) >= $0 }) ?? (owner != 0 && file.st_uid == owner),
                !Self.sourceEndings.contains(where: path.hasSuffix),
                !configuration.contains(where: { isPath(path, within: $0) })
            {
                add(declared: path)
            }
        }
    }

    /// Returns a directory near the top of a place that has a node's name in its own, as in `mnesia/rabbit@alpha`.
    mutating func directory(namedAfter node: String, in place: Place) -> String? {
        let host = node.prefix { $0 != "." }
        var level = [place.path].compactMap(\.self)
        for _ in 0..<2 {
            level = level.flatMap { path in
                Directory.names(in: path, followingLink: false).prefix(30).map { "\(path)/\($0)" }
            }
            .filter { status(of: $0).map { $0.st_mode & S_IFMT } == S_IFDIR }
            let found = level.first {
                $0.split(separator: "/").last?.split { "@._".contains($0) }.contains(host) == true
            }
            if let found { return found }
        }
        return nil
    }

    /// Returns whether a place is, or contains, a file that is not empty. In doubt, it does.
    mutating func hasFiles(in place: Place) -> Bool {
        var pending = [place.path].compactMap { $0 == "/" ? nil : $0 }
        while let path = pending.popLast() {
            guard let file = status(of: path) else { continue }
            if file.st_mode & S_IFMT == S_IFREG, file.st_size > 0 { return true }
            pending += Directory.names(in: path, followingLink: false).prefix(100).map { "\(path)/\($0)" }
        }
        return isExhausted || place.isFilled
    }

    private mutating func status(of path: String) -> stat? {
        var status = stat()
        budget -= 1
        return budget >= 0 && lstat(path, &status) == 0 ? status : nil
    }
}
