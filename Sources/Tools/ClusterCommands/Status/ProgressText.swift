internal import Agents
internal import ClusterClient

extension ClusterActivity {
    package var isSettled: Bool { work == .idle && pendingActions.isEmpty && fencing.isEmpty }

    /// A one-line progress description. Fencing takes precedence, because all other actions wait for it.
    package var progressText: String {
        fencing.isEmpty ? workText : fencing.joined(separator: "; ")
    }

    private var workText: String {
        let doing = pendingActions.isEmpty ? "" : "now " + pendingText
        switch work {
        case .joining: return "\(node) is joining the cluster"
        case .leaving: return "\(node) is leaving the cluster" + (doing.isEmpty ? "" : ", " + doing)
        case .idle: return pendingActions.isEmpty ? "settled" : doing
        case .computing: return "calculating the next transition" + (doing.isEmpty ? "" : ", " + doing)
        case .transition(_, let completed, let actions):
            return "\(completed) of \(actions) actions done" + (doing.isEmpty ? "" : ", " + doing)
        }
    }

    /// `starting web and db on n1, stopping mail on n2`
    private var pendingText: String {
        var groups: [(verb: String, node: String, resources: [String])] = []
        for action in pendingActions {
            let name = OperationName(action.operation)
            let verb = name.map { Self.verbs[$0.task] ?? "running \($0.task) for" } ?? "running"
            let resource = name?.resource ?? action.operation
            if let index = groups.firstIndex(where: { $0.verb == verb && $0.node == action.node }) {
                groups[index].resources.append(resource)
            } else {
                groups.append((verb, action.node, [resource]))
            }
        }
        return groups.map { "\($0.verb) \(Self.few($0.resources)) on \($0.node)" }.joined(separator: ", ")
    }

    private static func few(_ names: [String]) -> String {
        names.count <= 5
            ? list(names, last: "and") : names.prefix(4).joined(separator: ", ") + " and \(names.count - 4) others"
    }

    private static let verbs = [
        "start": "starting", "stop": "stopping", "promote": "promoting", "demote": "demoting", "monitor": "checking",
        "reload": "reloading", "reload-agent": "reloading", "migrate_to": "migrating", "migrate_from": "receiving",
    ]
}
