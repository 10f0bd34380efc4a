package import CIB
package import ClusterClient
package import ClusterTypes
package import ToolReports
package import XMLTree

/// Access to a cluster: either a running one, through its local API, or a CIB file.
package protocol ClusterConnection: AnyObject {
    /// Whether this is a running cluster, so that waiting and actions are possible.
    var isLive: Bool { get }

    /// Returns the whole CIB.
    func document() throws(CommandFailure) -> CIBDocument

    /// Returns the CIB as unvalidated XML. For a user restricted by ACLs, sections may be missing.
    func root() throws(CommandFailure) -> XMLElement
    /// Returns the elements that match an XPath expression.
    func query(xpath: String) throws(CommandFailure) -> [XMLElement]

    /// Applies all operations atomically, and returns when they are committed.
    ///
    /// - Parameter version: If set, the change fails with `.outdated` unless the CIB is at this version.
    func change(_ operations: [CIBOperation], expecting version: CIBVersion?) throws(CommandFailure) -> CIBVersion

    /// Prints the disk warnings that `change` would print, for a change that is skipped because it is already in
    /// effect.
    func warnOfFailingDisks()

    /// Returns the cluster's current activity, or `nil` for a file.
    func activity() throws(CommandFailure) -> ClusterActivity?

    /// Returns the fencing history, oldest first, followed by pending actions. Empty for a file.
    func fencing() throws(CommandFailure) -> [FencingEvent]

    /// Clears failures or, for a refresh, the whole operation history. A `nil` resource or node means all.
    func forget(_ history: HistoryKind, resource: String?, node: String?) throws(CommandFailure)

    /// Makes the cluster treat a resource as failed on a node, even if it is healthy.
    func reportFailure(resource: String, node: String) throws(CommandFailure)

    /// Fences a node and returns when fencing has succeeded. If `isTrial` is true, the cluster records a successful
    /// test.
    func fence(node: String, action: String, isTrial: Bool, timeout: Duration?, delay: Duration?) throws(CommandFailure)

    /// Makes `member` query a fence device for the power state of `node`.
    ///
    /// - Throws: `.failure` with the reason if the check fails.
    func checkDevice(_ device: String, of node: String, from member: String) throws(CommandFailure)

    /// Clears the fencing history of a node, or of all nodes.
    func forgetFencing(node: String?) throws(CommandFailure)

    /// Returns the fence devices as `primitive` elements, including those registered outside the CIB.
    func fenceDevices() throws(CommandFailure) -> [XMLElement]

    /// Registers a fence device (`primitive`) or level (`fencing-level`) on all nodes, outside the CIB. An element
    /// without an agent or devices unregisters it.
    func registerFencing(_ element: XMLElement) throws(CommandFailure)

    /// Manually confirms that a node is down.
    func confirmFenced(node: String) throws(CommandFailure)

    /// Sets a node attribute, or removes it if `value` is `nil`.
    ///
    /// - Parameter manner: Options that apply to transient attributes.
    func setAttribute(
        node: String, name: String, value: String?, lifetime: AttributeLifetime, manner: AttributeManner
    ) throws(CommandFailure)

    /// Returns the transient node attributes, as one `node_state` element per node.
    func transientAttributes() throws(CommandFailure) -> [XMLElement]

    /// Stores a parameter's secret value on every node, outside the CIB, or deletes it if `value` is `nil`.
    func setSecret(resource: String, parameter: String, value: String?) throws(CommandFailure)
    /// Copies this node's secrets to the other nodes.
    func shareSecrets() throws(CommandFailure)
    /// Applies the same change to corosync.conf or the key on all members, or on none.
    func changeFiles(_ change: ClusterFileChange) throws(CommandFailure)
    /// Stops this node cleanly.
    func shutDown() throws(CommandFailure)

    /// Calls `receive` with each cluster event, as a line of JSON, until it returns false or the stream ends.
    func followEvents(_ receive: (String) -> Bool) throws(CommandFailure)
}

extension ClusterConnection {
    package func fencing() throws(CommandFailure) -> [FencingEvent] { [] }

    package func fenceDevices() throws(CommandFailure) -> [XMLElement] {
        try query(xpath: "//primitive[@class='stonith']")
    }

    package func registerFencing(_ element: XMLElement) throws(CommandFailure) {
        throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
    }

    package func checkDevice(_ device: String, of node: String, from member: String) throws(CommandFailure) {
        throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
    }

    package func reportFailure(resource: String, node: String) throws(CommandFailure) {
        throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
    }

    package func root() throws(CommandFailure) -> XMLElement { try document().root }

    package func setSecret(resource: String, parameter: String, value: String?) throws(CommandFailure) {
        throw CommandFailure(.unavailable, "managing secrets requires a running cluster, not a CIB file")
    }

    package func shareSecrets() throws(CommandFailure) {
        throw CommandFailure(.unavailable, "managing secrets requires a running cluster, not a CIB file")
    }

    package func changeFiles(_ change: ClusterFileChange) throws(CommandFailure) {
        throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
    }

    /// Fences a node immediately, within `stonith-timeout`.
    func fence(node: String, action: String, isTrial: Bool = false) throws(CommandFailure) {
        try fence(node: node, action: action, isTrial: isTrial, timeout: nil, delay: isTrial ? nil : .zero)
    }

    /// Sets or removes a node attribute with the default options.
    func setAttribute(node: String, name: String, value: String?, lifetime: AttributeLifetime) throws(CommandFailure) {
        try setAttribute(node: node, name: name, value: value, lifetime: lifetime, manner: .plain)
    }

    /// Without a running cluster, the CIB's status section has all transient attributes.
    package func transientAttributes() throws(CommandFailure) -> [XMLElement] {
        try query(xpath: "/cib/status/node_state")
    }
}

/// The part of a resource's history to clear.
package enum HistoryKind: String, Sendable {
    /// Failures only.
    case cleanup
    /// Everything.
    case refresh
}

/// The lifetime of a node attribute: permanent, or until the node leaves the cluster.
package enum AttributeLifetime: String, Sendable {
    case forever, reboot
}

extension ClusterConnection {
    /// Only a running cluster has members whose disks can fail.
    package func warnOfFailingDisks() {}
}
