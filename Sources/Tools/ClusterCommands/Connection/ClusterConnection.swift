package import CIB
package import ClusterClient
package import ClusterTypes
package import ToolReports
package import XMLTree

/// What commands need from a cluster: a running one behind its local API, or a CIB in a file.
package protocol ClusterConnection: AnyObject {
    /// Whether a cluster runs behind it, so that waiting and actions make sense.
    var isLive: Bool { get }

    /// The whole CIB.
    func document() throws(CommandFailure) -> CIBDocument

    /// The same as it is given: a user whom access rules restrict gets a part of it, in which sections may be missing.
    func root() throws(CommandFailure) -> XMLElement
    /// The elements that an XPath expression selects.
    func query(xpath: String) throws(CommandFailure) -> [XMLElement]

    /// Makes all edits or none; returns when they are stable.
    ///
    /// - Parameter version: when given, only if the document is at this version; else fails with `.outdated`.
    func change(_ operations: [CIBOperation], expecting version: CIBVersion?) throws(CommandFailure) -> CIBVersion

    /// Gives the warnings that `change` would, for a change that is not sent because it is in effect already.
    func warnOfFailingDisks()

    /// What the cluster does right now; `nil` for a file.
    func activity() throws(CommandFailure) -> ClusterActivity?

    /// How nodes were fenced, oldest first, then what is under way; nothing for a file.
    func fencing() throws(CommandFailure) -> [FencingEvent]

    /// Forgets failures (or, for a refresh, the whole history) of a resource, or of all, on a node, or on all.
    func forget(_ history: HistoryKind, resource: String?, node: String?) throws(CommandFailure)

    /// Has the cluster deal with a failure of a resource on a node, though it may be well.
    func reportFailure(resource: String, node: String) throws(CommandFailure)

    /// Fences a node and returns when that succeeded. `isTrial`: the cluster remembers that the devices work.
    func fence(node: String, action: String, isTrial: Bool, timeout: Duration?, delay: Duration?) throws(CommandFailure)

    /// Has a member ask a fence device how a node stands.
    ///
    /// - Throws: `.failure` with what is wrong.
    func checkDevice(_ device: String, of node: String, from member: String) throws(CommandFailure)

    /// Forgets the fencings of a node, or of all.
    func forgetFencing(node: String?) throws(CommandFailure)

    /// The fence devices, also those that are registered beside the CIB: `primitive` elements.
    func fenceDevices() throws(CommandFailure) -> [XMLElement]

    /// Has all nodes know a fence device (`primitive`) or a level (`fencing-level`) that the CIB does not have, or forget it when it
    /// names no agent or no devices.
    func registerFencing(_ element: XMLElement) throws(CommandFailure)

    /// States that a node is down for certain.
    func confirmFenced(node: String) throws(CommandFailure)

    /// Sets a node attribute, or removes it when `value` is `nil`.
    ///
    /// - Parameter manner: for attributes that last until the node leaves.
    func setAttribute(
        node: String, name: String, value: String?, lifetime: AttributeLifetime, manner: AttributeManner
    ) throws(CommandFailure)

    /// The attributes that nodes have until they leave: a `node_state` for each node.
    func transientAttributes() throws(CommandFailure) -> [XMLElement]

    /// Has every node keep the value of a parameter beside the CIB, or with `nil` forget it.
    func setSecret(resource: String, parameter: String, value: String?) throws(CommandFailure)
    /// Has the other nodes take over this node's secrets.
    func shareSecrets() throws(CommandFailure)
    /// Has every member change its files in the same way, or none.
    func changeFiles(_ change: ClusterFileChange) throws(CommandFailure)
    /// Stops this node cleanly.
    func shutDown() throws(CommandFailure)

    /// Calls `receive` with each line of the timeline (JSON) until it returns false or the stream ends.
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

    /// Fences a node at once, within `stonith-timeout`.
    func fence(node: String, action: String, isTrial: Bool = false) throws(CommandFailure) {
        try fence(node: node, action: action, isTrial: isTrial, timeout: nil, delay: isTrial ? nil : .zero)
    }

    /// Sets or removes an attribute in the plain manner.
    func setAttribute(node: String, name: String, value: String?, lifetime: AttributeLifetime) throws(CommandFailure) {
        try setAttribute(node: node, name: name, value: value, lifetime: lifetime, manner: .plain)
    }

    /// Where nothing runs, the CIB tells of all.
    package func transientAttributes() throws(CommandFailure) -> [XMLElement] {
        try query(xpath: "/cib/status/node_state")
    }
}

/// Which part of a resource's history is forgotten.
package enum HistoryKind: String, Sendable {
    /// Failures only.
    case cleanup
    /// Everything.
    case refresh
}

/// How long a node attribute lives.
package enum AttributeLifetime: String, Sendable {
    case forever, reboot
}

extension ClusterConnection {
    /// Only a running cluster has members whose disks can fail.
    package func warnOfFailingDisks() {}
}
