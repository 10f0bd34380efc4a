import Basics
import CIB
import CIBReading
import TransitionGraph

/// Carries out the controller's orders that change the status section, and need no agent.
struct StatusOrders {
    private let cluster: ClusterView

    init(_ cluster: ClusterView) { self.cluster = cluster }

    func clearFailCount(of resource: TransitionGraph.ResourceReference, on name: String) -> [ComponentEffect] {
        guard let node = cluster.stateOwner(named: name) else { return [] }
        let edits = ResourceCleanup.clearFailCounts(ofInstancesOf: resource, node: node, in: cluster.document)
        guard !edits.isEmpty else { return [] }
        // A resource that was banned from the node because of its failures may return.
        return [
            .change(edits, for: .controller),
            .controller(.reconsider(reason: "the fail count of \(resource.id) was cleared", isUrgent: false)),
        ]
    }

    func deleteHistory(of resource: String, on name: String, isConfigured: Bool) -> [ComponentEffect] {
        guard let node = cluster.stateOwner(named: name) else { return [] }
        let effects: [ComponentEffect] = [
            .change(HistoryChanges.forget(resource: resource, node: node), for: .controller),
            .send(.forget(resource: resource, node: node)),
        ]
        return isConfigured ? effects + [.controller(.historyDeleted(resource: resource, node: name))] : effects
    }

    func retry(_ resource: String, on nodes: [String]) -> [ComponentEffect] {
        let cleanup = ResourceCleanup(
            document: cluster.document, onlyFailed: true, willReprobe: cluster.options.probesAtStartup)
        let places = nodes.flatMap { (try? cleanup.places(resource: resource, node: $0)) ?? [] }
        var effects: [ComponentEffect] = [
            .log(
                .info, "trying \(resource) again on \(nodes.joined(separator: ", ")), because it has no other node left"
            ),
            .change(places.flatMap { cleanup.changes(for: $0) }, for: .controller),
        ]
        effects += places.map { .send(.forget(resource: $0.resource, node: $0.node)) }
        return effects + [.controller(.reconsider(reason: "\(resource) is being retried", isUrgent: false))]
    }

    func markGuestsDown(_ names: [String]) -> [ComponentEffect] {
        [.change(names.flatMap { RemoteNodeState($0, in: cluster).fenced() }, for: .controller)]
    }

    func setAttributes(_ attributes: [(name: String, value: String)], on name: String) -> [ComponentEffect] {
        guard let node = cluster.stateOwner(named: name) else { return [] }
        return [.change(attributes.map { NodeStates.setAttribute($0.name, to: $0.value, of: node) }, for: .controller)]
    }

    /// Returns what must be recorded before the cluster counts as idle.
    var remoteShutdowns: [ComponentEffect] {
        let edits = RemoteNodeState.completedShutdowns(in: cluster)
        return edits.isEmpty ? [] : [.change(edits, for: .controller), .abortTransition("a remote node has shut down")]
    }
}
