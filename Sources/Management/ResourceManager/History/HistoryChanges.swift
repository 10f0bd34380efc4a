import Agents
import Basics
import CIB
import CIBReading
import Executor

/// Builds the CIB operations that write and delete operation history.
enum HistoryChanges {
    /// Returns the CIB operations that write an operation's result to the node's history.
    static func record(_ result: OperationResult, node: some NodeStateOwner, nodeName: String) -> [CIBOperation] {
        var history = OperationRecord(result, node: nodeName).history
        history.shutdownLock = shutdownLock(after: result)
        return [record(history, node: node)]
    }

    /// Returns the CIB operation that merges a resource's entries into the node's history.
    static func record(_ history: RecordedResource, node: some NodeStateOwner) -> CIBOperation {
        .record(history, onNode: node.stateID)
    }

    /// Returns the value to write to the resource's `shutdown-lock` history attribute after an operation:
    ///
    /// - The time at which the lock began, if the resource is still stopped.
    /// - 0, to remove the lock, if the resource is not known to be stopped.
    /// - `nil`, if the attribute should be left unchanged.
    private static func shutdownLock(after result: OperationResult) -> Int64? {
        // A recurring monitor outlives the lock that was in effect when it was started.
        guard let since = result.request.shutdownLock, result.status != .pending, result.request.interval == .zero
        else {
            return nil
        }
        let isStopped =
            result.request.operation == "stop" && result.code == .ok
            || result.request.operation == "monitor" && result.code == .notRunning
        return isStopped ? since : 0
    }

    /// Deletes the entry of a recurring operation that was cancelled.
    static func forget(_ key: OperationKey, node: some NodeStateOwner) -> [CIBOperation] {
        CIBOperation.deleting(StatusPath.operation(key.description, of: key.resource, onNode: node.stateID))
    }

    /// Deletes the entries of the migration by which a resource has come or gone, if this result is its successful stop.
    static func forgetMigration(
        endedBy result: OperationResult, node: some NodeStateOwner, in document: CIBDocument
    ) -> [CIBOperation] {
        guard result.migration != nil, result.request.operation == "stop", result.hold == ResourceHold.none else {
            return []
        }
        return deleteEntries(of: result.request.resource, node: node, in: document, where: \.isFinishedMigrationStep)
    }

    static func deleteEntries(
        of resource: String, node: some NodeStateOwner, in document: CIBDocument,
        where isForgotten: (RecordedOperation) -> Bool
    ) -> [CIBOperation] {
        let entries = document.history(of: resource, on: node)?.entries ?? []
        return entries.filter(isForgotten).compactMap(\.id).flatMap {
            CIBOperation.deleting(StatusPath.operation($0, of: resource, onNode: node.stateID))
        }
    }

    /// Deletes a resource's entire history on a node.
    static func forget(resource: String, node: some NodeStateOwner) -> [CIBOperation] {
        CIBOperation.deleting(StatusPath.history(of: resource, onNode: node.stateID))
    }
}
