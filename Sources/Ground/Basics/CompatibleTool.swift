/// The Corosync, Pacemaker and crmsh commands that `lockstep` implements when it is invoked under their names.
///
/// This is the only such list. The installation, the agents' tool directory, the help and the tests all derive from it.
package enum CompatibleTool: String, CaseIterable, Sendable {
    case crm
    case crmError = "crm_error"
    case crmRule = "crm_rule"
    case crmSimulate = "crm_simulate"
    case crmVerify = "crm_verify"
    case iso8601

    case attributeUpdater = "attrd_updater"
    case cibadmin
    case cibsecret
    case crmAttribute = "crm_attribute"
    case crmDiff = "crm_diff"
    case crmFailcount = "crm_failcount"
    case crmMaster = "crm_master"
    case crmMon = "crm_mon"
    case crmNode = "crm_node"
    case crmReport = "crm_report"
    case crmResource = "crm_resource"
    case crmShadow = "crm_shadow"
    case crmStandby = "crm_standby"
    case crmTicket = "crm_ticket"
    case crmadmin
    case stonithAdmin = "stonith_admin"
    case fenceWatchdog = "fence_watchdog"

    case corosyncCfgtool = "corosync-cfgtool"
    case corosyncCmapctl = "corosync-cmapctl"
    case corosyncCpgtool = "corosync-cpgtool"
    case corosyncKeygen = "corosync-keygen"
    case corosyncQuorumtool = "corosync-quorumtool"
    case corosyncVqsim = "corosync-vqsim"
    case pacemakerd

    case pacemakerBased = "pacemaker-based"
    case pacemakerControld = "pacemaker-controld"
    case pacemakerFenced = "pacemaker-fenced"
    case pacemakerSchedulerd = "pacemaker-schedulerd"

    /// The directory of a command, relative to the installation prefix.
    package enum InstallDirectory: String, Sendable {
        /// Commands for all users.
        case users = "bin"
        /// Commands that query or change a node.
        case administrators = "sbin"
        /// Commands that have the names of Pacemaker's daemons. Cluster shells such as crmsh run them to get the
        /// metadata of the cluster options.
        case daemons = "lib/pacemaker"
    }

    package var directory: InstallDirectory {
        switch self {
        case .crm, .crmError, .crmRule, .crmSimulate, .crmVerify, .iso8601: .users
        case .pacemakerBased, .pacemakerControld, .pacemakerFenced, .pacemakerSchedulerd: .daemons
        default: .administrators
        }
    }

    /// Whether agents call the command, for example for node attributes, promotion scores, node names or membership.
    package var servesAgents: Bool {
        switch self {
        case .attributeUpdater, .cibadmin, .cibsecret, .crmAttribute, .crmDiff, .crmFailcount, .crmMaster, .crmMon,
            .crmNode, .crmResource, .crmShadow, .crmStandby, .crmTicket, .crmadmin, .stonithAdmin:
            true
        default: false
        }
    }
}
