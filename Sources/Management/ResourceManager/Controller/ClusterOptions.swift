import Basics
import CIB
import XMLTree

/// The cluster options that the controller uses.
///
/// - Source: Pacemaker Explained, "Cluster Options"; pacemaker-controld(7).
struct ClusterOptions: Equatable, Sendable {
    /// `cluster-delay`: added to an action's timeout before the controller considers the action lost.
    var clusterDelay: Duration
    var recheckInterval: Duration
    /// `dc-deadtime`: how long to wait for late nodes; `nil` for the defaults in `ManagerSettings`.
    var deadTime: Duration?
    var shutdownEscalation: Duration
    /// `transition-delay`: how long the controller waits after the last event before it runs the scheduler.
    var transitionDelay: Duration
    var isFencingEnabled: Bool
    var fencingTimeout: Duration
    /// `fencing-evidence`: whether fence devices are asked about suspected nodes.
    var seeksEvidence: Bool
    /// Whether `no-quorum-policy` is `ignore`.
    var ignoresQuorum: Bool
    /// Whether a node knows all its active resources, and will find no others.
    var knowsActiveResources: Bool
    /// `fencing-watchdog-timeout`: how long to wait before assuming that a lost node has been reset by its watchdog.
    ///
    /// - `nil`: the option is 0 or not set, so watchdog fencing is off.
    /// - `.zero`: the option is negative, so the wait is derived from the timeouts in corosync.conf.
    var watchdogWait: Duration?
    /// `fencing-max-attempts`: the number of consecutive failures after which fencing is retried less often.
    var fencingMaxAttempts: Int
    var startFailureIsFatal: Bool
    /// `fencing-reaction`: whether a node that learns that it was fenced reboots instead of only stopping its daemon.
    var panicsWhenFenced: Bool
    /// `shutdown-lock`: whether resources stay locked to a node that was shut down cleanly.
    var locksAtShutdown: Bool
    /// `enable-startup-probes`: whether resources are probed on nodes where their state is unknown.
    var probesAtStartup: Bool
    /// `symmetric-cluster`: whether resources can run on any node unless a constraint forbids it.
    var isSymmetric: Bool
    /// `node-action-limit`: the maximum number of concurrent actions on a node; `nil` if it is not set (see
    /// `ActionLimits`).
    var nodeActionLimit: Int?
    /// `load-threshold`: the CPU load above which a node runs fewer actions at once, as a fraction (0.8 for 80%). If
    /// the option is not set, this is `nil` and actions are never throttled. Pacemaker defaults to 80% instead.
    var loadThreshold: Double?

    /// Creates the default options.
    init() { self.init([:]) }

    /// - Parameter values: The options that are set, by name.
    init(_ values: [String: String]) {
        func text(_ name: String) -> String { OptionTable.cluster.value(name, in: values) ?? "" }
        func time(_ name: String) -> Duration { Duration(intervalText: text(name)) ?? .zero }
        func count(_ name: String) -> Int? { Int(text(name)).flatMap { $0 > 0 ? $0 : nil } }
        clusterDelay = time("cluster-delay")
        deadTime = values["dc-deadtime"].flatMap { Duration(intervalText: $0) }
        recheckInterval = time("cluster-recheck-interval")
        shutdownEscalation = time("shutdown-escalation")
        transitionDelay = time("transition-delay")
        isFencingEnabled = Bool(flagText: text("fencing-enabled")) ?? true
        ignoresQuorum = text("no-quorum-policy").lowercased() == "ignore"
        knowsActiveResources =
            Bool(flagText: text("maintenance-mode")) != true
            && Bool(flagText: text("enable-startup-probes")) != false
        seeksEvidence = Bool(flagText: text("fencing-evidence")) ?? true
        fencingTimeout = time("fencing-timeout")
        let wait = text("fencing-watchdog-timeout")
        watchdogWait = wait.hasPrefix("-") ? .zero : Duration(intervalText: wait).flatMap { $0 > .zero ? $0 : nil }
        fencingMaxAttempts = count("fencing-max-attempts") ?? (text("fencing-max-attempts") == "INFINITY" ? .max : 10)
        startFailureIsFatal = Bool(flagText: text("start-failure-is-fatal")) ?? true
        panicsWhenFenced = text("fencing-reaction").lowercased() == "panic"
        locksAtShutdown = Bool(flagText: text("shutdown-lock")) ?? false
        probesAtStartup = Bool(flagText: text("enable-startup-probes")) ?? true
        isSymmetric = Bool(flagText: text("symmetric-cluster")) ?? true
        let load = (values["load-threshold"] ?? "").prefix { $0.isNumber || $0 == "." }
        loadThreshold = Double(load).flatMap { $0 > 0 ? $0 / 100 : nil }
        nodeActionLimit = count("node-action-limit")
    }
}
