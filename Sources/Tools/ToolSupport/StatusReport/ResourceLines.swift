import CIBReading
import Scheduler

/// Formats resources as text.
struct ResourceLines {
    let view: StatusView

    /// Returns the lines for one resource, or none if the view excludes it.
    func lines(_ resource: ResourceCondition, depth: Int = 0) -> [StatusLine] {
        guard view.shows(resource) else { return [] }
        switch resource.kind {
        case .primitive:
            if resource.isImplied, !view.showsDetails { return [] }
            if view.wording == .newest, resource.isOrphaned, resource.role == .stopped, depth == 0 { return [] }
            return [StatusLine(depth: depth, text: text(resource))]
        case .group: return groupLines(resource, depth)
        case .clone(let clone): return CloneLines(view: view, clone: resource, traits: clone).lines(depth)
        case .bundle(let bundle): return bundleLines(resource, bundle, depth)
        }
    }

    /// Returns the lines for the primitives running on a node, nested under the node's line.
    func running(on node: NodeCondition) -> [StatusLine] {
        let shown = node.running.filter { view.shows($0) }
        if view.isBrief { return briefLines(shown, depth: 2, showsInactive: false, showsNodes: false) }
        return shown.filter { !$0.isImplied || view.showsDetails }.map {
            StatusLine(depth: 2, text: text($0, showsNode: false))
        }
    }

    // MARK: - Collective resources

    /// Returns the flags, such as `disabled` and `unmanaged`, that appear in a collective resource's title.
    func restrictions(_ resource: ResourceCondition) -> [String] {
        let disabled = resource.isDisabled ? ["disabled"] : []
        let held = management(resource).map { [$0] } ?? []
        return view.wording == .newest ? disabled + held : held + disabled
    }

    private func management(_ resource: ResourceCondition) -> String? {
        if resource.isInMaintenance, view.wording != .packaged { return "maintenance" }
        return resource.isManaged ? nil : "unmanaged"
    }

    private func groupLines(_ group: ResourceCondition, _ depth: Int) -> [StatusLine] {
        let isNamed = view.names(group)
        let members = group.members.filter { member in
            if view.resources != nil, view.names(member) { return true }
            return (view.shows(member) || isNamed) && (member.isPartlyActive || view.showsInactive)
        }
        var remarks: [String] = []
        if !view.showsInactive, group.isPartlyActive, !group.isActive {
            let count = group.members.count { !$0.isActive }
            remarks.append("\(count) member\(count == 1 ? "" : "s") inactive")
        }
        remarks += restrictions(group)
        let title = StatusLine.title(
            "Resource Group: \(group.id)" + bracketed(remarks) + view.descriptionSuffix(group), depth: depth)
        if view.isBrief {
            let counted = group.members.filter { isNamed || view.names($0) }
            return counted.isEmpty ? [] : [title] + briefLines(counted, depth: depth + 1, showsInactive: true)
        }
        let inner = isNamed ? ResourceLines(view: view.ofAllResources) : self
        return members.isEmpty ? [] : [title] + members.flatMap { inner.lines($0, depth: depth + 1) }
    }

    private func bundleLines(
        _ resource: ResourceCondition, _ bundle: ResourceCondition.Bundle, _ depth: Int
    ) -> [StatusLine] {
        let isNamed = view.names(resource)
        var title =
            "Container bundle\(bundle.replicas.count > 1 ? " set" : ""): \(resource.id) [\(bundle.image)]"
            + (resource.isUnique ? " (unique)" : "") + (management(resource).map { " (\($0))" } ?? "")
        title += view.descriptionSuffix(resource)
        var lines: [StatusLine] = []
        for replica in bundle.replicas {
            if replica.container.isPartlyActive, !view.includesAnyNode(of: replica.container) { continue }
            guard view.showsDetails || !isNamed else {
                lines.append(StatusLine(depth: depth + 1, text: text(replica)))
                continue
            }
            let parts = replica.parts.filter { isNamed || view.shows($0) }
            if parts.isEmpty { continue }
            if bundle.replicas.count > 1 {
                lines.append(StatusLine(depth: depth + 1, text: "Replica[\(replica.number)]"))
            }
            var inner = view.ofAllResources
            inner.showsDetails = true
            lines += parts.flatMap { ResourceLines(view: inner).lines($0, depth: depth + 2) }
        }
        return lines.isEmpty ? [] : [.title(title, depth: depth)] + lines
    }

    private func text(_ replica: ResourceCondition.Replica) -> String {
        let name = (replica.connection ?? replica.container).name + (replica.address.map { " (\($0))" } ?? "")
        var shown = replica.child ?? replica.container
        shown.place = replica.container.places.isEmpty ? nil : replica.container.place
        return text(shown, name: name)
    }

    // MARK: - Counts

    /// Returns the number of active resources per agent and node.
    func briefLines(
        _ resources: [ResourceCondition], depth: Int, showsInactive: Bool, showsNodes: Bool = true
    ) -> [StatusLine] {
        var totals: [String: Int] = [:]
        var active: [String: [String: Int]] = [:]
        for resource in resources {
            guard case .primitive(let agent) = resource.kind else { continue }
            totals[agent.shortName, default: 0] += 1
            for place in resource.places where place.isOnline || place.isUnclean || !resource.isManaged {
                active[agent.shortName, default: [:]][place.node, default: 0] += 1
            }
        }
        return totals.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }.flatMap { agent, total in
            let nodes = (active[agent] ?? [:]).sorted { TextValue.compareNumerically($0.key, $1.key) < 0 }
            let lines = nodes.map { node, count in
                "\(count)\(showsInactive ? "/\(total)" : "")\t(\(agent)):\tActive \(showsNodes ? node : "")"
            }
            let idle = showsInactive && lines.isEmpty ? ["0/\(total)\t(\(agent)):\tActive"] : []
            return (lines + idle).map { StatusLine(depth: depth, text: $0) }
        }
    }

    // MARK: - Primitives

    /// Returns the line for a primitive: its name, agent, role, node and flags.
    func text(_ resource: ResourceCondition, name: String? = nil, showsNode: Bool = true) -> String {
        guard case .primitive(let agent) = resource.kind else { return resource.name }
        let isOnSeveralNodes = resource.places.count > 1
        let showsResourceNode = showsNode && view.showsResourceNodes
        let place = showsResourceNode && !isOnSeveralNodes ? resource.place ?? resource.lock : nil
        var text = "\(name ?? resource.name)\t(\(agent.shortName)):\t" + stateText(resource)
        if let place { text += " \(place.node)" }
        if resource.role == .stopped,
            let failure = resource.probeFailures.first(where: {
                place == nil || place?.node.lowercased() == $0.node.lowercased()
            })
        {
            text += " (\(view.words(failure.code))) "
        }
        text += bracketed(remarks(resource, place))
        if view.showsDescriptions {
            text += view.descriptionSuffix(resource)
        } else if isOnSeveralNodes || !showsNode, let description = resource.description {
            text += view.wording == .newest ? " (\(description))" : " \(description)"
        }
        if isOnSeveralNodes, showsResourceNode { text += " [ \(resource.places.map(\.node).joined(separator: " ")) ]" }
        return text
    }

    private func stateText(_ resource: ResourceCondition) -> String {
        let orphaned = resource.isOrphaned ? " ORPHANED" : ""
        if resource.hasFailed {
            return orphaned + " " + view.emphasis("FAILED", .bad)
                + (resource.role > .unpromoted ? " \(resource.role)" : "")
        }
        if view.showsPending, let words = resource.pendingStateText {
            return orphaned + " " + view.emphasis(words, .busy)
        }
        return orphaned + " " + view.emphasis(resource.role.description, resource.role == .stopped ? .doubtful : .good)
    }

    private func remarks(_ resource: ResourceCondition, _ place: ResourceCondition.Place?) -> [String] {
        var remarks: [String] = []
        if let place {
            if !place.isOnline, place.isUnclean { remarks.append("UNCLEAN") }
            if place.node == resource.lock?.node { remarks.append("LOCKED") }
        }
        if view.showsPending, resource.pending == "monitor" { remarks.append("Monitoring") }
        if resource.isDisabled, let target = resource.targetRole {
            // The target role is Stopped (in any letter case), or Unpromoted or its legacy name.
            remarks.append(target.lowercased() == "stopped" ? "disabled" : "target-role:\(target)")
        }
        if resource.isBlocked { remarks.append("blocked") } else { remarks += management(resource).map { [$0] } ?? [] }
        if resource.ignoresFailure { remarks.append("failure ignored") }
        return remarks
    }
}

/// Formats remarks as ` (a, b)`, or returns an empty string if there are none.
func bracketed(_ remarks: [String]) -> String { remarks.isEmpty ? "" : " (\(remarks.joined(separator: ", ")))" }

extension ResourceCondition {
    /// The state to display while an operation is pending, such as `Starting`.
    var pendingStateText: String? {
        switch pending {
        case "start": "Starting"
        case "stop": "Stopping"
        case "migrate_to", "migrate_from": "Migrating"
        case "promote": "Promoting"
        case "demote": "Demoting"
        default: nil
        }
    }
}

extension AgentName {
    /// The agent name as displayed, such as `ocf:heartbeat:IPaddr2` or `systemd:httpd`. Only OCF agents have a
    /// provider.
    package var shortName: String {
        let hasProvider = standard?.lowercased() == "ocf"
        return "\(standard ?? "unknown")\(hasProvider ? provider.map { ":" + $0 } ?? "" : ""):\(type ?? "unknown")"
    }
}
