import Scheduler

/// Formats nodes as text.
struct NodeLines {
    let view: StatusView

    /// Returns a separate line for each node in a special state, and lists for the rest.
    func lines(_ nodes: [NodeCondition]) -> [StatusLine] {
        var lines: [StatusLine] = []
        var groups: [(label: String, emphasis: StatusView.Emphasis, names: [String])] = [
            ("Online", .good, []), ("OFFLINE", .bad, []), ("RemoteOnline", .good, []), ("RemoteOFFLINE", .bad, []),
            ("GuestOnline", .good, []),
        ]
        for node in nodes where view.shows(node: node.name) {
            if isNoteworthy(node) {
                lines += fullLines(node)
                continue
            }
            let group: Int?
            switch node.kind {
            case .member: group = node.isOnline ? 0 : 1
            case .remote: group = node.isOnline ? 2 : 3
            case .guest: group = node.isOnline ? 4 : nil
            }
            if let group { groups[group].names.append(displayName(node)) }
        }
        for group in groups where !group.names.isEmpty {
            lines.append(
                StatusLine(
                    label: view.emphasis(group.label, group.emphasis), text: "[ \(group.names.joined(separator: " ")) ]"
                ))
        }
        return lines
    }

    private func isNoteworthy(_ node: NodeCondition) -> Bool {
        node.isUnclean || node.isPending || node.isStandby || node.isInMaintenance
            || (node.isStandbyAfterFailure && node.isOnline) || node.health != .green || view.groupsByNode
            || view.showsDetails
    }

    private func fullLines(_ node: NodeCondition) -> [StatusLine] {
        let kind =
            switch node.kind {
            case .member: "Node"
            case .remote: "RemoteNode"
            case .guest: "GuestNode"
            }
        let emphasis: StatusView.Emphasis =
            node.isUnclean || !node.isOnline ? .bad : node.statusWords == "online" ? .good : .doubtful
        var text = "\(kind) \(displayName(node)): " + view.emphasis(node.statusWords, emphasis)
        switch node.health {
        case .green: break
        case .yellow: text += " (health is YELLOW)"
        case .red: text += " (health is RED)"
        }
        if view.showsDetails, let features = node.featureSet { text += ", feature set \(features)" }
        guard view.groupsByNode else { return [StatusLine(text: text)] }
        let resources = ResourceLines(view: view).running(on: node)
        if view.isBrief, resources.isEmpty { return [] }
        return [.title(text, depth: 0), .title("Resources", depth: 1)] + resources
    }

    func displayName(_ name: String, among nodes: [NodeCondition]) -> String {
        nodes.first { $0.name == name }.map(displayName) ?? name
    }

    /// Returns the node's name. Detailed views add its ID and, for a guest node, its host.
    func displayName(_ node: NodeCondition) -> String {
        guard view.showsDetails else { return node.name }
        var name = node.name
        if case .guest(_, let host) = node.kind { name += "@" + (host ?? "") }
        return node.id.lowercased() == node.name.lowercased() ? name : "\(name) (\(node.id))"
    }
}

extension NodeCondition {
    /// The node's state as displayed: `online`, `standby`, `UNCLEAN (offline)`, …
    package var statusWords: String {
        if isUnclean { return isOnline ? "UNCLEAN (online)" : isPending ? "UNCLEAN (pending)" : "UNCLEAN (offline)" }
        if isPending { return "pending" }
        if isStandbyAfterFailure, isOnline { return "standby (on-fail)" }
        if isStandby {
            return !isOnline ? "OFFLINE (standby)" : running.isEmpty ? "standby" : "standby (with active resources)"
        }
        if isInMaintenance { return isOnline ? "maintenance" : "OFFLINE (maintenance)" }
        return isOnline ? "online" : "OFFLINE"
    }
}
