internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor

/// An administrator's request that a running service reread its configuration (`crm resource reload`).
struct ServiceReload: Equatable {
    /// The resource's ID in the operation history.
    var resource: String
    var node: NodeID
    /// Identifies the client's request in the whole cluster. See `key(of:in:)`.
    var key: String

    /// Returns the key for the client request with this number on this node.
    static func key(of number: UInt64, in cluster: ClusterView) -> String { "\(cluster.incarnation).\(number)" }

    /// Returns the number of the client request that a key refers to, or `nil` if another daemon made the key.
    static func clientNumber(in key: String, _ cluster: ClusterView) -> UInt64? {
        let number = key.split(separator: ".").last.flatMap { UInt64($0) }
        return number.flatMap { Self.key(of: $0, in: cluster) == key ? $0 : nil }
    }

    /// Passes the request to the executor, if it is for this node.
    func delivered(in cluster: ClusterView) -> [ComponentEffect] {
        guard node == cluster.settings.node else { return [] }
        guard cluster.phase != .departing, let history = cluster.document.history(of: resource, on: node),
            let agent = history.agent
        else { return [.send(.serviceReloaded(key: key, failure: "it is not running there"))] }
        return [
            .log(.info, "reloading \(resource) on request"),
            .executor(.executionRequested(.reloadingService(of: resource, agent: agent, key: key)), remote: nil),
        ]
    }

    /// Returns the answer to the node whose client is waiting.
    static func answer(_ report: ActionReport) -> ComponentEffect {
        let failure = report.exitReason.isEmpty ? report.outcome : report.exitReason
        return .send(.serviceReloaded(key: report.transitionKey, failure: report.isAsExpected ? nil : failure))
    }
}
