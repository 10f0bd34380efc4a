package import APIMessages
package import CIB
internal import ClusterClient
internal import ClusterTypes
package import CommandLineSupport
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
    func activity() throws(CommandFailure) -> NodeStatus?

    /// How nodes were fenced, oldest first, then what is under way; nothing for a file.
    func fencing() throws(CommandFailure) -> [FencingEvent]

    /// Carries out a request that returns no data, such as a cleanup, a fencing action or a node attribute change.
    ///
    /// - Throws: `.unavailable` when the request needs a running cluster and this is a file.
    func perform(_ request: ClientRequest) throws(CommandFailure)

    /// The fence devices, also those that are registered beside the CIB: `primitive` elements.
    func fenceDevices() throws(CommandFailure) -> [XMLElement]

    /// The attributes that nodes have until they leave: a `node_state` for each node.
    func transientAttributes() throws(CommandFailure) -> [XMLElement]

    /// Calls `receive` with each line of the timeline (JSON) until it returns false or the stream ends.
    func followEvents(_ receive: (String) -> Bool) throws(CommandFailure)
}

extension ClusterConnection {
    package func fencing() throws(CommandFailure) -> [FencingEvent] { [] }

    package func fenceDevices() throws(CommandFailure) -> [XMLElement] {
        try query(xpath: "//primitive[@class='stonith']")
    }

    package func root() throws(CommandFailure) -> XMLElement { try document().root }

    /// Sets a node attribute, or removes it when `value` is `nil`.
    package func setAttribute(
        node: String, name: String, value: String?, lifetime: NodeAttributeChange.Lifetime
    ) throws(CommandFailure) {
        try perform(.setAttribute(NodeAttributeChange(node: node, name: name, value: value, lifetime: lifetime)))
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

    /// Returns the request that clears this history of a resource (all when `nil`) on a node (all when `nil`).
    package func request(resource: String?, node: String?) -> ClientRequest {
        self == .cleanup ? .cleanup(resource: resource, node: node) : .refresh(resource: resource, node: node)
    }
}

extension ClusterConnection {
    /// Only a running cluster has members whose disks can fail.
    package func warnOfFailingDisks() {}
}
