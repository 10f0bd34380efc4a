package import APIMessages
package import CIB
internal import CIBReading
package import NetworkConditions
package import NodeTasks
package import ToolSupport
package import XMLTree

/// Access to a cluster: either a running one, through its local API, or a CIB file.
package protocol ClusterConnection: AnyObject {
    /// Whether this is a running cluster, so that waiting and actions are possible.
    var isLive: Bool { get }

    /// Returns the whole CIB as it is now. That is cheap if it has not changed since the last call.
    func document() throws(CommandFailure) -> CIBDocument

    /// Returns the CIB as unvalidated XML. For a user restricted by ACLs, sections may be missing.
    func root() throws(CommandFailure) -> XMLElement
    /// Returns the elements that match an XPath expression.
    func query(xpath: String) throws(CommandFailure) -> [XMLElement]

    /// Applies all operations atomically, and returns when they are committed.
    ///
    /// - Parameter version: If set, the change fails with `.outdated` unless the CIB is at this version.
    func change(_ operations: [CIBOperation], expecting version: CIBVersion?) throws(CommandFailure) -> CIBVersion

    /// Warns or fails as `change(_:expecting:)` would if changes are not durable now. Call it when a command has nothing
    /// to change, because it may be repeating a change that can still be lost.
    func acknowledgeRepeatedChange() throws(CommandFailure)

    /// Returns the daemon's status, including the members and the actions in progress, or `nil` for a CIB file.
    func activity() throws(CommandFailure) -> NodeStatus?

    /// Returns what the DC knows in addition to the CIB. Nothing is known for a file.
    func facts() throws(CommandFailure) -> ControllerFacts

    /// Returns the link matrix. Empty for a file.
    func network() throws(CommandFailure) -> NetworkMap

    /// Returns the fencing history, oldest first, followed by pending actions. Empty for a file.
    func fencing() throws(CommandFailure) -> [FencingEvent]

    /// Carries out a request that returns no data, such as a cleanup, a fencing action or a node attribute change.
    ///
    /// - Throws: `.unavailable` when the request needs a running cluster and this is a file.
    func perform(_ request: ClientRequest) throws(CommandFailure)

    /// Runs a task on a member, and returns its output.
    ///
    /// - Throws: `.unavailable` for a file, or if a member is too old for tasks.
    func ask(_ node: String, _ task: NodeTask) throws(CommandFailure) -> String

    /// Returns the fence devices as `primitive` elements, including those registered outside the CIB.
    func fenceDevices() throws(CommandFailure) -> [XMLElement]

    /// Returns the transient node attributes, as one `node_state` element per node.
    func transientAttributes() throws(CommandFailure) -> [XMLElement]

    /// Calls `receive` with each cluster event, as a line of JSON, until it returns false or the stream ends.
    func followEvents(_ receive: (String) -> Bool) throws(CommandFailure)
}

extension ClusterConnection {
    package func facts() throws(CommandFailure) -> ControllerFacts { try activity()?.facts ?? ControllerFacts() }

    package func network() throws(CommandFailure) -> NetworkMap { NetworkMap() }

    package func fencing() throws(CommandFailure) -> [FencingEvent] { [] }

    package func ask(_ node: String, _ task: NodeTask) throws(CommandFailure) -> String {
        throw CommandFailure(.unavailable, "examining \(node) needs a running cluster")
    }

    /// Has a member carry out a request as root, and returns its answer.
    @discardableResult
    package func ask(_ node: String, _ request: NodeRequest) throws(CommandFailure) -> String {
        try ask(node, request.task)
    }

    package func fenceDevices() throws(CommandFailure) -> [XMLElement] {
        try query(xpath: "//primitive[@class='stonith']")
    }

    package func root() throws(CommandFailure) -> XMLElement { try document().root }

    /// Applies all operations atomically, provided that the configuration is still that of `version`.
    ///
    /// - Throws: `.outdated` if the configuration has changed. Changes to the status section do not count.
    package func change(
        _ operations: [CIBOperation], ifConfigurationIs version: CIBVersion
    ) throws(CommandFailure) -> CIBVersion {
        var (expected, attempts) = (version, 0)
        while true {
            do { return try change(operations, expecting: expected) } catch {
                attempts += 1
                guard error.code == .outdated, attempts < 50 else { throw error }
                // The daemon compares whole versions, which also change with every operation result.
                let current = try activity()?.cibVersion ?? expected
                guard current != expected, current.sameConfiguration(as: version) else { throw error }
                expected = current
            }
        }
    }

    /// Sets a node attribute, or removes it when `value` is `nil`.
    package func setAttribute(
        node: String, name: String, value: String?, lifetime: NodeAttributeChange.Lifetime
    ) throws(CommandFailure) {
        try perform(.setAttribute(NodeAttributeChange(node: node, name: name, value: value, lifetime: lifetime)))
    }

    /// Returns the `node_state` elements of the CIB, which hold all transient attributes when there is no running
    /// cluster.
    package func transientAttributes() throws(CommandFailure) -> [XMLElement] {
        try query(xpath: StatusPath.nodes)
    }
}

/// How much of a resource's operation history to clear, named after the command that does it.
package enum HistoryKind: String, Sendable {
    /// Only failed operations.
    case cleanup
    /// The entire history.
    case refresh

    /// Returns the cleanup or refresh request to send to the daemon. A `nil` resource means all resources; a `nil` node
    /// means all nodes.
    package func request(resource: String?, node: String?) -> ClientRequest {
        self == .cleanup ? .cleanup(resource: resource, node: node) : .refresh(resource: resource, node: node)
    }
}

extension ClusterConnection {
    /// Does nothing by default, because only a running cluster can lose a change.
    package func acknowledgeRepeatedChange() throws(CommandFailure) {}
}
