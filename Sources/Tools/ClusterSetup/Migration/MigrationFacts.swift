internal import ClusterConfiguration
internal import CommandLineSupport

/// What the checks before a migration need to know about one node.
struct MigrationFacts {
    enum Key: String {
        /// A program that is not installed.
        case missing
        /// The output of the destination's check of corosync.conf, if it failed or if it only warned.
        case rejection, remark
        case nodeID, version, keyDigest
        /// A CPG group that has members.
        case group
        /// An active unit that systemd stops together with the cluster stack.
        case dependent
        /// A cluster unit whose `KillMode` makes systemd kill the resources when it stops.
        case killer
        case missingAgent, missingSecret, lockspace, disklessSBD, aisClient, corosyncOptions, linkedCIBDirectory
    }

    /// The units that depend on the cluster stack, but can be restarted without harm.
    static let restartableUnits = ["corosync-qdevice.service", "corosync-notifyd.service", "crm_mon.service"]

    /// Lines of the form `KEY VALUE`.
    let report: String

    subscript(key: Key) -> [String] {
        let prefix = key.rawValue + " "
        return report.split(separator: "\n").filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    }

    /// Returns the script that prints a node's `report`.
    ///
    /// - Parameters:
    ///   - agents: The agents that the destination must find.
    ///   - secrets: The secrets that the node must have, as `RESOURCE/PARAMETER`.
    static func script(for destination: ClusterStack, agents: [String], secrets: [String], keyFile: String) -> String {
        let (check, describe) =
            destination == .lockstep
            ? ("lockstepd --check", "lockstep ra info") : ("corosync -t", "crm_resource --show-metadata")
        return """
            set +e
            if said=$(\(check) 2>&1 >/dev/null); then echo "$said" | sed -n '/[Ww]arning/s/^/remark /p'
            else echo "rejection $(echo "$said" | tail -n 1)"; fi
            echo nodeID $(crm_node --cluster-id)
            echo version $(lockstepd --version)
            echo keyDigest $(sha256sum \(shellWord(keyFile)) 2>/dev/null)
            corosync-cpgtool -n | sed 's/\\\\x00*$//; s/^/group /'
            for unit in \(destination.other.units.joined(separator: " ")); do
                property RequiredBy,BoundBy,ConsistsOf $unit
            done | tr ' ' '\\n' | sort -u | while read -r unit; do
                [ -n "$unit" ] && systemctl --quiet is-active "$unit" && echo "dependent $unit"
            done
            for unit in lockstepd.service pacemaker.service; do
                real $unit && property KillMode $unit | grep -qvx 'process\\|none' && echo killer $unit
            done
            for agent in \(agents.map(shellWord).joined(separator: " ")); do
                \(describe) "$agent" >/dev/null 2>&1 || echo "missingAgent $agent"
            done
            for secret in \(secrets.map(shellWord).joined(separator: " ")); do
                [ -e "\(NodeDirectory.system.secrets)/$secret" ] || echo "missingSecret $secret"
            done
            ls /sys/kernel/dlm 2>/dev/null | sed 's/^/lockspace /'
            grep ' 03 .*\(NodeDirectory.system.aisSocket)$' /proc/net/unix | sed 's/^/aisClient /'
            [ -L /var/lib/pacemaker/cib ] && readlink /var/lib/pacemaker/cib | sed -n '/lockstep/s/^/linkedCIBDirectory /p'
            setting() { cat /etc/default/$1 /etc/sysconfig/$1 2>/dev/null | tr -d \\"\\' | sed -n "s/^$2=//p" | grep .; }
            systemctl --quiet is-active sbd && [ -z "$(setting sbd SBD_DEVICE)" ] && echo disklessSBD yes
            setting corosync COROSYNC_OPTIONS | sed 's/^/corosyncOptions /'
            """
    }

    /// The script that reports missing programs. Lockstep's programs under Pacemaker's names do not count.
    static let installationScript = """
        real lockstepd.service || echo missing lockstepd
        for name in corosync pacemakerd cibadmin crm_simulate; do
            case $(readlink -f "$(command -v $name)") in */$name) ;; *) echo missing $name ;; esac
        done
        """
}
