import Agents
import CIBReading

extension HistoryEntry {
    /// Whether a pending entry has replaced the one that showed the resource to be active, as it still is.
    ///
    /// - Deviation: Pacemaker does not plan while such an action runs. It would take the resource's state for unknown, and
    ///   make the restarts of its dependents wait for a probe.
    var hidesActivity: Bool {
        guard hold == .started || hold == .promoted else { return false }
        // A reload is recorded like a probe that expects a running resource.
        return operation == "stop" || operation == "demote" || isProbe && expected == .ok
    }
}
