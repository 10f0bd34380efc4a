internal import Agents
internal import Basics
internal import CorosyncConf
internal import Executor
internal import Fencing
internal import Glibc
internal import Replication
internal import ResourceHost
internal import ResourceManager
internal import Transport

extension Node {
    /// Builds the settings for the resource manager and its agents on this node, after ending the actions that
    /// the previous daemon has left behind.
    ///
    /// - Parameter isNewCluster: Whether this host has never run with the stored CIB, if there is one.
    func managerSettings(inheriting journal: ActionJournal, isNewCluster: Bool) -> ManagerSettings {
        let (cluster, name, root) = (settings.cluster, settings.local.name, settings.directory.root)
        let directories = AgentSearchPaths.directories(cluster.lockstep)
        let hasTools = AgentToolDirectory.make(settings.directory.agentTools)
        if !hasTools {
            log.warning(
                "cannot provide crm_attribute and other tools to agents: the lockstep program is not installed "
                    + "with lockstepd, or \(settings.directory.agentTools) is not writable")
        }
        let environment =
            PacemakerEnvironment.present.inherited
            + (hasTools ? AgentTools.environment(directory: settings.directory.agentTools) : [])
        // Agents log to syslog themselves. `HA_LOGFILE` makes their messages appear in the daemon's log file as well.
        let agentLog = Daemon.logSettings(settings).file.map { [AgentInvocation.Variable("HA_LOGFILE", $0)] } ?? []
        var managerSettings = ManagerSettings(
            member: GroupMember(node: settings.local.id, processID: UInt32(getpid())), nodeName: name,
            nodes: Self.nodes(settings), clusterName: cluster.totem.clusterName, seed: UInt64.random(in: .min ... .max),
            executor: ExecutorSettings(
                nodeName: name, directories: directories, stateDirectory: settings.directory.agentState, root: root,
                extraEnvironment: environment + agentLog),
            fencer: FencerSettings(
                nodeName: name, directories: directories, root: root, extraEnvironment: environment),
            lastSchedule: SchedulerInputArchive(directory: settings.directory.schedulerInputs).lastNumber ?? 0)
        managerSettings.watchdog = settings.watchdogLimits
        managerSettings.host = host
        let interrupted = journal.endInterruptedActions()
        for action in interrupted.map(\.action) {
            log.warning(
                "the previous lockstepd ended during the \(action.operation) action of \(action.resource), which must now be stopped"
            )
        }
        managerSettings.executor.commandProgram = AgentSearchPaths.commandProgram
        managerSettings.executor.interruptedActions = interrupted
        managerSettings.executor.inventory = Inventory(journal: journal.inventory(), isOfFormerCluster: isNewCluster)
        managerSettings.replication.release = lockstepVersion
        managerSettings.replication.memberTimeout = cluster.lockstep.memberTimeout
        managerSettings.processors = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
        managerSettings.startsInStandby = PacemakerEnvironment.present.startsInStandby
        managerSettings.remotePort = PacemakerEnvironment.present.remotePort ?? managerSettings.remotePort
        managerSettings.alertAccount = AlertAccount.present
        return managerSettings
    }
}

extension NodeSettings {
    /// The timeouts for watchdog fencing, or `nil` without `watchdog_fencing` or a witness. Also `nil` with Corosync as the
    /// messaging layer, because only the built-in one supports watchdog fencing.
    var watchdogLimits: WatchdogLimits? {
        if let times = cluster.witnessTimeouts {
            return WatchdogLimits(timeout: times.watchdog, witnessTakeover: times.takeover)
        }
        guard transport != nil, let times = cluster.watchdogFencingTimeouts else { return nil }
        return WatchdogLimits(
            timeout: times.timeout, shortestSetting: times.shortestSetting, shortestWait: times.shortestWait)
    }

    /// Whether the other nodes rely on this node's watchdog.
    var fencesByWatchdog: Bool { cluster.resources.fencesByWatchdog || cluster.witness != nil }

    /// The path of a file that exists while the watchdog is armed, or `nil` if no other node relies on it.
    var armedWatchdogMarker: String? { fencesByWatchdog ? directory.armedWatchdogMarker : nil }
}
