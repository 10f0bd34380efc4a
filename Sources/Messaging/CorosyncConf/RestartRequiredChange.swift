/// A setting that has changed in the file but cannot be changed on a running node.
package struct RestartRequiredChange: Sendable, Equatable {
    /// The cmap key, such as `totem.transport`.
    package var key: String
    /// A message that explains how to apply the change.
    package var description: String
}

extension ClusterSettings {
    /// Resets every newly loaded setting that requires a restart to its value in `running`, as Corosync does on a
    /// reload.
    ///
    /// - Parameter running: the settings currently in effect.
    /// - Returns: the settings that were reset.
    package mutating func revertChangesRequiringRestart(of running: ClusterSettings) -> [RestartRequiredChange] {
        var refusals: [RestartRequiredChange] = []
        func keep<Value: Equatable>(
            _ key: String, _ path: WritableKeyPath<ClusterSettings, Value>, isShared: Bool = false
        ) {
            guard self[keyPath: path] != running[keyPath: path] else { return }
            self[keyPath: path] = running[keyPath: path]
            let remedy =
                isShared
                ? "nodes with different values cannot communicate, so stop the cluster on all nodes and then start it again"
                : "the new value takes effect when lockstepd is restarted"
            refusals.append(RestartRequiredChange(key: key, description: "\(file): \(key) has changed; \(remedy)"))
        }
        keep("totem.cluster_name", \.totem.clusterName)
        keep("totem.transport", \.totem.transport, isShared: true)
        keep("totem.interface.0.mcastaddr", \.totem.multicastAddress, isShared: true)
        keep("totem.ip_version", \.totem.addressFamily, isShared: true)
        keep("totem.netmtu", \.totem.netMTU)
        keep("quorum.provider", \.quorum.provider)
        keep("system.sched_rr", \.system.usesRealTime)
        keep("system.priority", \.system.priority)
        keep("resources.watchdog_device", \.resources.watchdogDevice)
        keep("resources.watchdog_fencing", \.resources.fencesByWatchdog)
        keep("lockstep.member_timeout", \.lockstep.memberTimeout)
        keep("lockstep.ocf_root", \.lockstep.ocfRoot)
        keep("lockstep.fence_agents", \.lockstep.fenceAgentDirectories)
        keep("lockstep.messaging", \.lockstep.messaging)
        keep("lockstep.resource_manager", \.lockstep.runsResourceManager)
        keep("lockstep.group", \.lockstep.group)
        // These settings conflict with a witness, and the file's new values for them are not in effect yet.
        if resources.watchdogDevice != nil || lockstep.messaging == .corosync || !lockstep.runsResourceManager {
            keep("witness.id", \.witness)
        }
        return refusals
    }
}
