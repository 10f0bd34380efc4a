internal import APIMessages
import CIB
import ClusterTypes
import Fencing
import XMLTree

// `stonith-watchdog-timeout`, measured against the timeouts in corosync.conf.
extension ResourceManagerNode {
    /// After which a lost node counts as fenced by its watchdog; `nil` when the cluster does not rely on that.
    var watchdogWait: Duration? {
        guard let limits = settings.watchdog, let configured = options.watchdogWait else { return nil }
        return max(configured, limits.shortestWait)
    }

    /// corosync.conf was read again. The wait never shrinks while the daemon runs: a lost node may still have the old timeouts.
    mutating func take(_ limits: WatchdogLimits) {
        guard let former = settings.watchdog else { return }
        settings.watchdog = limits
        settings.watchdog?.shortestWait = max(limits.shortestWait, former.shortestWait)
        guard settings.watchdog != former else { return }
        judgeRules()
        reportWatchdogWait()
    }

    mutating func reportWatchdogWait() {
        guard let limits = settings.watchdog, let configured = options.watchdogWait, let wait = watchdogWait else {
            return
        }
        let effect = "a lost node counts as fenced by its watchdog after \(wait.timeText)"
        guard configured > .zero, configured < limits.shortestSetting else { return report(.info, effect) }
        report(
            .warning,
            "stonith-watchdog-timeout=\(configured.timeText) is too short and is not used: \(effect). \(limits.advice)")
    }

    /// Refuses a change that sets a timeout after which a lost node may still be running.
    ///
    /// A value that is already in the CIB does not block other changes; the longer wait applies to it.
    func refuseUnsafeWatchdogTimeout(in changed: CIBDocument) throws(ClientFailure) {
        guard let limits = settings.watchdog else { return }
        let known = limits.unsafeSettings(in: document)
        guard let setting = limits.unsafeSettings(in: changed).first(where: { !known.contains($0) }) else { return }
        throw ClientFailure(
            .invalid, "\(setting) is too short: a lost node may still be running after that time. \(limits.advice)")
    }
}

extension WatchdogLimits {
    /// As `name=value`, from all sets of cluster options, whatever their rules say now.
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
