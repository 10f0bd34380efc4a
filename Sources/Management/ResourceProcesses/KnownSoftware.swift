package import Agents
internal import Glibc
package import SystemAccess

/// What is known about the processes of common agents.
package enum KnownAgents {
    /// Agents that only change the kernel's network settings. What they leave behind merely announces the change.
    private static let withoutService: Set = [
        "IPaddr", "IPaddr2", "IPsrcaddr", "IPv6addr", "Route", "SendArp", "VirtualIP",
    ]

    /// Agents and init scripts whose stop leaves processes running on purpose.
    private static let sharing: Set = [
        // Storage: FUSE daemons that serve other mounts or are still writing, and the host's helper daemons.
        "Filesystem", "LVM", "LVM-activate", "Raid1", "ZFS", "clvm", "crypt", "drbd", "iSCSILogicalUnit", "iSCSITarget",
        "iscsi", "lvmlockd", "mdraid", "mpathpersist", "open-iscsi", "vdo-vol",
        // File servers and cluster file systems. The kernel cannot do without some of their daemons.
        "CTDB", "controld", "exportfs", "nfs-common", "nfs-kernel-server", "nfsnotify", "nfsserver", "o2cb",
        "smb-share",
        // Guests and containers, whose managers, network helpers and migrations serve several of them.
        "ManageVE", "VirtualDomain", "Xen", "containerd", "docker", "docker-compose", "libvirt-guests", "libvirtd",
        "lxc",
        "podman", "rkt", "vmware",
        // Products with daemons for the whole installation.
        "WAS", "WAS6", "db2", "eDir88", "oraasm", "oracle", "oralsnr", "sybaseASE",
        // Daemons that the agent only reconfigures, and those whose sessions and jobs outlive them.
        "MailTo", "Xinetd", "atd", "conntrackd", "cron", "crond", "ipsec", "networking", "ssh", "sshd",
    ]

    /// Returns whether an agent's resource may have processes that are worth a control group and a watch.
    package static func runsService(_ agentType: String) -> Bool { !withoutService.contains(agentType) }

    static func keepsLeftovers(_ agentType: String) -> Bool {
        sharing.contains(agentType) || agentType.hasPrefix("SAP")
    }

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
        guard File.isRegular(path), let bytes = try? File(path, flags: O_RDONLY | O_NONBLOCK).read(upTo: 256 << 10)
        else { return [] }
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
    /// Daemons that start on demand, and then serve the whole host or all processes of a user.
    private static let shared: Set = [
        "automount", "blkmapd", "conmon", "containerd", "dbus-daemon", "dirmngr", "dlm_controld", "dmeventd", "dockerd",
        "epmd", "glusterd", "glusterfs", "gpg-agent", "gssproxy", "iscsid", "iscsiuio", "libvirtd", "lvmlockd",
        "lvmpolld", "mdmon", "multipathd", "nfsdcld", "rpc.gssd", "rpc.idmapd", "rpc.mountd", "rpc.statd", "rpcbind",
        "saphostexec", "saposcol", "sapstartsrv", "sm-notify", "tgtd", "virtlockd", "virtlogd", "xinetd",
        // These deliver the mail that an agent has sent.
        "exim4", "postdrop", "sendmail",
    ]
    /// Programs that exist only to restart their one child.
    private static let supervisors: Set = ["mariadbd-safe", "mysqld_safe", "safe_asterisk", "safe_mysqld"]
    /// Programs that exit with their child. On SIGTERM, they would kill it after only two seconds.
    private static let wrappers: Set = ["runuser", "su"]
    private static let announcers: Set = ["arping", "send_arp", "send_ua"]

    static func isShared(_ process: ProcessStatus, readsMemory: Bool) -> Bool {
        guard process.name == "ssh" else { return shared.contains(process.name) }
        // A control master carries the connections of other commands.
        return !readsMemory
            || procStrings("/proc/\(process.id)/cmdline").contains { $0.suffix(5).elementsEqual("[mux]".utf8) }
    }

    static func isSupervisor(_ process: ProcessStatus) -> Bool { supervisors.contains(process.name) }

    static func isWrapper(_ process: ProcessStatus) -> Bool { wrappers.contains(process.name) }

    /// Returns whether a process announces an address for a few seconds, and then exits.
    package static func isAnnouncer(_ process: ProcessStatus) -> Bool { announcers.contains(process.name) }
}
