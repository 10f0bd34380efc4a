internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor
import XMLTree

/// A failure that an administrator injects to make the cluster recover a resource that may be healthy.
enum InjectedFailure {
    /// Pacemaker's operation name for a failure that no operation detected.
    static let operation = "asyncmon"

    /// Records a failure in a resource's history and reports it, as if the node had detected it.
    ///
    /// - Throws: `.notFound` if the node is not a member or has no history of the resource.
    static func effects(
        for resource: String, on name: String, in cluster: ClusterView
    ) throws(ClientFailure) -> [ComponentEffect] {
        guard let place = place(named: name, in: cluster) else {
            throw ClientFailure(.notFound, "node \"\(name)\" is not a member of the cluster")
        }
        guard let history = cluster.document.history(of: resource, on: place),
            let agent = history.agent
        else { throw ClientFailure(.notFound, "resource \"\(resource)\" has no operation history on \(name)") }
        let lastCall = history.lastCall
        let request = OperationRequest(
            resource: resource, agent: agent, operation: operation, attributes: [],
            transitionKey: "\(lastCall):-1:0:00000000-0000-0000-0000-000000000000")
        let time = cluster.wallTime(on: place.member)
        var result = OperationResult(
            request: request, callID: lastCall < .max ? lastCall + 1 : lastCall, status: .done, code: .genericError,
            exitReason: "Simulated failure", lastRun: time, lastChange: time,
            digests: OperationDigests(request, metadata: nil))
        result.hold = .started
        return [
            .change(HistoryChanges.record(result, node: place, nodeName: name)),
            .send(.reported(ActionReport(result, at: place))),
        ]
    }

    /// Returns a member, or a remote node with the member that is connected to it.
    private static func place(named name: String, in cluster: ClusterView) -> OperationTarget? {
        if let node = cluster.node(named: name) { return cluster.isMember(node) ? OperationTarget(member: node) : nil }
        let host = cluster.members.first { cluster.document.isRunning(name, on: $0.node) }
        return host.map { OperationTarget(member: $0.node, remote: name) }
    }
}
