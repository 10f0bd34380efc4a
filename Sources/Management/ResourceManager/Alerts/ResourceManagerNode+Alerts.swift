import Agents
import CIB
import ClusterTypes
import Executor
import XMLTree

// Programs that the configuration wants told of events. Each node tells of its own operations, of nodes and of fencing; the designated
// controller tells of node attributes.
extension ResourceManagerNode {
    mutating func alert(of event: AlertEvent) {
        guard !alerts.subscriptions.isEmpty else { return }
        let calls = alerts.calls(
            for: event, environment: AgentEnvironment(settings: settings.executor), account: settings.alertAccount,
            at: CivilClock(now: wallTime, offset: settings.utcOffset))
        for call in calls { emit(.runAgent(.alert(call.run), call.invocation)) }
    }

    mutating func alertEnded(_ run: AgentRunID, _ outcome: AgentOutcome) {
        let (problem, next) = alerts.ended(run, outcome)
        if let problem { report(.warning, problem) }
        if let next { emit(.runAgent(.alert(next.run), next.invocation)) }
    }

    /// An operation has a result here. A probe that finds what was expected is no event.
    mutating func alert(of result: OperationResult, on remote: String?) {
        guard !alerts.subscriptions.isEmpty else { return }
        let report = actionReport(of: result, on: remote)
        let isProbe = report.key.operation == "monitor" && report.key.interval == .zero
        if isProbe, report.code == report.expectedCode { return }
        alert(of: .operation(report, took: result.executionTime, node: remote ?? settings.nodeName))
    }

    /// A recurring operation will not be run again here: the history knows its last result.
    mutating func alert(ofCancelled key: OperationKey, on remote: String?) {
        guard !alerts.subscriptions.isEmpty, key.interval > .zero else { return }
        let history = document.history(of: key.resource, on: place(remote))
        let entries =
            history?.children.filter { $0["operation_key"] == key.description && $0["op-status"] != "-1" } ?? []
        // A failure has an entry of its own beside that of the last success.
        func age(_ entry: XMLElement) -> (Int64, Int64, Int) {
            func number(_ name: String) -> Int64 { entry[name].flatMap { Int64($0) } ?? 0 }
            return (number("call-id"), number("last-rc-change"), entry.id == key.description ? 0 : 1)
        }
        guard let last = entries.max(by: { age($0) < age($1) }) else { return }
        let order = last["transition-key"] ?? ""
        let code = last["rc-code"].flatMap { Int32($0) }.map { ResultCode(rawValue: $0) } ?? .ok
        let report = ActionReport(
            node: settings.node, remote: remote, transitionKey: order, key: key, status: .cancelled, code: code,
            expectedCode: ResultCode(wantedBy: order) ?? .ok, exitReason: "", ignoresFailure: false,
            isCancellation: true)
        alert(of: .operation(report, took: .zero, node: remote ?? settings.nodeName))
    }
}

// MARK: - Node attributes

extension ResourceManagerNode {
    /// Finds out which attributes a change of the document has set, removed or given other values. Like the incumbent it then tells of
    /// the values of all nodes, that of the changed one first.
    ///
    /// - Parameter nodes: the ids of the nodes whose state the change has touched.
    mutating func noticeAttributes(on nodes: [String]) {
        guard alerts.includesAttributes else {
            toldAttributes = nil
            return
        }
        guard let former = toldAttributes else {
            toldAttributes = AttributeValues(document.status)
            return
        }
        let present = nodes.isEmpty ? former : AttributeValues(document.status)
        toldAttributes = present
        guard isSettledController else { return }
        for node in nodes {
            for name in present.changes(on: node, since: former) {
                alert(ofAttribute: name, on: node, present.values[node]?[name] ?? "")
                for other in present.values.keys.sorted() where other != node {
                    if let value = present.values[other]?[name] { alert(ofAttribute: name, on: other, value) }
                }
            }
        }
    }

    private mutating func alert(ofAttribute name: String, on node: String, _ value: String) {
        guard let id = UInt32(node) else { return }
        let named = NamedNode(id: NodeID(id), name: self.name(of: NodeID(id)))
        alert(of: .attribute(name: name, value: value, of: named))
    }
}

/// The attributes that nodes have until they leave, as the document tells of them.
struct AttributeValues: Sendable {
    /// By the node's id, then by name.
    private(set) var values: [String: [String: String]] = [:]

    init(_ status: XMLElement) {
        for state in status.children("node_state") {
            guard let id = state.id, let sets = state.child("transient_attributes") else { continue }
            var found: [String: String] = [:]
            for pair in sets.children.flatMap(\.children) {
                if let name = pair["name"] { found[name] = pair["value"] ?? "" }
            }
            values[id] = found
        }
    }

    /// The names of a node's attributes that were set, removed or got another value. Nobody removed those of a node that left.
    func changes(on node: String, since former: AttributeValues) -> [String] {
        guard let present = values[node] else { return [] }
        let before = former.values[node] ?? [:]
        return Set(present.keys).union(before.keys).filter { present[$0] != before[$0] }.sorted()
    }
}
