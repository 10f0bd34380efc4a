package import Agents
package import Linux

/// Where to look for the processes of common agents. `KnownAgent` decides whether they may be signaled.
package enum ProcessHints {
    /// Agents that only change the kernel's network settings. What they leave behind merely announces the change.
    private static let withoutService: Set = [
        "IPaddr", "IPaddr2", "IPsrcaddr", "IPv6addr", "Route", "SendArp", "VirtualIP",
    ]

    /// Returns whether an agent's resource may have processes that are worth a control group and a watch.
    package static func runsService(_ agentType: String) -> Bool { !withoutService.contains(agentType) }

    /// Returns the PID files that a resource's configuration names. This reads files, and can block.
    package static func pidFiles(of watch: ResourceWatch) -> [String] {
        let parameters = watch.parameters.filter { $0.value.hasPrefix("/") }
        var files = parameters.filter { $0.key.lowercased().firstRange(of: "pid") != nil || $0.value.hasSuffix(".pid") }
            .values.sorted()
        switch watch.agentType {
        case "pgsql", "pgsqlms": files += parameters["pgdata"].map { [$0 + "/postmaster.pid"] } ?? []
        case "PostgreSQL": files += parameters["data_directory"].map { [$0 + "/postmaster.pid"] } ?? []
        case "nginx": files += values(after: "pid", in: parameters["configfile"] ?? "/etc/nginx/nginx.conf")
        case "apache":
            // Debian's configuration takes the path from /etc/apache2/envvars.
            let configuration = parameters["configfile"] ?? "/etc/apache2/apache2.conf"
            files += values(after: "PidFile", in: configuration).map {
                $0 == "${APACHE_PID_FILE}" && configuration.hasPrefix("/etc/apache2/") ? "/run/apache2/apache2.pid" : $0
            }
        default: break
        }
        return files.filter { $0.hasPrefix("/") }
    }

    /// Returns where else a resource's PID file usually is. Such a file proves nothing. This can block.
    package static func likelyPIDFiles(of watch: ResourceWatch) -> [String] {
        let type = watch.agentType
        guard type == "VirtualDomain" else { return ["/run/\(type).pid", "/run/\(type)/\(type).pid"] }
        let names = watch.parameters["config"].map { values(after: "name", in: $0) } ?? []
        return names.prefix(1).map { "/run/libvirt/qemu/\($0).pid" }
    }

    /// Returns the second word of each line that begins with a keyword, or with an XML tag of that name.
    private static func values(after keyword: String, in path: String) -> [String] {
        guard let bytes = try? PinnedPath.lookUp(path).open().read(upTo: 256 << 10) else { return [] }
        let separators = Array(" \t\r;\"'<>".utf8)
        return bytes.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let words = line.split(maxSplits: 2, whereSeparator: separators.contains)
            return words.count > 1 && words[0].elementsEqual(keyword.utf8)
                ? String(decoding: words[1], as: UTF8.self) : nil
        }
    }
}

/// What is known about common programs, by their command names, which the kernel truncates to 15 bytes.
package enum KnownPrograms {
    /// Programs that exist only to restart their one child.
    private static let supervisors: Set = ["mariadbd-safe", "mysqld_safe", "safe_asterisk", "safe_mysqld"]
    /// Programs that exit with their child. On SIGTERM, they would kill it after only two seconds.
    private static let wrappers: Set = ["runuser", "su"]
    private static let announcers: Set = ["arping", "send_arp", "send_ua"]

    static func isSupervisor(_ process: ProcessStatus) -> Bool { supervisors.contains(process.name) }

    static func isWrapper(_ process: ProcessStatus) -> Bool { wrappers.contains(process.name) }

    /// Returns whether a process announces an address for a few seconds, and then exits.
    package static func isAnnouncer(_ process: ProcessStatus) -> Bool { announcers.contains(process.name) }
}
