internal import Agents
internal import ClusterConfiguration
internal import ClusterStore
internal import ClusterTypes
internal import Executor
internal import Fencing
internal import Glibc
internal import Replication
internal import ResourceManager

extension Node {
    /// What the resource manager and its agents are told of this node and its machine.
    func managerSettings() -> ManagerSettings {
        let (cluster, name, root) = (settings.cluster, settings.local.name, settings.directory.root)
        let directories = AgentPlaces.directories(cluster.lockstep)
        let hasTools = AgentToolFolder.make(settings.directory.agentTools)
        if !hasTools { log.warning("agents find no crm_attribute of ours: no lockstep program is beside lockstepd") }
        let environment =
            IncumbentVariables.present.inherited
            + (hasTools ? AgentTools.environment(folder: settings.directory.agentTools) : [])
        // Agents write to syslog by themselves. Who reads the file looks for them there, too.
        let agentLog = Daemon.logSettings(settings).file.map { [AgentInvocation.Variable("HA_LOGFILE", $0)] } ?? []
        var managerSettings = ManagerSettings(
            member: GroupMember(node: settings.local.id, processID: UInt32(getpid())), nodeName: name,
            nodes: Self.nodes(settings), clusterName: cluster.totem.clusterName, seed: UInt64.random(in: .min ... .max),
            executor: ExecutorSettings(
                nodeName: name, directories: directories, stateFolder: settings.directory.agentState, root: root,
                extraEnvironment: environment + agentLog),
            fencer: FencerSettings(
                nodeName: name, directories: directories, root: root, extraEnvironment: environment),
            lastSchedule: InputArchive(folder: settings.directory.schedulerInputs).lastNumber ?? 0)
        managerSettings.watchdog = settings.watchdogLimits
        managerSettings.replication.release = Daemon.version
        managerSettings.replication.memberTimeout = cluster.lockstep.memberTimeout
        managerSettings.processors = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
        managerSettings.startsInStandby = IncumbentVariables.present.startsInStandby
        managerSettings.remotePort = IncumbentVariables.present.remotePort ?? managerSettings.remotePort
        managerSettings.alertAccount = AlertAccount.present
        return managerSettings
    }
}

extension NodeSettings {
    /// `nil` without `watchdog_fencing`, which only the built-in messaging carries out.
    var watchdogLimits: WatchdogLimits? {
        guard transport != nil, let times = cluster.watchdogTimes else { return nil }
        return WatchdogLimits(
            timeout: times.timeout, shortestSetting: times.shortestSetting, shortestWait: times.shortestWait)
    }

    /// The file that exists while a watchdog that other nodes count on is armed; `nil` without `watchdog_fencing`.
    ///
    /// It lies in the run directory, which a reset empties.
    var armedWatchdogMarker: String? { cluster.resources.fencesByWatchdog ? directory.run + "/watchdog-armed" : nil }
}
