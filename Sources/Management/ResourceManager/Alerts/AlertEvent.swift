import Agents
import Basics
import CIB
import CIBReading
import Executor
import Fencing
import XMLTree

/// An event that alert agents can subscribe to.
enum AlertEvent: Sendable {
    /// A node has joined or left the cluster.
    case membership(NamedNode, isMember: Bool)
    case fencing(FencingOutcome)
    /// An operation has finished on `node`, after running for the time `took`. If a recurring operation was cancelled,
    /// the `ActionReport` contains the result code of its last run.
    case operation(ActionReport, took: Duration, node: String)
    /// The value of a transient node attribute on a node, reported after a change. `value` is empty if the attribute
    /// was deleted.
    case attribute(name: String, value: String, of: NamedNode)
}

extension AlertEvent {
    /// Creates the event for a cancelled recurring operation from its last result in the operation history. Returns
    /// `nil` if the operation is not recurring or has no recorded result.
    init?(cancelled key: OperationKey, at place: OperationTarget, in cluster: ClusterView) {
        guard key.interval > .zero else { return nil }
        let entries = cluster.document.history(of: key.resource, on: place)?.entries ?? []
        // A failure has its own entry in addition to that of the last success.
        guard let last = OperationHistory(entries.filter { $0.key == key.description && !$0.isPending }).last else {
            return nil
        }
        let report = ActionReport(
            node: place.member, remote: place.remote, transitionKey: last.transitionKey ?? "", key: key,
            status: .cancelled, code: last.code, expectedCode: last.expectedCode ?? .ok, exitReason: "",
            ignoresFailure: false, isCancellation: true)
        self = .operation(report, took: .zero, node: cluster.name(of: place))
    }

    /// The environment variables that describe the event, without their `CRM_alert_` prefix.
    ///
    /// - Source: Pacemaker Administration, "Alert Agents"; the variables that Pacemaker 2.1.5 passes.
    var variables: KeyValuePairs<String, String> {
        switch self {
        case .membership(let node, let isMember):
            [
                "kind": "node", "node": node.name, "nodeid": node.id.description,
                "desc": isMember ? "member" : "lost",
            ]
        case .fencing(let outcome):
            [
                "kind": "fencing", "node": outcome.target, "task": "st_notify_fence",
                "rc": String(outcome.result.number), "desc": outcome.sentence,
            ]
        case .operation(let report, let duration, let node):
            [
                "kind": "resource", "node": node, "rsc": report.key.resource, "task": report.key.operation,
                "interval": String(report.key.interval.milliseconds), "rc": String(report.code.rawValue),
                "target_rc": String(report.expectedCode.rawValue), "status": String(report.status.rawValue),
                "exec_time": String(duration.milliseconds),
                "desc": report.status == .done ? report.code.description : report.status.description,
            ]
        case .attribute(let name, let value, let node):
            [
                "kind": "attribute", "node": node.name, "nodeid": node.id.description, "attribute_name": name,
                "attribute_value": value,
            ]
        }
    }
}

extension FencingOutcome {
    /// The text that alert agents receive in `CRM_alert_desc` for this fencing result. It has Pacemaker's format:
    /// `Operation reboot of n2 by n1 for controller@n1: OK (ref=…)`.
    fileprivate var sentence: String {
        let who = executor ?? (result == .succeeded ? "a human" : "the cluster")
        let reference = requests.first?.rawValue ?? ""
        return
            "Operation \(action.rawValue) of \(target) by \(who) for \(client)@\(origin): \(result.words) (ref=\(reference))"
    }
}

extension FencingOutcome.Result {
    /// The result as Pacemaker reports it: 0 or a negative `errno` value.
    fileprivate var number: Int {
        switch self {
        case .succeeded: 0
        case .spared, .noDevice: -19
        case .timedOut: -62
        case .failed: -61
        }
    }

    fileprivate var words: String {
        switch self {
        case .succeeded: "OK"
        case .spared, .noDevice: "No fence device"
        case .timedOut: "Timed Out"
        case .failed(let reason): reason.isEmpty ? "Error" : "Error (\(reason))"
        }
    }
}
