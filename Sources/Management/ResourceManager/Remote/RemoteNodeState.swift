import Agents
import Basics
import CIB
import CIBReading
import Executor
import TransitionGraph
import XMLTree

/// Builds the CIB operations that write the `node_state` of one remote node, in the format of Pacemaker 2.1.5.
///
/// The node's transient attributes outlive a connection. They are erased when the node is fenced, when its daemon has
/// restarted, and when it is disconnected cleanly with no resources left. Each erasure raises the node's attribute
/// generation, which also invalidates its private and dampened attributes (see `AttributeOwner`).
struct RemoteNodeState {
    private let node: NodeStateID
    private let cluster: ClusterView

    init(_ name: String, in cluster: ClusterView) {
        node = NodeStateID(name)
        self.cluster = cluster
    }

    /// Whether another member has connected last, and still runs the connection.
    var hasOtherHost: Bool {
        guard let host = cluster.document.nodeState(of: node)?.connectionHost else { return false }
        return host != cluster.settings.node && cluster.isMember(host)
            && cluster.document.isRunning(node.stateID, on: host)
    }

    /// Records the node as newly connected, with the history from its inventory. Other resources will be probed there.
    func joined(hasRestarted: Bool, history: [RecordedResource]) -> [CIBOperation] {
        var state = record(isConnected: true, isFenced: false, erases: hasRestarted, origin: .connected)
        state.connectionHost = cluster.settings.node
        let history = NodeStates.replaceHistory(of: node, with: history, reserved: cluster.lockedResources(of: node))
        if hasRestarted { return [.overwrite(node: state)] + history }
        // The attributes are not copied, because a change to them may be on its way.
        return [
            .update(node: state, allowsCreation: true),
            NodeStates.removeAttribute("shutdown", of: node),
        ] + history
    }

    /// Records that this member is still connected, in a CIB that may not know it.
    ///
    /// - Parameter generation: The attribute generation in this member's previous CIB.
    func connected(generation: UInt64?) -> [CIBOperation] {
        var state = record(isConnected: true, isFenced: false, erases: false, origin: .connected)
        state.connectionHost = cluster.settings.node
        if let generation, generation > 0 { state.attributeGeneration = generation }
        return [.update(node: state, allowsCreation: true)]
    }

    /// Records that the connection has migrated to this member.
    func takenOver() -> [CIBOperation] {
        var state = RecordedNode(id: node.stateID)
        state.connectionHost = cluster.settings.node
        return [.update(node: state)]
    }

    /// Deletes the entries of the node's recurring monitors, so that the next transition starts them again.
    func forgetMonitors() -> [CIBOperation] {
        cluster.document.histories(of: node).flatMap { resource in
            resource.entries.flatMap { entry -> [CIBOperation] in
                guard entry.isRecurring, entry.id == entry.key else { return [] }
                let key = OperationKey(
                    resource: resource.id ?? "", operation: entry.name ?? "", interval: .milliseconds(entry.interval))
                return HistoryChanges.forget(key, node: node)
            }
        }
    }

    /// Records the node as offline after its connection resource was stopped. The operation history is kept.
    func left(wasLost: Bool) -> [CIBOperation] {
        // Resources keep running if the connection is restarted for the live migration of a guest node.
        let isIdle = !cluster.document.histories(of: node).contains { $0.operations.isStarted }
        let erases = isIdle && !wasLost
        let state = record(isConnected: false, erases: erases, origin: .disconnected)
        // A lost connection makes operations fail. These failures must not ban resources from the node.
        let erased = cluster.document.attributes(of: node).map(\.name).filter {
            $0 == "shutdown" || wasLost && FailureAttribute.parse($0) != nil
        }
        let removals =
            erases
            ? [.eraseAttributes(ofNode: node.stateID)]
            : erased.map { NodeStates.removeAttribute($0, of: node) }
        return [.update(node: state)] + removals + keepShutdownRequest()
    }

    /// Records that the node is confirmed to be down, and erases its history and attributes.
    func fenced() -> [CIBOperation] {
        let state = record(isConnected: false, isFenced: true, erases: true, origin: .fenced)
        return [.overwrite(node: state)] + keepShutdownRequest()
    }

    /// Writes the `shutdown` attribute back if the node has one. Without it, a new transition would assign resources to
    /// the node again, and they would wait until every member has failed to connect.
    ///
    /// The DC removes the attribute later (`completedShutdowns`).
    private func keepShutdownRequest() -> [CIBOperation] {
        guard let time = cluster.document.transientAttribute("shutdown", of: node) else { return [] }
        return [NodeStates.setAttribute("shutdown", to: time, of: node)]
    }

    /// Returns the CIB operations that remove the `shutdown` attribute of all disconnected remote nodes, so that the
    /// cluster tries to connect again. The DC applies them when it has nothing else to do, which means that the nodes'
    /// resources have been started elsewhere.
    static func completedShutdowns(in cluster: ClusterView) -> [CIBOperation] {
        let document = cluster.document
        return document.remoteNodes.filter { node in
            // `in_ccm` is not enough: it stays true if the connection ended with the member that hosted it.
            document.transientAttribute("shutdown", of: node) != nil
                && !cluster.members.contains { document.isRunning(node.stateID, on: $0.node) }
        }.map { NodeStates.removeAttribute("shutdown", of: $0) }
    }

    private func record(
        isConnected: Bool, isFenced: Bool? = nil, erases: Bool, origin: RecordedNode.Origin
    ) -> RecordedNode {
        var state = RecordedNode(remote: node.stateID)
        state.isMember = isConnected
        state.origin = origin
        if let isFenced { state.isFencedRemote = isFenced }
        if erases { state.attributeGeneration = (cluster.document.nodeState(of: node)?.attributeGeneration ?? 0) &+ 1 }
        return state
    }
}

extension CIBDocument {
    /// The remote nodes in the status section.
    var remoteNodes: [NodeStateID] {
        recordedNodes.filter(\.isRemote).compactMap(\.id).map { NodeStateID($0) }
    }

    /// Returns whether the last operation of a resource on a member has left it running.
    func isRunning(_ resource: String, on node: NodeID) -> Bool {
        history(of: resource, on: node)?.operations.isStarted ?? false
    }

    /// Whether the status section has a remote node with this name.
    func knowsRemoteNode(_ name: String) -> Bool { nodeState(of: NodeStateID(name))?.isRemote == true }
}

extension TransitionGraph.Action {
    /// The IDs of the nodes that are down once this action has completed, from its `downed` element in the transition
    /// graph.
    var downedNodes: [String] { extra.filter { $0.name == "downed" }.flatMap(\.children).compactMap(\.id) }
}
