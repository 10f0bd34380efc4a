import Basics
import Scheduler

// Explains the actions that do not change where or how a resource runs: probes, recurring monitors and cleanups.

extension Reasoning {
    func requiredActionReasons() -> [String] {
        let own = cluster.actions(of: index).map { cluster.ledger.actions[$0] }.filter { $0.isRequired && $0.isInGraph }
        let probes = own.filter { $0.task == "monitor" && $0.interval == 0 }.compactMap(\.node)
        var result: [String] = []
        if !probes.isEmpty { result.append(probeSentence(probes)) }
        let starts = Set(own.filter { ["start", "migrate_from", "promote", "demote"].contains($0.task) }.map(\.node))
        for action in own {
            let place = action.node.map { " on \(cluster.nodeName($0))" } ?? ""
            switch action.task {
            case "cancel":
                result.append(
                    "Its recurring \(action.detail ?? "monitor") (every \(interval(action)))\(place) will be cancelled\(why(action))."
                )
            case "delete", "lrm_delete": result.append("Its operation history\(place) will be cleared\(why(action)).")
            case "clear_failcount": result.append("Its fail count\(place) will be cleared\(why(action)).")
            default:
                // A monitor that follows a start needs no explanation.
                guard action.interval > 0, !starts.contains(action.node) else { continue }
                result.append(
                    "Its recurring \(action.task) (every \(interval(action)))\(place) will be started\(why(action)).")
            }
        }
        return result
    }

    private func probeSentence(_ nodes: [Int]) -> String {
        let names = Self.joined(nodes.map(cluster.nodeName), limit: 5)
        return "It will be probed on \(names) because its state there is unknown."
    }

    private func interval(_ action: Ledger.Action) -> String {
        let milliseconds = action.interval
        if milliseconds % 60_000 == 0 { return "\(milliseconds / 60_000) min" }
        return milliseconds % 1000 == 0 ? "\(milliseconds / 1000) s" : "\(milliseconds) ms"
    }

    private func why(_ action: Ledger.Action) -> String {
        guard case .housekeeping(let reason) = action.reason else {
            return action.interval > 0 && action.task != "cancel" ? monitorReason(action) : ""
        }
        switch reason {
        case .expired: return " because its failure has expired (failure-timeout)"
        case .parametersChanged: return " because its parameters have changed since it failed"
        case .removed: return " because the resource was removed from the configuration"
        case .agentChanged: return " because its resource agent has changed"
        case .notConfigured: return " because the operation was removed from the configuration"
        case .otherRole: return " because the operation is configured for a different role"
        case .maintenance: return " because of maintenance mode"
        case .lockEnded: return " because its shutdown-lock on that node has ended"
        case .operationChanged: return " again because its definition has changed or its failure there has expired"
        }
    }

    private func monitorReason(_ action: Ledger.Action) -> String {
        if action.node != next { return " because it is configured for the Stopped role" }
        return action.requiredBy != nil
            ? " because it must follow another scheduled action" : " because it is not active there yet"
    }
}
