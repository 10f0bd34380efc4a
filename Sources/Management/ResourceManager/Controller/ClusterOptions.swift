import CIB
import ClusterTypes
import XMLTree

/// The cluster options that the controller itself obeys.
///
/// - Source: Pacemaker Explained, "Cluster Options"; pacemaker-controld(7).
struct ClusterOptions: Equatable, Sendable {
    /// Added to an action's own timeout before the controller gives it up.
    var clusterDelay: Duration
    var recheckInterval: Duration
    /// How long a cold start waits for nodes that are not there yet; `nil` for the daemon's own default.
    var startWait: Duration?
    var shutdownEscalation: Duration
    /// How long nothing new may have happened before a schedule is asked for.
    var transitionDelay: Duration
    var fencingTimeout: Duration
    /// `fencing-watchdog-timeout`: how long a lost node has to be reset by its watchdog; zero: as long as that takes at most, `nil`:
    /// nobody relies on it.
    var watchdogWait: Duration?
    /// Attempts in a row to fence a node before the cluster waits for something to change.
    var fencingMaxAttempts: Int
    var startFailureIsFatal: Bool
    /// `fencing-reaction`: whether a node that learns of its own fencing resets its machine instead of just ending its daemon.
    var panicsWhenFenced: Bool
    /// `shutdown-lock`: whether resources wait for a node that was shut down.
    var locksAtShutdown: Bool
    /// `enable-startup-probes`: whether a schedule looks for services where nothing is known of them.
    var looksForServices: Bool
    /// `symmetric-cluster`: whether resources run wherever no constraint forbids it.
    var isSymmetric: Bool
    /// Actions that run on one node at a time; `nil` when not set: then its machine decides (see `ActionLimits`).
    var nodeActionLimit: Int?
    /// `load-threshold`, as a part of what a machine can do; `nil` when nobody set it: then recovery is not slowed down by load, which
    /// Pacemaker does from 80% on.
    var loadThreshold: Double?

    /// What holds when nothing is configured.
    init() { self.init([:]) }

    /// - Parameter isInEffect: whether a rule is satisfied now.
    init(of document: CIBDocument, isInEffect: (XMLElement) -> Bool = { _ in true }) {
        let sets = document.section(.clusterOptions)?.children("cluster_property_set") ?? []
        // The set that the tools write wins over all others.
        self.init(valuesInEffect(in: sets, first: "cib-bootstrap-options", isInEffect: isInEffect))
    }

    private init(_ values: [String: String]) {
        func text(_ name: String) -> String { OptionTable.cluster.value(name, in: values) ?? "" }
        func time(_ name: String) -> Duration { Duration(intervalText: text(name)) ?? .zero }
        func count(_ name: String) -> Int? { Int(text(name)).flatMap { $0 > 0 ? $0 : nil } }
        clusterDelay = time("cluster-delay")
        startWait = values["dc-deadtime"].flatMap { Duration(intervalText: $0) }
        recheckInterval = time("cluster-recheck-interval")
        shutdownEscalation = time("shutdown-escalation")
        transitionDelay = time("transition-delay")
        fencingTimeout = time("fencing-timeout")
        let wait = text("fencing-watchdog-timeout")
        watchdogWait = wait.hasPrefix("-") ? .zero : Duration(intervalText: wait).flatMap { $0 > .zero ? $0 : nil }
        fencingMaxAttempts = count("fencing-max-attempts") ?? (text("fencing-max-attempts") == "INFINITY" ? .max : 10)
        startFailureIsFatal = Bool(flagText: text("start-failure-is-fatal")) ?? true
        panicsWhenFenced = text("fencing-reaction").lowercased() == "panic"
        locksAtShutdown = Bool(flagText: text("shutdown-lock")) ?? false
        looksForServices = Bool(flagText: text("enable-startup-probes")) ?? true
        isSymmetric = Bool(flagText: text("symmetric-cluster")) ?? true
        let load = (values["load-threshold"] ?? "").prefix { $0.isNumber || $0 == "." }
        loadThreshold = Double(load).flatMap { $0 > 0 ? $0 / 100 : nil }
        nodeActionLimit = count("node-action-limit")
    }
}
