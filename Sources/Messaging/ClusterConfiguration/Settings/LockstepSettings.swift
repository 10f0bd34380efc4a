/// The `lockstep` section: settings that corosync.conf(5) has no word for. Corosync ignores the section.
package struct LockstepSettings: Sendable, Equatable {
    /// `node`: the name of this node, for directories whose node cannot be told by host name or address.
    package var localNodeName: String?
    /// `ocf_root`: where resource agents are (`resource.d` below it). Default `/usr/lib/ocf`.
    package var ocfRoot = "/usr/lib/ocf"
    /// `fence_agents`: directories of fence agents, separated by colons, searched in order. Default `/usr/sbin`.
    package var fenceAgentDirectories = ["/usr/sbin"]
    /// `group`: members of this Unix group may use the local API. Default `haclient`.
    package var group = "haclient"
    /// `messaging`: who does membership, quorum and ordered messages. Default `built-in`.
    package var messaging = Messaging.builtIn
    /// `resource_manager`: `lockstep` (the default), or `none` where another one, such as Pacemaker, runs on this messaging.
    package var runsResourceManager = true
    /// `panic_action`: how the machine is reset with `fencing-reaction=panic`. Default: what `PCMK_panic_action` says, else `reboot`.
    package var panicAction: PanicAction?
    /// `member_timeout`, in milliseconds (at least 1000): how long a reachable node's resource manager may be unresponsive before
    /// the node is treated as failed. Default 30 s.
    package var memberTimeout = Duration.seconds(30)
    /// `uidgid` sections: users and groups, by name or number, that may use the messaging services.
    package var allowedUsers: [String] = []
    package var allowedGroups: [String] = []

    package init() {}

    package enum PanicAction: String, Sendable, CaseIterable {
        case reboot
        /// The kernel crashes, so that a configured dump is written.
        case crash
        case off
        /// The same after all has been written to the disks, which may take for ever.
        case syncedReboot = "sync-reboot"
        case syncedCrash = "sync-crash"
        case syncedOff = "sync-off"
    }

    package enum Messaging: String, Sendable, CaseIterable {
        /// lockstepd itself.
        case builtIn = "built-in"
        /// A corosync daemon on the same node, which reads the same file.
        case corosync
    }
}
