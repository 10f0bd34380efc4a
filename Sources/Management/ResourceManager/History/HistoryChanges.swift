import Agents
import Basics
import CIB
import CIBReading
import Executor
import XMLTree

/// Builds the CIB operations that write and delete operation history: `lrm_resource` elements and their contents.
enum HistoryChanges {
    /// Returns the CIB operations that write an operation's result to the node's history (`lrm_rsc_op` entries).
    static func record(_ result: OperationResult, node: some NodeStateOwner, nodeName: String) -> [CIBOperation] {
        var history = OperationRecord(result, node: nodeName).history
        history["shutdown-lock"] = shutdownLock(after: result)
        return [record(history, node: node)]
    }

    /// Returns the CIB operation that merges an `lrm_resource` element into the node's history.
    static func record(_ history: XMLElement, node: some NodeStateOwner) -> CIBOperation {
        .modify(inNode(node, history), in: .section(.status), allowsCreation: true)
    }

    /// Returns the value to write to the resource's `shutdown-lock` history attribute after an operation:
    ///
    /// - The time at which the lock began, if the resource is still stopped.
    /// - `"0"`, to remove the lock, if the resource is not known to be stopped.
    /// - `nil`, if the attribute should be left unchanged.
    private static func shutdownLock(after result: OperationResult) -> String? {
        // A recurring monitor outlives the lock that was in effect when it was started.
        guard let since = result.request.shutdownLock, result.status != .pending, result.request.interval == .zero
        else {
            return nil
        }
        let isStopped =
            result.request.operation == "stop" && result.code == .ok
            || result.request.operation == "monitor" && result.code == .notRunning
        return isStopped ? String(since) : "0"
    }

    private static func inNode(_ node: some NodeStateOwner, _ resource: XMLElement) -> XMLElement {
        let id = node.stateID
        let resources = XMLElement("lrm_resources", children: [resource])
        return XMLElement("node_state", ["id": id], children: [XMLElement("lrm", ["id": id], children: [resources])])
    }

    /// Deletes the entry of a recurring operation that was cancelled.
    static func forget(_ key: OperationKey, node: some NodeStateOwner) -> [CIBOperation] {
        guard let path = path(of: key.resource, node: node), let id = xpathLiteral(key.description) else { return [] }
        return [.deleteMatching(xpath: "\(path)/lrm_rsc_op[@id=\(id)]")]
    }

    /// Deletes the entries of the migration by which a resource has come or gone, if this result is its successful stop.
    static func forgetMigration(
        endedBy result: OperationResult, node: some NodeStateOwner, in document: CIBDocument
    ) -> [CIBOperation] {
        guard result.migration != nil, result.request.operation == "stop", result.hold == ResourceHold.none,
            let state = document.nodeState(of: node)
        else { return [] }
        return deleteEntries(of: result.request.resource, node: node, in: state, where: \.isFinishedMigrationStep)
    }

    /// Deletes the record of a resource's last failure, if there is one.
    ///
    /// - Parameter state: The node's `node_state`.
    static func deleteLastFailure(
        of resource: String, node: some NodeStateOwner, in state: XMLElement
    ) -> [CIBOperation] {
        deleteEntries(of: resource, node: node, in: state) { $0.id == "\(resource)_last_failure_0" }
    }

    /// Deletes the records of all failed operations of a resource.
    static func forgetFailures(
        of resource: String, node: some NodeStateOwner, in state: XMLElement
    ) -> [CIBOperation] {
        deleteEntries(of: resource, node: node, in: state) { OperationEvaluation(recorded: $0).isFailure }
    }

    private static func deleteEntries(
        of resource: String, node: some NodeStateOwner, in state: XMLElement, where isForgotten: (XMLElement) -> Bool
    ) -> [CIBOperation] {
        guard let path = path(of: resource, node: node) else { return [] }
        return entries(of: resource, in: state).filter(isForgotten).compactMap { $0.id.flatMap(xpathLiteral) }
            .map { .deleteMatching(xpath: "\(path)/lrm_rsc_op[@id=\($0)]") }
    }

    /// Returns a resource's history entries.
    ///
    /// - Parameter state: The node's `node_state`.
    static func entries(of resource: String, in state: XMLElement) -> [XMLElement] {
        state.child("lrm")?.child("lrm_resources")?.children.first { $0.id == resource }?.children ?? []
    }

    /// Deletes a resource's entire history on a node.
    static func forget(resource: String, node: some NodeStateOwner) -> [CIBOperation] {
        path(of: resource, node: node).map { [.deleteMatching(xpath: $0)] } ?? []
    }

    private static func path(of resource: String, node: some NodeStateOwner) -> String? {
        guard let id = xpathLiteral(node.stateID), let name = xpathLiteral(resource) else { return nil }
        return "/cib/status/node_state[@id=\(id)]/lrm/lrm_resources/lrm_resource[@id=\(name)]"
    }
}

/// Returns an XPath string literal, or `nil` if the text contains both kinds of quotes, which XPath cannot express.
/// Clients choose the IDs in the status section, and no schema restricts them.
func xpathLiteral(_ text: String) -> String? {
    if !text.utf8.contains(UInt8(ascii: "'")) { return "'\(text)'" }
    return text.utf8.contains(UInt8(ascii: "\"")) ? nil : "\"\(text)\""
}
