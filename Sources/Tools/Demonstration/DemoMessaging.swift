/// The messaging layer that the demo's nodes use.
package enum DemoMessaging: String, Sendable, CaseIterable {
    /// Lockstep's built-in messaging.
    case builtIn = "builtin"
    /// A corosync daemon alongside lockstepd on each node: `messaging: corosync`.
    case corosync

    var daemons: String {
        switch self {
        case .builtIn: "lockstepd"
        case .corosync: "corosync and lockstepd"
        }
    }

    /// How long the nodes may take to form a cluster.
    var formationLimit: Duration {
        switch self {
        case .builtIn: .seconds(10)
        case .corosync: .seconds(60)
        }
    }

    /// Returns additional lines for the `totem` section. Corosync gets a short token timeout, because it always waits
    /// for it.
    func totemLines(keyFile: String) -> String {
        switch self {
        case .builtIn: ""
        case .corosync:
            """
                token: 1000
                keyfile: \(keyFile)

            """
        }
    }

    /// Returns the additional corosync.conf(5) sections that this messaging layer needs.
    func sections(root: String) -> String {
        switch self {
        case .builtIn: ""
        case .corosync:
            """
            system {
                state_dir: \(root)
                allow_knet_handle_fallback: yes
            }
            logging {
                to_stderr: yes
                to_syslog: no
            }
            lockstep {
                messaging: corosync
            }

            """
        }
    }

    /// Returns the command that starts a node's messaging layer, if it is separate, and then executes the node's
    /// daemon.
    ///
    /// Two corosync daemons on one host must be isolated from each other. Each node gets its own mount namespace, with
    /// an empty /run, a file in /etc that makes libqb use filesystem sockets instead of abstract ones, and an overlay
    /// on /tmp, where those sockets are created. It also gets its own host name, which corosync uses to identify its
    /// node. Other processes see none of this.
    func command(startingAlso daemon: [String], node: String, configuration: String, root: String) -> [String] {
        switch self {
        case .builtIn: return daemon
        case .corosync:
            let script = """
                set -e
                root=$1 configuration=$2
                hostname "$3"
                shift 3
                mkdir -p "$root/etc-besides/libqb"
                : >"$root/etc-besides/libqb/force-filesystem-sockets"
                mount -t overlay overlay -o "lowerdir=$root/etc-besides:/etc" /etc
                mount -t tmpfs tmpfs /run
                mkdir /run/lock /run/tmp-new /run/tmp-work /run/demo
                demo=${root%/*}
                mount --bind "$demo" /run/demo
                mount -t overlay overlay -o lowerdir=/tmp,upperdir=/run/tmp-new,workdir=/run/tmp-work /tmp
                mount --bind /run/demo "$demo"
                corosync -f -c "$configuration" >>"$root/corosync.log" 2>&1 &
                exec "$@"
                """
            return ["/usr/bin/env", "unshare", "--mount", "--uts", "sh", "-c", script, "sh", root, configuration, node]
                + daemon
        }
    }
}
