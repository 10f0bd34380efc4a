import CIB
import ClusterTypes
import Fencing
import Scheduler
import XMLTree

// What this node's own parts read of the configuration, where rules have a say: it changes with the time and with node attributes.
extension ResourceManagerNode {
    /// Reads it again, where there are rules: before each schedule and each fencing.
    mutating func judgeRulesAgain() { if hasRules { judgeRules() } }

    /// Reads it, with every configuration.
    mutating func judgeRules() {
        let plain = configuration.plain
        let rules = PresentRules(
            plain.configuration, clock: CivilClock(now: wallTime, offset: settings.utcOffset))
        hasRules = false
        for section in ["crm_config", "constraints", "alerts"] {
            plain.configuration.child(section)?.forEachDescendant { if $0.name == "rule" { hasRules = true } }
        }
        let formerWait = options.watchdogWait
        options = ClusterOptions(of: plain) { rules.passes($0) }
        alerts.subscriptions = AlertSubscription.all(in: plain.configuration) { rules.passes($0) }
        if alerts.includesAttributes, toldAttributes == nil { toldAttributes = AttributeValues(document.status) }
        var fencing = FencingConfiguration(configuration: fencingConfiguration) { nodesAvoided(by: $0) }
        fencing.resetWait = watchdogWait
        if options.watchdogWait != formerWait { reportWatchdogWait() }
        tellFencer(.configurationChanged(fencing))
    }

    /// What the scheduler makes of location constraints on fence devices; most clusters have none, and need not ask.
    private func nodesAvoided(by devices: [String]) -> [String: [String]] {
        let configuration = configuration.plain.configuration
        var names = Set(devices + (configuration.child("tags")?.children.compactMap(\.id) ?? []))
        for resource in configuration.child("resources")?.children ?? [] {
            guard let id = resource.id else { continue }
            if resource.name == "template" || devices.contains(where: { resource.firstDescendant(id: $0) != nil }) {
                names.insert(id)
            }
        }
        let isConcerned = configuration.child("constraints")?.children("rsc_location").contains { constraint in
            constraint["rsc"].map(names.contains) ?? true
        }
        guard !devices.isEmpty, isConcerned ?? false || !options.isSymmetric else { return [:] }
        return avoidedNodes(of: devices, schedulerInput)
    }
}
