/// The `lockstep` section: settings that corosync.conf(5) does not have. Corosync ignores this section.
package struct LockstepSettings: Sendable, Equatable {
    /// `node`: the local node's name, for when it cannot be determined from the host name or addresses.
    package var localNodeName: String?
    /// `ocf_root`: the directory that contains `resource.d`. Default `/usr/lib/ocf`.
    package var ocfRoot = "/usr/lib/ocf"
    /// `fence_agents`: directories of fence agents, separated by colons, searched in order. Default `/usr/sbin`.
    package var fenceAgentDirectories = ["/usr/sbin"]
    /// `group`: members of this Unix group may use the local API. Default `haclient`.
    package var group = "haclient"
    /// `messaging`: the provider of membership, quorum and ordered messages. Default `built-in`.
    package var messaging = Messaging.builtIn
    /// Whether lockstepd runs its own resource manager (`resource_manager: lockstep`, the default). With `none`, it
    /// provides only the messaging layer, so that another resource manager such as Pacemaker can run on top.
    package var runsResourceManager = true
    /// `panic_action`: how the node resets itself when it learns that it has been fenced and the cluster option
    /// `fencing-reaction` is `panic`. If `nil`, `PCMK_panic_action` applies, or else `reboot`.
    package var panicAction: PanicAction?
    /// `member_timeout`, in milliseconds (at least 1000): how long a reachable node's resource manager may be unresponsive before
    /// the node is treated as failed. Default 30 s.
    package var memberTimeout = Duration.seconds(30)
    /// The users, by name or UID, who may use the messaging services. They come from the `uidgid` sections.
    package var allowedUsers: [String] = []
    package var allowedGroups: [String] = []

    package init() {}

    package enum PanicAction: String, Sendable, CaseIterable {
        case reboot
        /// Crashes the kernel, so that a crash dump is written if one is configured.
        case crash
        case off
        /// Like `reboot`, but first flushes all disks, which can block indefinitely. The other `sync-` actions also
        /// flush first.
        case syncedReboot = "sync-reboot"
        case syncedCrash = "sync-crash"
        case syncedOff = "sync-off"
    }

    package enum Messaging: String, Sendable, CaseIterable {
        /// lockstepd provides membership, quorum and messaging itself.
        case builtIn = "built-in"
        /// A corosync daemon on the same node provides membership, quorum and messaging. It reads the same
        /// corosync.conf.
        case corosync
    }
}
