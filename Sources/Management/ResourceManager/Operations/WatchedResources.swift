import Agents
import ClusterTypes
import Executor

/// Decides which of this node's resources are watched for events: those that have a recurring monitor and do not set
/// `monitor-on-event=false`.
struct WatchedResources: Sendable {
    private static let option = "monitor-on-event"

    /// The resources that have a monitor, whether or not they are watched.
    private var monitored: [String: ResourceWatch] = [:]
    /// When each running resource was last started, promoted or demoted.
    private var launches: [String: ClosedRange<Instant>] = [:]
    /// The IDs of the primitives for which watching is disabled.
    private var disabled: Set<String> = []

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
        return Self.isListed(watch.resource, in: disabled) ? [] : [.emit(.watchResource(watch))]
    }

    mutating func monitorsEnded(of resource: String) -> [ComponentEffect] {
        monitored.removeValue(forKey: resource) == nil ? [] : [.emit(.unwatchResource(resource))]
    }

    /// Applies a changed `monitor-on-event` to the resources that are already running.
    mutating func configurationChanged(in cluster: ClusterView) -> [ComponentEffect] {
        let previous = disabled
        disabled = Set(cluster.values(ofMetaAttribute: Self.option).filter { Bool(flagText: $0.value) == false }.keys)
        guard disabled != previous else { return [] }
        return monitored.sorted { $0.key < $1.key }.compactMap { resource, watch in
            let isOff = Self.isListed(resource, in: disabled)
            guard isOff != Self.isListed(resource, in: previous) else { return nil }
            return .emit(isOff ? .unwatchResource(resource) : .watchResource(watch))
        }
    }

    /// Returns whether a resource, which may be a clone instance such as `web:0`, belongs to one of the primitives.
    private static func isListed(_ resource: String, in primitives: Set<String>) -> Bool {
        !primitives.isEmpty && primitives.contains(baseName(resource))
    }
}
