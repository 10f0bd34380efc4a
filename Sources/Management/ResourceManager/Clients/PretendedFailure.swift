internal import APIMessages
import Agents
import CIB
import ClusterTypes
import Executor
import XMLTree

/// A failure that an operator wants the cluster to deal with, though the resource may be well.
enum PretendedFailure {
    /// The incumbent's name for a failure that no operation found.
    static let operation = "asyncmon"
}

extension ResourceManagerNode {
    /// Records a failure in the history of a resource and reports it, as if the node had.
    ///
    /// - Throws: `.notFound` for a node that is no member, or a resource that it does not know.
    mutating func pretendFailure(of resource: String, on name: String) throws(ClientFailure) {
        guard let node = node(named: name), roster.members.contains(where: { $0.node == node }) else {
            throw ClientFailure(.notFound, "node \"\(name)\" is no member of the cluster")
        }
        guard let history = document.history(of: resource, on: NodeStateID(node)),
            let agent = AgentReference(recordedIn: history)
        else { throw ClientFailure(.notFound, "nothing is known of a resource \"\(resource)\" on \(name)") }
        let lastCall = history.children.compactMap { $0["call-id"].flatMap { Int32($0) } }.max() ?? 0
        let request = OperationRequest(
            resource: resource, agent: agent, operation: PretendedFailure.operation, attributes: [],
            transitionKey: "\(lastCall):-1:0:00000000-0000-0000-0000-000000000000")
        let reason = "Simulated failure"
        let result = OperationResult(
            request: request, callID: lastCall < .max ? lastCall + 1 : lastCall, status: .done, code: .genericError,
            exitReason: reason, lastRun: wallTime, lastChange: wallTime,
            digests: OperationDigests(request, metadata: nil))
        change(HistoryChanges.record(result, node: node, nodeName: name))
        send(
            .reported(
                ActionReport(
                    node: node, remote: nil, transitionKey: request.transitionKey, key: request.key, status: .done,
                    code: .genericError, expectedCode: .ok, exitReason: reason, ignoresFailure: false,
                    isCancellation: false)))
    }
}
