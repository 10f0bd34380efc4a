import Agents
import Basics
import CIB
import CIBReading
import Executor
import XMLTree

/// The histories that must be verified because a maintenance has ended. An administrator may have started, stopped or
/// moved those resources by hand, so the end is treated like a join (see `UnverifiedHistory`).
///
/// Every member keeps this, so a new DC knows it too. A history leaves it when its node reports a probe or an action.
struct EndedMaintenance: Sendable {
    /// The primitives that are unmanaged on all nodes, by their own settings.
    private(set) var unmanaged: Set<String> = []
    /// The IDs of the `node_state` elements of the nodes in maintenance mode.
    private var nodes: Set<String> = []
    /// Whether the configuration mentions `is-managed` or maintenance at all. Evaluating inherited meta-attributes is
    /// expensive, so it is skipped in the usual case.
    private var isMentioned = false
    /// The IDs of the `lrm_resource` elements to verify, by the ID of their `node_state`.
    private var pending: [String: Set<String>] = [:]

    /// Returns whether a resource has yet to be verified on any node.
    func awaitsProbe(of resource: String) -> Bool { pending.values.contains { $0.contains(resource) } }

    mutating func configurationChanged(in cluster: ClusterView) {
        isMentioned = false
        cluster.configuration.plain.configuration.forEachDescendant {
            if let name = $0["name"], name == "is-managed" || name.hasPrefix("maintenance") { isMentioned = true }
        }
        let primitives = isMentioned ? cluster.reader.primitives() : []
        let former = unmanaged
        unmanaged = Set(primitives.filter { !$0.isManaged }.map(\.id))
        if case let returned = former.subtracting(unmanaged), !returned.isEmpty {
            verify(in: cluster) { _, id in returned.contains(baseName(id)) }
        }
        nodesMayHaveChanged(in: cluster)
    }

    /// Call this before a scheduler run too: a rule or a transient attribute can end a node's maintenance.
    mutating func nodesMayHaveChanged(in cluster: ClusterView) {
        let states = cluster.document.recordedNodes
        let isTransient = states.contains { $0.attributes["maintenance"] != nil }
        let (former, reader) = (nodes, isMentioned || isTransient ? cluster.reader : nil)
        nodes = Set(states.filter { reader?.isInMaintenance(node: $0.name ?? "") == true }.compactMap(\.id))
        let returned = former.subtracting(nodes)
        if returned.isEmpty { return }
        let moved = Set(states.filter { returned.contains($0.id ?? "") }.flatMap(\.resourcesThatMayBeActive))
        verify(in: cluster) { node, id in returned.contains(node) || moved.contains(id) }
    }

    private mutating func verify(in cluster: ClusterView, where isConcerned: (_ node: String, _ id: String) -> Bool) {
        guard cluster.options.probesAtStartup else { return }
        for state in cluster.document.recordedNodes {
            guard let node = state.id else { continue }
            for history in state.resources {
                guard let id = history.id, isConcerned(node, id), let agent = history.agent,
                    agent.standard != .stonith, !agent.isConnection
                else { continue }
                pending[node, default: []].insert(id)
            }
        }
    }

    mutating func actionReported(_ report: ActionReport) {
        guard !pending.isEmpty, report.key.interval == .zero, !report.isCancellation, report.key.operation != "notify",
            report.status != .cancelled || report.code != .unknown
        else { return }
        pending[report.place.stateID]?.remove(report.key.resource)
    }

    /// Forgets the histories that the scheduler has not wanted to probe.
    mutating func clusterIsIdle() { pending = [:] }

    /// Returns the histories that are still to be verified.
    func unverified(in cluster: ClusterView) -> Set<ControllerFacts.Place> {
        Set(
            pending.flatMap { node, resources in
                let name = cluster.name(of: NodeStateID(node))
                return resources.map { ControllerFacts.Place($0, on: name) }
            })
    }
}
