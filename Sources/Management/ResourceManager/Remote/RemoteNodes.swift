internal import AccessControl
import Agents
import Basics
import CIB
internal import CIBReading
import Executor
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

    /// This node's name.
    private let host: String
    /// The port to use if the connection resource does not specify one.
    private let defaultPort: UInt16
    /// The remote nodes that this node is connected to, was connected to, or is connecting to, by name.
    private var nodes: [String: RemoteNode] = [:]
    /// The parameters with which resources were last started, by remote node. Every member notes them, so that any can
    /// take a connection over.
    private var parameters: [String: [String: [XMLElement.Attribute]]] = [:]

    init(host: String, defaultPort: UInt16) { (self.host, self.defaultPort) = (host, defaultPort) }

    func contains(_ name: String) -> Bool { nodes[name] != nil }

    func isConnected(to name: String) -> Bool { nodes[name]?.connection.isOpen ?? false }

    /// The names of the remote nodes that this node is connected to, sorted.
    var connected: [String] { nodes.keys.filter { isConnected(to: $0) }.sorted() }

    func inventory(of name: String) -> Inventory { nodes[name]?.executor.inventory ?? Inventory() }

    func isRecorded(_ key: OperationKey, on name: String, in history: RecordedResource?) -> Bool {
        nodes[name]?.executor.isRecorded(key, in: history) ?? true
    }

    /// Notes the parameters of an action that any member is asked to run on a remote node.
    mutating func noteParameters(of order: ActionRequest) {
        guard let name = order.remote, case let request = order.request else { return }
        if request.isReload || ["start", "migrate_from"].contains(request.operation) {
            parameters[name, default: [:]][request.resource] = request.parameters
        } else if request.operation == "monitor", request.interval > .zero, parameters[name]?[request.resource] == nil {
            parameters[name, default: [:]][request.resource] = request.parameters
        }
    }

    /// Drops the noted parameters of a resource whose history on a node has been deleted.
    mutating func historyForgotten(of resource: String, on node: NodeStateID) {
        parameters[node.stateID]?[resource] = nil
    }

    /// Frees what is kept about deleted resources that are not running, here and on the remote nodes.
    mutating func forgetDeletedResources(_ dependencies: ResourceDependencies, in cluster: ClusterView)
        -> [ComponentEffect]
    {
        Set(nodes.keys).union(parameters.keys).sorted().flatMap { name in
            func isNeeded(_ resource: String) -> Bool {
                dependencies.knows(resource) || cluster.document.history(of: resource, on: NodeStateID(name)) != nil
            }
            parameters[name] = parameters[name]?.filter { isNeeded($0.key) }
            return (nodes[name]?.connection.forgetResources(unless: isNeeded) ?? []).flatMap {
                handle($0, of: name, monitors: [], in: cluster)
            }
        }
    }

    /// Closes a connection that another member has replaced. Its operations are not recorded.
    mutating func drop(_ name: String, inFlight: InFlightActions, in cluster: ClusterView) -> [ComponentEffect] {
        let closing = nodes[name]?.connection.abandon() ?? []
        let executor = executor()
        nodes[name]?.executor = executor
        let abandoned = inFlight.entries.filter {
            $0.place == OperationTarget(member: cluster.settings.node, remote: name)
        }
        return closing.flatMap { handle($0, of: name, monitors: [], in: cluster) }
            + [.emit(.remoteClientsDisconnected(of: name))]
            + abandoned.map { .send(.reported(ActionReport(abandoned: $0.request, at: $0.place))) }
    }

    /// Returns an operation with the values of its secrets, which a remote node does not store.
    ///
    /// A node from which the resource is banned gets asterisks for its probes. With the placeholder, a probe would report
    /// that the resource is misconfigured, which stops it on all nodes.
    func adding(
        _ secrets: KnownSecrets, to request: OperationRequest, for name: String, in cluster: ClusterView
    ) -> OperationRequest {
        guard request.parameters.contains(where: { $0.value == Secret.placeholder }) else { return request }
        let reader = cluster.reader
        let isNeeded =
            !request.isProbe || inventory(of: name).resourcesThatMayRun.contains(request.resource)
            || !reader.primitives { $0.id == baseName(request.resource) }.contains {
                reader.bannedNodes(of: $0, among: [name]) == [name]
            }
        var request = request
        for (index, parameter) in request.attributes.enumerated() where parameter.value == Secret.placeholder {
            // The node may have a secret that the members lack, from Pacemaker's cibsecret.
            guard let value = secrets.value(of: parameter.name, ofResource: request.resource) else { continue }
            request.attributes[index].value = isNeeded ? value : SecretValues.mask
        }
        return request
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
            connection: RemoteConnection(node: name, defaultRemotePort: defaultPort), executor: executor())
    }

    /// Creates the executor for the operations of a remote node.
    ///
    /// - Parameter lastCall: The highest call ID in the remote node's operation history.
    private func executor(inventory: Inventory = Inventory(), lastCall: Int32 = 0) -> OperationExecutor {
        var settings = ExecutorSettings(nodeName: host)
        settings.inventory = inventory
        settings.isRemote = true
        return OperationExecutor(settings: settings, lastCall: lastCall)
    }

    /// Converts a request from the `RemoteConnection` for node `name` into socket operations, CIB changes and executor
    /// events.
    ///
    /// - Parameter monitors: The recurring operations of the connection resource.
    mutating func handle(
        _ effect: RemoteConnection.Effect, of name: String, monitors: [OperationKey], in cluster: ClusterView
    ) -> [ComponentEffect] {
        switch effect {
        case .socket(let request): return [.emit(.remoteConnection(request))]
        case .arm(let timer, let delay): return [.emit(.arm(.remote(name, timer), after: delay))]
        case .cancel(let timer): return [.emit(.cancel(.remote(name, timer)))]
        case .operated(let run, let outcome): return [.executor(.delegatedOperationFinished(run, outcome))]
        case .executed(let run, var outcome):
            outcome.exitReason = cluster.secrets.masking(outcome.exitReason)
            return [.executor(.delegatedOperationFinished(run, outcome), remote: name)]
        case .joined(let arrival): return joined(name, arrival, in: cluster)
        case .left(let departure):
            guard departure != .handedOver, cluster.document.knowsRemoteNode(name) else { return disconnect(name) }
            return disconnect(name) + [.change(RemoteNodeState(name, in: cluster).left(wasLost: departure == .lost))]
        case .settled(let isConnected):
            // The resources of a lost remote node are recovered only by a transition that takes the loss into account.
            guard isConnected || cluster.document.knowsRemoteNode(name) else { return [] }
            return [.send(.reconsider(reason: "remote node \(name) \(isConnected ? "connected" : "disconnected")"))]
        case .lost(let reason):
            return [.log(.warning, "the connection to remote node \(name) was lost: \(reason)")] + disconnect(name)
                + monitorNow(name, recurring: monitors)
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

    /// Takes the inventory of a node that has just connected from the CIB, and records the node.
    private mutating func joined(
        _ name: String, _ arrival: RemoteConnection.Arrival, in cluster: ClusterView
    ) -> [ComponentEffect] {
        let state = RemoteNodeState(name, in: cluster)
        let histories = Array(cluster.document.histories(of: NodeStateID(name)))
        let inventory = Inventory(histories: histories, parameters: parameters[name] ?? [:])
        let lastCall = histories.flatMap(\.entries).lastCall
        let executor = executor(inventory: inventory, lastCall: lastCall)
        nodes[name]?.executor = executor
        // After a migration, only the recurring monitors have ended with the previous connection.
        let edits =
            arrival == .takenOver
            ? state.forgetMonitors() + state.takenOver()
            : state.joined(hasRestarted: arrival == .restarted, history: inventory.history { _ in nil })
        return [.change(edits, for: .ownHistory), .log(.info, "remote node \(name) is connected")]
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
