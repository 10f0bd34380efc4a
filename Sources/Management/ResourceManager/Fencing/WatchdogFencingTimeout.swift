internal import APIMessages
import Basics
import CIB
import Fencing
import XMLTree

/// The cluster option `stonith-watchdog-timeout`, checked against the timeouts in corosync.conf.
struct WatchdogFencingTimeout {
    private let limits: WatchdogLimits
    private let configured: Duration

    /// Combines the cluster option with the limits from corosync.conf. Returns `nil` if the cluster does not use
    /// watchdog fencing.
    init?(_ settings: ManagerSettings, _ options: ClusterOptions) {
        guard let limits = settings.watchdog, let configured = options.watchdogWait else { return nil }
        self.limits = limits
        self.configured = configured
    }

    /// The time after which a lost node counts as fenced by its watchdog.
    var wait: Duration { limits.hasWitness ? limits.shortestWait : max(configured, limits.shortestWait) }

    /// A log message that states the watchdog fencing timeout in effect. It is a warning if the configured value is too
    /// short.
    var logEntry: [ComponentEffect] {
        let effect = "a lost node counts as fenced by its watchdog after \(wait.timeText)"
        if limits.hasWitness, configured > .zero {
            let advice = "To wait longer, raise watchdog_timeout in the witness section of corosync.conf"
            return [.log(.warning, "with a witness, stonith-watchdog-timeout sets no time: \(effect). \(advice)")]
        }
        guard configured > .zero, configured < limits.shortestSetting else { return [.log(.info, effect)] }
        let problem = "stonith-watchdog-timeout=\(configured.timeText) is too short and is not used"
        return [.log(.warning, "\(problem): \(effect). \(limits.advice)")]
    }

    /// Rejects a CIB change that makes `stonith-watchdog-timeout` too short. The timeout is too short if a lost node
    /// could still be running when it expires.
    ///
    /// If the CIB already contains a value that is too short, other changes are still accepted. The cluster then
    /// ignores the value and waits for the safe minimum.
    static func check(_ changed: CIBDocument, in cluster: ClusterView) throws(ClientFailure) {
        guard let limits = cluster.settings.watchdog else { return }
        let known = limits.unsafeSettings(in: cluster.document)
        guard let setting = limits.unsafeSettings(in: changed).first(where: { !known.contains($0) }) else { return }
        throw ClientFailure(
            .invalid, "\(setting) is too short: a lost node may still be running after that time. \(limits.advice)")
    }
}

extension WatchdogLimits {
    /// Returns the `stonith-watchdog-timeout` settings that are too short, as `name=value`. All sets of cluster options
    /// are examined, regardless of their rules.
    fileprivate func unsafeSettings(in document: CIBDocument) -> [String] {
        let sets = document.section(.clusterOptions)?.children("cluster_property_set") ?? []
        return sets.flatMap { $0.children("nvpair") }.compactMap { pair in
            guard let name = pair["name"], ["stonith-watchdog-timeout", "fencing-watchdog-timeout"].contains(name),
                let value = pair["value"], !value.hasPrefix("-"), let wait = Duration(intervalText: value),
                wait > .zero, wait < shortestSetting
            else { return nil }
            return "\(name)=\(value)"
        }
    }

    fileprivate var advice: String {
        let device =
            shortestSetting > timeout * 2 ? ", plus the quorum device's sync_timeout and 2.6 times its timeout" : ""
        return "The minimum is \(shortestSetting.timeText) (twice watchdog_timeout\(device)). "
            + "To let the cluster derive it, run: crm configure property stonith-watchdog-timeout=-1"
    }
}
