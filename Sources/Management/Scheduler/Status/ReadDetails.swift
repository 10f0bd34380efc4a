import Agents
import Basics
import CIBReading

// The optional parts of the status: node attributes, operation history, failures and bans.

extension StatusReader {
    private static let hiddenAttributes = ["fail-count", "last-failure", "shutdown", "terminate", "standby", "#"]

    mutating func attributes(of node: NodeIndex) -> [NodeCondition.Attribute] {
        let shown = state.nodes[node].attributes.filter { name, _ in
            !Self.hiddenAttributes.contains { name.hasPrefix($0) }
        }
        let running = state.nodes[node].runningResources
        var result: [NodeCondition.Attribute] = []
        for (name, value) in shown.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }) {
            result.append(.init(name: name, value: value, expected: expectedConnectivity(name, running, on: node)))
        }
        return result
    }

    /// Returns the value that a connectivity attribute has when all ping targets respond: the number of hosts in
    /// `host_list` times `multiplier`. Returns `nil` if no `ping` resource among `resources` sets the attribute.
    private mutating func expectedConnectivity(
        _ attribute: String, _ resources: [ResourceIndex], on node: NodeIndex
    ) -> Int? {
        for index in resources {
            let resource = state.resources[index]
            if let found = expectedConnectivity(attribute, resource.children, on: node) { return found }
            guard let type = resource.agent?.type.lowercased(), type == "ping" || type == "pingd" else { continue }
            let values = parameters(of: index, on: node)
            guard (values["name"] ?? "pingd").lowercased() == attribute.lowercased() else { continue }
            let targets = values["host_list"].map {
                $0.isEmpty ? 0 : $0.split(separator: " ", omittingEmptySubsequences: false).count
            }
            let multiplier = TextValue.leadingInteger(values["multiplier"]) ?? 1
            return (targets ?? 0).multipliedReportingOverflow(by: Int(clamping: multiplier)).partialValue
        }
        return nil
    }

    // MARK: - Histories

    mutating func histories() -> [NodeHistory] {
        var result: [NodeHistory] = []
        let recorded = recordedNames()
        for recordedNode in state.status.nodes {
            guard let id = recordedNode.id?.lowercased(),
                let node = state.nodeOrder.first(where: { state.nodes[$0].id.lowercased() == id }),
                placement[node].flags.contains(.online)
            else { continue }
            var history = NodeHistory(node: state.nodes[node].name, resources: [])
            for entry in recordedNode.resources {
                guard let name = entry.id, let resource = state.resourceByID[name] ?? recorded[name] else {
                    continue
                }
                history.resources.append(self.history(entry, name, of: resource, on: node))
            }
            result.append(history)
        }
        return result
    }

    /// Returns the resources that have a different ID in the status section, keyed by that ID.
    private func recordedNames() -> [String: ResourceIndex] {
        var result: [String: ResourceIndex] = [:]
        for index in state.resources.indices {
            if let name = state.resources[index].historyID, result[name] == nil { result[name] = index }
        }
        return result
    }

    private mutating func history(
        _ entry: RecordedResource, _ recordedName: String, of index: ResourceIndex, on node: NodeIndex
    ) -> ResourceHistory {
        let failures = failCount(of: index, on: node, effective: false)
        let resource = state.resources[index]
        // `crm_mon` lists entries of the same age in document order.
        let operations = OperationHistory(entry.entries.reversed())
        return ResourceHistory(
            recordedName: recordedName,
            name: resource.displayName,
            names: namesOfHistory(of: index),
            threshold: resource.banAfterFailures, failCount: failures.count, lastFailure: failures.lastFailure,
            operations: operations.compactMap(ResourceHistory.Operation.init))
    }

    /// Returns the IDs of a resource and its ancestors. Filtering the status by any of them includes the resource.
    private func names(of index: ResourceIndex) -> Set<String> {
        var names: Set<String> = []
        var current: ResourceIndex? = index
        while let resource = current {
            names.formUnion([state.resources[resource].id, state.resources[resource].configurationID])
            current = state.resources[resource].parent
        }
        return names
    }

    /// Returns the resource IDs that select this resource's history when the status is filtered by resource. Within a
    /// clone or bundle, these are the IDs of the clone or bundle and of everything in it.
    private mutating func namesOfHistory(of index: ResourceIndex) -> Set<String> {
        let root = state.outermost(of: index)
        guard !state.resources[root].isGroup, root != index else { return names(of: index) }
        if let known = familyNames[root] { return known }
        var family: Set<String> = []
        func collect(_ resource: ResourceIndex) {
            family.formUnion([state.resources[resource].id, state.resources[resource].configurationID])
            state.resources[resource].children.forEach(collect)
        }
        collect(root)
        familyNames[root] = family
        return family
    }

    // MARK: - Failures and bans

    func failures() -> [FailedAction] {
        state.failedOperations.compactMap {
            $0.entry.isMaskedProbeFailure ? nil : FailedAction($0)
        }
    }

    func bans(_ constraints: ConstraintSet) -> [Ban] {
        constraints.locations.reversed().filter { $0.id != "node-health" }.flatMap { location in
            location.nodes.reversed().filter { $0.score < .zero }.map { node, score in
                Ban(
                    id: location.id, resource: state.resources[location.resource].id,
                    names: names(of: location.resource), node: state.nodes[node].name, score: score,
                    isForPromotedOnly: location.role == .promoted)
            }
        }
    }
}

extension ResourceHistory.Operation {
    fileprivate init?(_ entry: RecordedOperation) {
        code = entry.code
        guard entry.name != "notify", !(entry.isProbe && code == .notRunning) else { return nil }
        call = entry.callText
        task = entry.isProbe ? "probe" : entry.name ?? ""
        interval = entry.isRecurring ? entry.intervalText : nil
        changed = entry.changed
        queued = entry.queueTimeText
        duration = entry.durationText
    }
}

extension FailedAction {
    /// Converts a failed history entry for display. Returns `nil` if its operation key cannot be parsed.
    fileprivate init?(_ failure: FailedOperation) {
        guard let name = OperationName(failure.key) else { return nil }
        let entry = failure.entry
        self.init(
            node: failure.nodeName, key: failure.key, hasKey: entry.key != nil, name: name, code: entry.code,
            status: entry.status, call: entry.callText, exitReason: entry.exitReason, changed: entry.changed,
            queued: entry.queueTimeText, duration: entry.durationText, operation: entry.name,
            interval: entry.intervalText)
    }
}
