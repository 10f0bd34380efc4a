import Basics
import CIBReading
import TransitionGraph

/// The values of `no-quorum-policy`.
enum QuorumPolicy: String, Sendable { case stop, freeze, ignore, demote, fence }

enum PlacementStrategy: Sendable { case standard, utilization, balanced, minimal }

enum HealthStrategy: Sendable { case none, migrateOnRed, onlyGreen, progressive, custom }

/// The cluster options that affect scheduling.
///
/// - Source: pacemaker-schedulerd(7), including the defaults.
struct ClusterOptions: Sendable {
    var isQuorate = false
    var delayedStarts = DelayedStarts([])
    var unitDefaults = UnitDefaults()
    var quorumPolicy = QuorumPolicy.stop
    var isSymmetric = true
    var isFencingEnabled = true
    /// The option name that this CIB uses to enable fencing: `stonith-enabled` or `fencing-enabled`.
    var fencingOption = "stonith-enabled"
    /// Whether a fence device or watchdog is configured.
    var hasFencing = false
    /// Whether unclean nodes are assumed to have been reset by their watchdogs after a timeout.
    var countsOnWatchdogs = false
    var needsUnfencing = false
    var fencingAction = "reboot"
    var concurrentFencing = true
    /// The `priority-fencing-delay` in milliseconds, or 0 if it is disabled.
    var priorityFencingDelay: UInt32 = 0
    var startupFencing = true
    var startupProbes = true
    var stopAllResources = false
    var stopRemovedResources = true
    var cancelRemovedActions = true
    var maintenanceMode = false
    var startFailureIsFatal = true
    var placementStrategy = PlacementStrategy.standard
    var shutdownLock = false
    var shutdownLockLimit: UInt32 = 0
    var nodePendingTimeout: UInt32 = 0
    var fenceRemoteWithoutQuorum = false
    var health = HealthScores()
    var healthStrategy = HealthStrategy.none
    var healthBase = Score.zero
    var clusterDelay = "60s"
    var fencingTimeout = "60s"
    var batchLimit = "0"
    var migrationLimit: String?
    /// The number of scheduler input files to keep in each series (`pe-error-series-max` and so on). Unset options have
    /// no entry.
    var seriesLimits: [SchedulerInputSeries: Int] = [:]
    /// The `cluster-name` option, if it is set.
    var clusterName: String?

    /// Whether this partition has no quorum, and `no-quorum-policy` is `freeze`.
    var isFrozen: Bool { !isQuorate && quorumPolicy == .freeze }
}
