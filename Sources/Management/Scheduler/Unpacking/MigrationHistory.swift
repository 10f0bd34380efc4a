import Agents
import Basics
import CIBReading

// Unpacks the history of live migrations that Pacemaker or release 1.0.0 has recorded, by comparing the times of their
// entries as Pacemaker does. The resource may be active on the source, the target or both, or the migration may be
// partial. Migrations that have an identity are read in IdentifiedMigrations.swift.

extension ClusterReader {
    private func names(_ entry: HistoryEntry, source: NodeIndex?, target: NodeIndex?) -> (
        source: String, target: String
    )? {
        guard let from = entry.recorded.migrationSource, let to = entry.recorded.migrationTarget else { return nil }
        if let source, !NodeName(from).matches(state.nodes[source].name) { return nil }
        if let target, !NodeName(to).matches(state.nodes[target].name) { return nil }
        return (from, to)
    }

    private func operations(_ id: String, on node: String) -> [RecordedOperation] {
        recordedHistory(id, on: node)?.entries ?? []
    }

    private func find(_ id: String, _ operation: String, on node: String, other: String?, succeeded: ResultCode? = nil)
        -> RecordedOperation?
    {
        let match = operations(id, on: node).first {
            let partner = operation == "migrate_to" ? $0.migrationTarget : $0.migrationSource
            return $0.name == operation && (other == nil || operation == "monitor" || partner == other)
        }
        guard let match, let succeeded else { return match }
        return match.recordedCode == succeeded && match.status == .done ? match : nil
    }

    private func isUnknown(_ id: String, on node: String) -> Bool {
        !operations(id, on: node).contains { $0.recordedCode != .unknown }
    }

    private func changedAfter(_ id: String, on node: String, _ entry: RecordedOperation) -> Bool {
        let changing: Set<String> = ["start", "stop", "migrate_to", "migrate_from"]
        return operations(id, on: node).contains {
            $0 != entry && changing.contains($0.name ?? "") && $0.isNewer(than: entry)
                && !isStopUnderWay($0)
        }
    }

    /// Returns whether a history entry is a stop that is still pending. Callers ignore such a stop, because a live
    /// migration is not complete until its stop on the source has finished. With `matchesPacemaker`, the result is
    /// always `false`; Pacemaker does not run its scheduler during that stop.
    private func isStopUnderWay(_ entry: RecordedOperation) -> Bool {
        entry.name == "stop" && entry.isPending && !state.input.options.matchesPacemaker
    }

    private func stateIsNewer(
        _ id: String, on node: String, migrateTo: RecordedOperation?, migrateFrom: RecordedOperation?
    ) -> Bool {
        guard var reference = migrateFrom ?? migrateTo else { return false }
        if migrateFrom != nil, let migrateTo, NodeName(node).matches(reference.migrationSource) {
            reference = migrateTo
        }
        if changedAfter(id, on: node, reference) { return true }
        guard let monitor = find(id, "monitor", on: node, other: nil, succeeded: .notRunning) else {
            return false
        }
        return monitor.isNewer(than: reference)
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
        let sourceIsNewer = changedAfter(id, on: source, entry.recorded)
        let migrateFrom = find(id, "migrate_from", on: target, other: source)
        // A connection stays on its source until `migrate_from` takes it over.
        if migrateFrom == nil, state.resources[index].flags.contains(.remoteConnection),
            entry.recorded.isWrittenByLockstep, !state.input.options.matchesPacemaker
        {
            return placement[index].currentRole = .started
        }
        var exit = ResultCode.ok
        var status: ExecutionStatus? = .pending
        if let migrateFrom {
            if sourceIsNewer { return }
            exit = migrateFrom.code
            status = migrateFrom.statusText == nil ? .pending : migrateFrom.status
        }
        let targetIsNewer = stateIsNewer(id, on: target, migrateTo: entry.recorded, migrateFrom: migrateFrom)
        if sourceIsNewer, targetIsNewer { return }
        if exit == .ok, status == .done {
            // A dangling migration: complete except for the stop on the source.
            placement[index].currentRole = .stopped
            state.resources[index].danglingMigrationSources.insert(reading.node, at: 0)
            return
        }
        placement[index].currentRole = .started
        let targetNode = state.node(named: target)
        let isActiveOnTarget = !targetIsNewer && mayBeRunning(on: targetNode)
        if status != .pending {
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
        if !isUnknown(id, on: target),
            !stateIsNewer(id, on: target, migrateTo: entry.recorded, migrateFrom: migrateFrom)
        {
            if let node = state.node(named: target), mayBeRunning(on: node) {
                addRunning(index, on: node, failed: false)
            }
        } else if !changedAfter(id, on: source, entry.recorded) {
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
        if !isUnknown(id, on: source), !stateIsNewer(id, on: source, migrateTo: migrateTo, migrateFrom: entry.recorded),
            let node = state.node(named: source), mayBeRunning(on: node)
        {
            addRunning(index, on: node, failed: true)
        }
    }
}
