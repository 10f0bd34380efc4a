/// The commands that the random operator gives. Each raw value is the command's name in the command table.
package enum OperatorCommand: String, CaseIterable, Sendable {
    case maintenanceOn = "maintenance on"
    case maintenanceOff = "maintenance off"
    case nodeMaintenance = "node maintenance"
    case nodeReady = "node ready"
    case nodeStandby = "node standby"
    case nodeOnline = "node online"
    case nodeStatusAttribute = "node status-attr"
    case nodeFence = "node fence"
    case nodeClearState = "node clearstate"
    case nodeDelete = "node delete"
    case resourceMaintenance = "resource maintenance"
    case resourceUnmanage = "resource unmanage"
    case resourceManage = "resource manage"
    case resourceStop = "resource stop"
    case resourceStart = "resource start"
    case resourceRestart = "resource restart"
    case resourceDemote = "resource demote"
    case resourcePromote = "resource promote"
    case resourceMove = "resource move"
    case resourceBan = "resource ban"
    case resourceClear = "resource clear"
    case resourceCleanup = "resource cleanup"
    case resourceRefresh = "resource refresh"
    case resourceMeta = "resource meta"
    case resourceParameter = "resource param"
    case configureDelete = "configure delete"
    case configureRename = "configure rename"
    case configurePrimitive = "configure primitive"
    case configureProperty = "configure property"
    case configureLoad = "configure load"
    case historyUndo = "history undo"
    case clusterStop = "cluster stop"
    case clusterStart = "cluster start"
    case clusterRestart = "cluster restart"
    case clusterUpgrade = "cluster upgrade"
    case clusterRemove = "cluster remove"
    case clusterJoin = "cluster join"
    case corosyncPush = "corosync push"
    case fencingSetup = "fencing setup"
    case fencingRemove = "fencing remove"
    case fencingTest = "fencing test"
    /// Not a command of Lockstep.
    case reboot = "systemctl reboot"

    /// The commands by subject, apart from those that only follow as a `counterpart`. A run draws from each subject
    /// separately, so that the many commands for resources do not crowd out the few for nodes.
    package static let subjects: [[OperatorCommand]] = [
        [.maintenanceOn, .nodeMaintenance, .resourceMaintenance, .resourceUnmanage],
        [.nodeStandby, .nodeStatusAttribute, .resourceMove, .resourceBan],
        [.resourceStop, .resourceRestart, .resourceDemote, .resourceCleanup, .resourceRefresh],
        [.resourceMeta, .resourceParameter, .configureDelete, .configureRename, .configureLoad, .historyUndo],
        [.configureProperty],
        [.clusterStop, .clusterRestart, .reboot, .clusterUpgrade],
        [.clusterRemove, .nodeDelete, .corosyncPush],
        [.nodeFence, .nodeClearState, .fencingTest, .fencingSetup, .fencingRemove],
    ]

    /// The command that usually follows this one after a while, to end its effect.
    package var counterpart: OperatorCommand? {
        switch self {
        case .maintenanceOn: .maintenanceOff
        case .nodeMaintenance: .nodeReady
        case .nodeStandby: .nodeOnline
        case .resourceUnmanage: .resourceManage
        case .resourceStop: .resourceStart
        case .resourceDemote: .resourcePromote
        case .resourceMove, .resourceBan: .resourceClear
        case .configureDelete: .configurePrimitive
        case .clusterStop: .clusterStart
        case .clusterRemove: .clusterJoin
        case .fencingRemove: .fencingSetup
        default: nil
        }
    }
}
