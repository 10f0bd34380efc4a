import Agents
import CIB
import ClusterTypes
import Executor
import RemoteExecution
import XMLTree

/// This node's connections to Pacemaker Remote nodes.
///
/// The cluster node that runs a remote node's connection resource keeps the connection open, and sends the remote node
/// the resource operations to run.
struct RemoteNodes: Sendable {
    private struct RemoteNode: Sendable {
        var connection: RemoteConnection
        /// Holds the operations that are running or queued on the remote node.
        var executor: OperationExecutor
        /// The request that last started the connection.
        var start: OperationRequest?
    }

    /// The port to use if the connection resource does not specify one.
    private let defaultPort: UInt16
    /// The remote nodes that this node is connected to, was connected to, or is connecting to, by name.
    private var nodes: [String: RemoteNode] = [:]
    private var backup = RemoteAttributeBackup()

    init(defaultPort: UInt16) { self.defaultPort = defaultPort }

    func contains(_ name: String) -> Bool { nodes[name] != nil }

    func isConnected(to name: String) -> Bool { nodes[name]?.connection.isOpen ?? false }

    /// The names of the remote nodes that this node is connected to, sorted.
    var connected: [String] { nodes.keys.filter { isConnected(to: $0) }.sorted() }

    // MARK: - Membership

    mutating func groupChanged(in document: CIBDocument) { backup.save(connected, from: document) }

    func unrecordedActions(on name: String, at time: WallTime) -> [OperationResult] {
        nodes[name]?.executor.unrecordedActions(at: time) ?? []
    }

    mutating func cibWasReplaced() { backup.cibWasReplaced() }

    mutating func membershipSettled(in document: CIBDocument) -> [ComponentEffect] {
        let operations = backup.restore(connected, in: document)
        guard !operations.isEmpty else { return [] }
        return [.change(operations), .send(.reconsider(reason: "the attributes of remote nodes were restored"))]
    }

    // MARK: - Connections

    mutating func tellExecutor(
        of name: String, _ event: OperationExecutor.Event, at now: Instant, wallTime: WallTime
    ) -> [OperationExecutor.Effect] {
        addIfNew(name)
        return nodes[name]?.executor.receive(event, at: now, wallTime: wallTime) ?? []
    }

    mutating func tellConnection(to name: String, _ event: RemoteConnection.Event) -> [RemoteConnection.Effect] {
        addIfNew(name)
        if case .operationRequested(_, let request) = event, ["start", "migrate_from"].contains(request.operation) {
            nodes[name]?.start = request
        }
        return nodes[name]?.connection.receive(event) ?? []
    }

    private mutating func addIfNew(_ name: String) {
        guard !contains(name) else { return }
        nodes[name] = RemoteNode(
            connection: RemoteConnection(node: name, defaultRemotePort: defaultPort), executor: Self.executor(of: name))
    }

    /// Creates the executor for the operations of a remote node.
    ///
    /// - Parameter lastCall: The highest call ID in the remote node's operation history.
    private static func executor(of name: String, lastCall: Int32 = 0) -> OperationExecutor {
        var settings = ExecutorSettings(nodeName: name)
        settings.isRemote = true
        return OperationExecutor(settings: settings, lastCall: lastCall)
    }

    /// Converts a request from the `RemoteConnection` for node `name` into socket operations, CIB changes and executor
    /// events.
    ///
    /// - Parameter operations: This node's own operations, which include the monitors of the connection resource.
    ///   It also tracks the changes to the remote node's history.
    mutating func handle(
        _ effect: RemoteConnection.Effect, of name: String, operations: inout OperationRunner, in cluster: ClusterView
    ) -> [ComponentEffect] {
        switch effect {
        case .socket(let request): return [.emit(.remoteConnection(request))]
        case .arm(let timer, let delay): return [.emit(.arm(.remote(name, timer), after: delay))]
        case .cancel(let timer): return [.emit(.cancel(.remote(name, timer)))]
        case .operated(let run, let outcome): return [.executor(.delegatedOperationFinished(run, outcome))]
        case .executed(let run, let outcome):
            return [.executor(.delegatedOperationFinished(run, outcome), remote: name)]
        case .joined(let arrival): return joined(name, arrival, operations: &operations, in: cluster)
        case .left(let departure):
            guard departure != .handedOver, cluster.document.knowsRemoteNode(name) else { return disconnect(name) }
            return disconnect(name) + [.change(RemoteNodeState(name, in: cluster).left(wasLost: departure == .lost))]
        case .settled(let isConnected):
            // The resources of a lost remote node are recovered only by a transition that takes the loss into account.
            guard isConnected || cluster.document.knowsRemoteNode(name) else { return [] }
            return [.send(.reconsider(reason: "remote node \(name) \(isConnected ? "connected" : "disconnected")"))]
        case .lost(let reason):
            return [.log(.warning, "the connection to remote node \(name) was lost: \(reason)")] + disconnect(name)
                + monitorNow(name, recurring: operations.recurringOperations(of: name))
        case .shutdownWanted:
            // The remote daemon now waits until its resources have moved away and the connection has been stopped.
            let reply = XMLElement("lrmd_ipc_proxy", ["lrmd_ipc_op": "shutdown_ack", "lrmd_op": "ipc_fwd"])
            let time = String(cluster.wallTime.seconds)
            return [
                .log(.info, "remote node \(name) is shutting down: moving its resources away first"),
                .change([NodeStates.setAttribute("shutdown", to: time, of: NodeStateID(name))]),
                .send(.reconsider(reason: "remote node \(name) is shutting down")),
                .connection(.answered(reply), remote: name),
            ]
        case .remoteClientRequested(let message): return [.emit(.remoteClientMessage(message, of: name))]
        }
    }

    private mutating func joined(
        _ name: String, _ arrival: RemoteConnection.Arrival, operations: inout OperationRunner, in cluster: ClusterView
    ) -> [ComponentEffect] {
        let state = RemoteNodeState(name, in: cluster)
        let effects: [ComponentEffect]
        var lastCall: Int32 = 0
        if arrival == .takenOver {
            let entries = cluster.document.histories(of: NodeStateID(name))?.children.flatMap(\.children) ?? []
            for entry in entries { lastCall = max(lastCall, entry["call-id"].flatMap { Int32($0) } ?? 0) }
            // The recurring monitors ended with the previous connection.
            effects = operations.changeHistory(state.forgetMonitors(), with: state.takenOver(), onRemote: name)
        } else {
            effects = operations.changeHistory(
                [state.historyErasure], with: state.joined(hasRestarted: arrival == .restarted), onRemote: name)
        }
        nodes[name]?.executor = Self.executor(of: name, lastCall: lastCall)
        return effects + [.log(.info, "remote node \(name) is connected")]
    }

    private func disconnect(_ name: String) -> [ComponentEffect] {
        [.emit(.remoteClientsDisconnected(of: name)), .executor(.stopped, remote: name)]
    }

    /// Monitors a lost connection at once, so that recovery does not wait for the next monitor interval.
    private func monitorNow(_ name: String, recurring: [OperationKey]) -> [ComponentEffect] {
        guard recurring.isEmpty, var request = nodes[name]?.start else {
            return recurring.map { .executor(.timerFired(OperationExecutor.Timer($0))) }
        }
        request.operation = "monitor"
        request.transitionKey = "0:0:0:\(request.transitionKey.split(separator: ":").last ?? "")"
        return [.executor(.executionRequested(request))]
    }
}
