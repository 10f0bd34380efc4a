import Agents
import Basics
import CIB
import Executor
import XMLTree

/// Decides which of this node's resources are watched for events: those that have a recurring monitor, unless
/// it affects promotion. `monitor-on-event` overrides that.
struct WatchedResources: Sendable {
    private static let option = "monitor-on-event"

    /// The resources that have a monitor, whether or not they are watched.
    private var monitored: [String: ResourceWatch] = [:]
    /// When each running resource was last started, promoted or demoted.
    private var launches: [String: ClosedRange<Instant>] = [:]
    /// The values of the option, by the ID of the primitive.
    private var choices: [String: Bool] = [:]
    /// Whether a constraint depends on a node attribute that an agent could set.
    private var attributesMatter = false

    mutating func operationFinished(_ result: OperationResult, at now: Instant) {
        let resource = result.request.resource
        switch result.request.operation {
        case "start", "promote", "demote":
            // The result may have waited for the agent's metadata, so the range can be later than the real one.
            launches[resource] = (now + (.zero - result.executionTime))...now
        case "migrate_from":
            // The process that receives a live migration appears earlier, while the other node runs `migrate_to`.
            launches[resource] = (now + (.zero - result.executionTime - result.request.timeout))...now
        case "stop": launches[resource] = nil
        default: break
        }
    }

    /// Starts watching a resource whose recurring monitor has been requested.
    mutating func monitorBegan(_ watch: ResourceWatch) -> [ComponentEffect] {
        var watch = watch
        watch.launch = launches[watch.resource]
        guard monitored.updateValue(watch, forKey: watch.resource) != watch else { return [] }
        return Self.isOn(watch, choices) ? [.emit(.watchResource(watch))] : []
    }

    mutating func monitorsEnded(of resource: String) -> [ComponentEffect] {
        monitored.removeValue(forKey: resource) == nil ? [] : [.emit(.unwatchResource(resource))]
    }

    /// Applies a changed `monitor-on-event` to the resources that are already running.
    mutating func configurationChanged(in cluster: ClusterView) -> [ComponentEffect] {
        attributesMatter = false
        cluster.configuration.plain.configuration.child("constraints")?.forEachDescendant {
            if let name = $0["attribute"] ?? $0["score-attribute"], !name.hasPrefix("#") { attributesMatter = true }
        }
        let previous = choices
        choices = cluster.values(ofMetaAttribute: Self.option).compactMapValues { Bool(flagText: $0) }
        guard choices != previous else { return [] }
        return monitored.sorted { $0.key < $1.key }.compactMap { resource, watch in
            let isOn = Self.isOn(watch, choices)
            guard isOn != Self.isOn(watch, previous) else { return nil }
            return .emit(isOn ? .watchResource(watch) : .unwatchResource(resource))
        }
    }

    /// Returns whether an event should run the monitor. While someone else is at work, a failure would be withheld, but
    /// not the score or attribute that the monitor has changed. Such a monitor therefore waits for its interval.
    func triggersMonitor(_ event: ResourceEvent) -> Bool {
        guard event.activity != nil, let watch = monitored[event.resource] else { return true }
        return !watch.affectsPromotion && !(watch.maySetAttributes && attributesMatter)
    }

    private static func isOn(_ watch: ResourceWatch, _ choices: [String: Bool]) -> Bool {
        choices[baseName(watch.resource)] ?? !watch.affectsPromotion
    }
}
