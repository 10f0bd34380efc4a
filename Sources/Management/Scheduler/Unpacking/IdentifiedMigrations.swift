import Agents
import Basics
import CIBReading

// Unpacks live migrations that have an identity (`RecordedOperation.migration`).
//
// Invariant: both nodes hold the resource from the moment that `migrate_to` is requested, each until its own stop. The
// history of each node is therefore safe by itself, and the two are compared only to avoid a restart.

extension ClusterReader {
    /// Applies the `migrate_to` of a migration that has ended on its source.
    mutating func readDeparture(_ entry: HistoryEntry, hasSucceeded: Bool, _ reading: HistoryUnpackState) {
        let (index, source) = (reading.resource, reading.node)
        placement[index].currentRole = hasSucceeded ? .stopped : .started
        func history(on node: NodeIndex) -> OperationHistory {
            recordedHistory(state.resources[index].id, on: state.nodes[node].name)?.operations ?? OperationHistory()
        }
        guard history(on: source).lastAction?.id == entry.id,
            let target = state.node(named: entry.recorded.migrationTarget), target != source
        else { return }
        let arrival = history(on: target)
        guard let last = arrival.lastAction, last.migration == entry.migration else {
            // The target was away when the migration began, or its history has been erased.
            state.doubts.append(Doubt(resource: index, node: target, isHeld: true, isImplied: true))
            return
        }
        let isAwaited =
            last.name == "migrate_from"
            ? last.isPending
            : last.hold == .unseen && last.isProbe && last.code == .notRunning
        let areOnline = [source, target].allSatisfy {
            placement[$0].flags.intersection([.online, .unclean]) == .online
        }
        guard hasSucceeded, isAwaited, areOnline, arrival.unrecoveredFailure == nil else { return }
        (placement[index].migrationSource, placement[index].migrationTarget) = (source, target)
        placement[index].currentRole = .started
        state.arriving.append(index)
        addRunning(index, on: target, failed: false)
    }
}
