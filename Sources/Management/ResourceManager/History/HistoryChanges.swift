import Agents
import CIB
import ClusterTypes
import Executor
import XMLTree

/// The edits of the status section that record operations and forget them: `lrm_resource` and what is in it.
enum HistoryChanges {
    /// Writes the history entries of a result.
    static func record(_ result: OperationResult, node: some NodeStateOwner, nodeName: String) -> [CIBOperation] {
        let entries = OperationRecord(result, node: nodeName).elements
        guard !entries.isEmpty else { return [] }
        let agent = result.request.agent
        let resource = XMLElement(
            "lrm_resource",
            [
                "id": result.request.resource, "type": agent.type, "class": agent.standard.rawValue,
                "provider": agent.provider, "shutdown-lock": shutdownLock(after: result),
            ], children: entries)
        return [.modify(inNode(node, resource), in: .section(.status), allowsCreation: true)]
    }

    /// Whether a resource that is kept for this node stays so: as long as it is stopped. `0` ends it, `nil` leaves it as it is.
    private static func shutdownLock(after result: OperationResult) -> String? {
        // A monitor that recurs outlives the lock that it was ordered under.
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
        guard let path = path(of: key.resource, node: node), let id = quoted(key.description) else { return [] }
        return [.deleteMatching(xpath: "\(path)/lrm_rsc_op[@id=\(id)]")]
    }

    /// Deletes the record of the last failure of a resource, where there is one.
    ///
    /// - Parameter state: the node's `node_state`.
    static func forgetLastFailure(
        of resource: String, node: some NodeStateOwner, in state: XMLElement
    ) -> [CIBOperation] {
        forgetEntries(of: resource, node: node, in: state) { $0.id == "\(resource)_last_failure_0" }
    }

    /// Deletes the records of all operations of a resource that failed.
    static func forgetFailures(
        of resource: String, node: some NodeStateOwner, in state: XMLElement
    ) -> [CIBOperation] {
        forgetEntries(of: resource, node: node, in: state) { OperationJudgement(recorded: $0).isFailure }
    }

    private static func forgetEntries(
        of resource: String, node: some NodeStateOwner, in state: XMLElement, where isForgotten: (XMLElement) -> Bool
    ) -> [CIBOperation] {
        guard let path = path(of: resource, node: node) else { return [] }
        return entries(of: resource, in: state).filter(isForgotten).compactMap { $0.id.flatMap(quoted) }
            .map { .deleteMatching(xpath: "\(path)/lrm_rsc_op[@id=\($0)]") }
    }

    /// What is recorded of the operations of a resource.
    ///
    /// - Parameter state: the node's `node_state`.
    static func entries(of resource: String, in state: XMLElement) -> [XMLElement] {
        state.child("lrm")?.child("lrm_resources")?.children.first { $0.id == resource }?.children ?? []
    }

    /// Deletes all that is recorded of a resource on a node.
    static func forget(resource: String, node: some NodeStateOwner) -> [CIBOperation] {
        path(of: resource, node: node).map { [.deleteMatching(xpath: $0)] } ?? []
    }

    private static func path(of resource: String, node: some NodeStateOwner) -> String? {
        guard let id = quoted(node.stateID), let name = quoted(resource) else { return nil }
        return "/cib/status/node_state[@id=\(id)]/lrm/lrm_resources/lrm_resource[@id=\(name)]"
    }

    /// A text as XPath writes it; `nil` when it holds both kinds of quotes, which XPath cannot.
    private static func quoted(_ text: String) -> String? {
        if !text.utf8.contains(UInt8(ascii: "'")) { return "'\(text)'" }
        return text.utf8.contains(UInt8(ascii: "\"")) ? nil : "\"\(text)\""
    }
}
