import Agents
import Basics
import CIBReading
import XMLTree

// Unpacks the history of live migrations that Pacemaker or release 1.0.0 has recorded, by comparing the times of their
// entries as Pacemaker does. The resource may be active on the source, the target or both, or the migration may be
// partial. Migrations that have an identity are read in IdentifiedMigrations.swift.

extension ClusterReader {
    private func names(_ entry: HistoryEntry, source: NodeIndex?, target: NodeIndex?) -> (
        source: String, target: String
    )? {
        guard let from = entry.element["migrate_source"], let to = entry.element["migrate_target"] else { return nil }
        if let source, !NodeName(from).matches(state.nodes[source].name) { return nil }
        if let target, !NodeName(to).matches(state.nodes[target].name) { return nil }
        return (from, to)
    }

    private func operations(_ id: String, on node: String) -> [XMLElement] {
        recordedHistory(id, on: node)?.children("lrm_rsc_op") ?? []
    }

    private func find(_ id: String, _ operation: String, on node: String, other: String?, succeeded: ResultCode? = nil)
        -> XMLElement?
    {
        let partner = operation == "migrate_to" ? "migrate_target" : "migrate_source"
        let match = operations(id, on: node).first {
            $0["operation"] == operation && (other == nil || operation == "monitor" || $0[partner] == other)
        }
        guard let match, let succeeded else { return match }
        let isDone =
            TextValue.leadingInteger(match["rc-code"]) == Int64(succeeded.rawValue) && match["op-status"] == "0"
        return isDone ? match : nil
    }

    private func isUnknown(_ id: String, on node: String) -> Bool {
        !operations(id, on: node).contains { $0["rc-code"] != String(ResultCode.unknown.rawValue) }
    }

    private func changedAfter(_ id: String, on node: String, _ element: XMLElement) -> Bool {
        let changing: Set<String> = ["start", "stop", "migrate_to", "migrate_from"]
        return operations(id, on: node).contains {
            $0 != element && changing.contains($0["operation"] ?? "") && compareHistory($0, element) > 0
                && !isStopUnderWay($0)
        }
    }

    /// Returns whether a history entry is a stop that is still pending. Callers ignore such a stop, because a live
    /// migration is not complete until its stop on the source has finished. With `matchesPacemaker`, the result is
    /// always `false`; Pacemaker does not run its scheduler during that stop.
    private func isStopUnderWay(_ element: XMLElement) -> Bool {
        element["operation"] == "stop" && element["op-status"] == "-1" && !state.input.options.matchesPacemaker
    }

    private func stateIsNewer(_ id: String, on node: String, migrateTo: XMLElement?, migrateFrom: XMLElement?) -> Bool {
        guard var reference = migrateFrom ?? migrateTo else { return false }
        if migrateFrom != nil, let migrateTo, NodeName(node).matches(reference["migrate_source"]) {
            reference = migrateTo
        }
        if changedAfter(id, on: node, reference) { return true }
        guard let monitor = find(id, "monitor", on: node, other: nil, succeeded: .notRunning) else {
            return false
        }
        return compareHistory(monitor, reference) > 0
    }

    private func isOnline(_ node: NodeIndex?) -> Bool { node.map { placement[$0].flags.contains(.online) } ?? false }

    /// Returns whether the other end of an unfinished migration counts as running the resource. A lost node normally
    /// does not, because starts wait until it has been fenced. A frozen partition fences nothing, and would not wait.
    private func mayBeRunning(on node: NodeIndex?) -> Bool {
        guard let node else { return false }
        return isOnline(node)
            || state.options.isFrozen && placement[node].flags.contains(.unclean)
                && !state.input.options.matchesPacemaker
    }

    private mutating func failWithoutMigration(_ index: ResourceIndex) {
        placement[index].flags.formUnion([.failed, .stopIfFailed])
        state.resources[index].flags.remove(.migratable)
    }

    mutating func readMigrateToSuccess(_ entry: HistoryEntry, _ reading: HistoryUnpackState) {
        if entry.migration != nil { return readDeparture(entry, hasSucceeded: true, reading) }
        let index = reading.resource
        let id = state.resources[index].id
        guard let (source, target) = names(entry, source: reading.node, target: nil) else { return }
        let sourceIsNewer = changedAfter(id, on: source, entry.element)
        let migrateFrom = find(id, "migrate_from", on: target, other: source)
        // A connection stays on its source until `migrate_from` takes it over.
        if migrateFrom == nil, state.resources[index].flags.contains(.remoteConnection),
            entry.element["crm-debug-origin"] == lockstepOrigin, !state.input.options.matchesPacemaker
        {
            return placement[index].currentRole = .started
        }
        var exit = ResultCode.ok
        var status = ExecutionStatus.pending.rawValue
        if let migrateFrom {
            if sourceIsNewer { return }
            exit = recordedResult(migrateFrom)
            status = Int32(clamping: TextValue.leadingInteger(migrateFrom["op-status"]) ?? -1)
        }
        let targetIsNewer = stateIsNewer(id, on: target, migrateTo: entry.element, migrateFrom: migrateFrom)
        if sourceIsNewer, targetIsNewer { return }
        if exit == .ok, status == ExecutionStatus.done.rawValue {
            // A dangling migration: complete except for the stop on the source.
            placement[index].currentRole = .stopped
            state.resources[index].danglingMigrationSources.insert(reading.node, at: 0)
            return
        }
        placement[index].currentRole = .started
        let targetNode = state.node(named: target)
        let isActiveOnTarget = !targetIsNewer && mayBeRunning(on: targetNode)
        if status != ExecutionStatus.pending.rawValue {
            if isActiveOnTarget, let targetNode {
                addRunning(index, on: targetNode, failed: true)
            } else {
                failWithoutMigration(index)
            }
            return
        }
        if isOnline(targetNode), isUnknown(id, on: target) { return }
        if isActiveOnTarget, let targetNode {
            addRunning(index, on: targetNode, failed: false)
            if let sourceNode = state.node(named: source), isOnline(sourceNode) {
                placement[index].migrationTarget = targetNode
                placement[index].migrationSource = sourceNode
            }
        } else if !sourceIsNewer {
            failWithoutMigration(index)
        }
    }

    mutating func readMigrateToFailure(_ entry: HistoryEntry, _ reading: HistoryUnpackState) {
        if entry.migration != nil { return readDeparture(entry, hasSucceeded: false, reading) }
        let index = reading.resource
        let id = state.resources[index].id
        guard let (source, target) = names(entry, source: reading.node, target: nil) else { return }
        placement[index].currentRole = .started
        let migrateFrom = find(id, "migrate_from", on: target, other: source, succeeded: .ok)
        if !isUnknown(id, on: target), !stateIsNewer(id, on: target, migrateTo: entry.element, migrateFrom: migrateFrom)
        {
            if let node = state.node(named: target), mayBeRunning(on: node) {
                addRunning(index, on: node, failed: false)
            }
        } else if !changedAfter(id, on: source, entry.element) {
            state.resources[index].danglingMigrationSources.insert(reading.node, at: 0)
        }
    }

    mutating func readMigrateFromFailure(_ entry: HistoryEntry, _ reading: HistoryUnpackState) {
        let index = reading.resource
        let id = state.resources[index].id
        if entry.migration != nil { return placement[index].currentRole = .started }
        guard let (source, _) = names(entry, source: nil, target: reading.node) else { return }
        placement[index].currentRole = .started
        let migrateTo = find(
            id, "migrate_to", on: source, other: state.nodes[reading.node].name, succeeded: .ok)
        if !isUnknown(id, on: source), !stateIsNewer(id, on: source, migrateTo: migrateTo, migrateFrom: entry.element),
            let node = state.node(named: source), mayBeRunning(on: node)
        {
            addRunning(index, on: node, failed: true)
        }
    }
}
